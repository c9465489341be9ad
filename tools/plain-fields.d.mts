/**
 * The script with ordinary fields in place of private ones, and without the declarations of fields that have no value. Lines keep
 * their numbers. Only for code that never lists, copies or freezes the fields of objects that have private ones.
 *
 * @throws Error if the script has syntax that could mean something else afterwards
 */
export function withPlainFields(script: string): string;
