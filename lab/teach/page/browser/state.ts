/**
 * The user's selection on the topology page. The selection is stored in the URL fragment, so that a
 * link can open the page with the same selection.
 */
export interface PageSelection {
  readonly select?: string | undefined;
  /** The id of the path's destination, if the page shows a path from the selected object. */
  readonly to?: string | undefined;
  /** The lab that the page is filtered to. Undefined if the page shows the objects of all labs. */
  readonly lab?: string | undefined;
}

const KEYS = ["select", "to", "lab"] as const;

/** Parses a URL fragment such as `#select=container:web&to=host:` into a selection. */
export function parseFragment(fragment: string): PageSelection {
  const given = new URLSearchParams(fragment.replace(/^#/, ""));
  const value = (key: string) => given.get(key) ?? undefined;
  return { select: value("select"), to: value("to"), lab: value("lab") };
}

/**
 * Returns the URL fragment for a selection, or an empty string if nothing is selected. The colons
 * in object ids stay unescaped, to keep the URL readable.
 */
export function formatFragment(state: PageSelection): string {
  const parameters: string[] = [];
  for (const key of KEYS) {
    const value = state[key];
    if (value !== undefined) parameters.push(`${key}=${encodeURIComponent(value)}`);
  }
  return parameters.join("&").replaceAll("%3A", ":");
}
