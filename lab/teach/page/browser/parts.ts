import { quoteIfNeeded } from "../../../../components/internal/index.ts";
import type { ModelCheck, ModelNode } from "../../picture/model.ts";
import { h, statusIcon } from "./dom.ts";
import type { PageSelection } from "./state.ts";
import type { View } from "./view.ts";

/** The actions that the side panel can trigger on the topology page. */
export interface Actions {
  /** Changes the page's selection. */
  readonly go: (state: PageSelection) => void;
  /** Makes the next object that the user chooses the destination of a path. */
  readonly pick: (byKeyboard: boolean) => void;
  /** Announces a message to screen readers. */
  readonly say: (words: string) => void;
}

export function makePanelWidgets(view: View, { go, say }: Actions) {
  /** Creates a button that shows an object's name and selects the object when clicked. */
  function name(id: string, state: PageSelection): HTMLElement | string {
    const node = view.node(id);
    const click = () => go({ lab: view.inLab(id, state.lab) ? state.lab : undefined, select: id });
    return node ? h("button", { class: "link", type: "button", click }, view.label(node)) : id;
  }

  const checkList = (checks: readonly ModelCheck[], state: PageSelection): HTMLElement =>
    h(
      "ul",
      { class: "plain checks" },
      ...checks.map(({ row, title, passed, actual, nodes }) => {
        const result = passed ? "passed" : "failed";
        const others = nodes.filter((id) => id !== state.select);
        const about = others.flatMap((id, index) => [index > 0 ? ", " : "about ", name(id, state)]);
        return h(
          "li",
          {},
          h("p", {}, statusIcon(result, result), h("span", { class: "number" }, row), ` ${title}`),
          h("p", { class: "note" }, actual),
          about.length > 0 ? h("p", { class: "note" }, ...about) : undefined,
        );
      }),
    );

  /**
   * Creates an element that shows the `lab explain` command for the given objects, with a button
   * that copies the command.
   */
  function command(...objects: readonly ModelNode[]): HTMLElement {
    const text = [
      "npx lab explain",
      view.model.environment,
      ...objects.map((each) => quoteIfNeeded(each.name)),
    ].join(" ");
    const code = h("code", {}, text);
    const label = `Copy the command ${text}`;
    const copy = h(
      "button",
      { type: "button", "aria-label": label, click: () => void copyToClipboard() },
      "Copy",
    );
    async function copyToClipboard(): Promise<void> {
      try {
        await navigator.clipboard.writeText(text);
        copy.textContent = "Copied";
        say("Copied");
      } catch {
        getSelection()?.selectAllChildren(code);
        say("The command is selected: copy it with Ctrl+C");
      }
    }
    return h("div", { class: "command" }, code, copy);
  }

  return { name, checkList, command };
}
export type PanelWidgets = ReturnType<typeof makePanelWidgets>;

export const factList = (facts: readonly (readonly [name: string, value: string])[]): HTMLElement =>
  h("dl", {}, ...facts.map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", {}, value))));

export const button = (label: string, click: (event: Event) => void): HTMLElement =>
  h("button", { type: "button", click }, label);

export function stateIcon({ state }: ModelNode): HTMLElement | undefined {
  if (state === "unknown") return undefined;
  return state === "up" ? statusIcon("passed", "up", true) : statusIcon("failed", state, true);
}

/** Creates a small swatch in the colour that the diagram uses for this kind of object. */
export const kindSwatch = (kind: ModelNode["kind"]): HTMLElement =>
  h("span", { class: `mark ${kind}`, "aria-hidden": "true" });
