/** `Math.max` and `Math.min` for lists. A long list that is spread into their arguments overflows the stack. */

export function largest(numbers: readonly number[]): number {
  return numbers.reduce((found, number) => Math.max(found, number), -Infinity);
}

export function smallest(numbers: readonly number[]): number {
  return numbers.reduce((found, number) => Math.min(found, number), Infinity);
}
