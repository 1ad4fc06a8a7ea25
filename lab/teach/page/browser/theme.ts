import { byId } from "./dom.ts";

const KEY = "dockernet.theme";

/**
 * Sets up the button that switches between the light and dark themes. The page follows the system's
 * preference until the user chooses a theme, and then remembers the user's choice.
 */
export function makeTheme(): void {
  const button = byId("theme");
  const preferred = matchMedia("(prefers-color-scheme: dark)");
  let chosen = remembered();
  button.addEventListener("click", () => {
    chosen = isDark() ? "light" : "dark";
    remember(chosen);
    show();
  });
  preferred.addEventListener("change", show);
  show();

  function isDark(): boolean {
    return chosen === undefined ? preferred.matches : chosen === "dark";
  }

  function show(): void {
    if (chosen !== undefined) document.documentElement.dataset.theme = chosen;
    button.setAttribute("aria-pressed", String(isDark()));
  }
}

/**
 * Returns the theme saved in localStorage. A browser may deny storage to a page that was opened
 * from a local file, so an error counts as no saved theme.
 */
function remembered(): string | undefined {
  try {
    return localStorage.getItem(KEY) ?? undefined;
  } catch {
    return undefined;
  }
}

function remember(theme: string): void {
  try {
    localStorage.setItem(KEY, theme);
  } catch {
    // The browser denied access to localStorage, so the chosen theme lasts only for this visit.
  }
}
