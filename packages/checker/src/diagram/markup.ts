/** HTML and SVG as text. Texts and attributes are escaped here and nowhere else, so no user's text can become markup. */

/** Markup that `element` made. */
export class Markup {
  readonly text: string;

  private constructor(text: string) {
    this.text = text;
  }

  static element(name: string, attributes: Attributes, children: readonly Content[]): Markup {
    const given = Object.entries(attributes).map(([attribute, value]) =>
      value === null ? "" : ` ${attribute}="${escaped(String(value)).replaceAll('"', "&quot;")}"`,
    );
    const inner = children.map((child) => (child instanceof Markup ? child.text : escaped(child))).join("");
    return new Markup(`<${name}${given.join("")}>${inner}</${name}>`);
  }
}

type Content = Markup | string;
/** Those with the value null are left out. */
type Attributes = { readonly [name: string]: string | number | null };

export function element(
  name: string,
  attributes: Attributes,
  ...children: readonly (Content | readonly Content[])[]
): Markup {
  return Markup.element(name, attributes, children.flat());
}

const ENTITIES: { readonly [character: string]: string } = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
};

function pictureOf(control: string): string {
  return String.fromCodePoint(0x2400 + control.charCodeAt(0));
}

function escaped(text: string): string {
  // SVG is XML, which has no form for control characters. They are shown by their pictures: ␀ and so on.
  return text
    .replaceAll(/[&<>]/g, (character) => ENTITIES[character] ?? "")
    .replaceAll(/[^\P{Cc}\t\n]/gu, (control) => (control < " " ? pictureOf(control) : "\ufffd"))
    .replaceAll(/[\ufffe\uffff]/g, "\ufffd");
}
