type Child = Node | string | undefined;
type Properties = Readonly<
  Record<string, string | boolean | number | ((event: Event) => void) | undefined>
>;

/**
 * Creates an HTML element. A property whose value is a function becomes an event listener, and
 * every other property becomes an attribute. String children are inserted as text, never as HTML.
 */
export function h<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  properties: Properties = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  fill(element, properties, children);
  return element;
}

/** Creates an SVG element. Takes the same arguments as {@link h}, which creates HTML elements. */
export function svg<K extends keyof SVGElementTagNameMap>(
  tag: K,
  properties: Properties = {},
  ...children: readonly Child[]
): SVGElementTagNameMap[K] {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  fill(element, properties, children);
  return element;
}

function fill(element: Element, properties: Properties, children: readonly Child[]): void {
  for (const [name, value] of Object.entries(properties)) {
    if (typeof value === "function") element.addEventListener(name, value);
    else if (typeof value === "boolean") element.toggleAttribute(name, value);
    else if (value !== undefined) element.setAttribute(name, String(value));
  }
  element.append(...children.filter((child) => child !== undefined));
}

export function byId<T extends HTMLElement>(id: string): T {
  const element = document.getElementById(id);
  if (!element) throw new Error(`the page has no element ${id}`);
  return element as T;
}

/**
 * Creates a ✓ or ✕ icon with a text label. Only screen readers get the label, unless `shown` is
 * true.
 */
export const statusIcon = (kind: "passed" | "failed", words: string, shown = false): HTMLElement =>
  h(
    "span",
    { class: `sign ${kind}` },
    h("span", { "aria-hidden": "true" }, kind === "passed" ? "✓ " : "✕ "),
    h("span", shown ? {} : { class: "unseen" }, words),
  );
