import type { ModelNode } from "../../picture/model.ts";
import { h, statusIcon } from "./dom.ts";
import { type Actions, button, factList, type PanelWidgets, stateIcon } from "./parts.ts";
import { type Route, routeBetween, type Step } from "./path.ts";
import type { PageSelection } from "./state.ts";
import type { View } from "./view.ts";

/**
 * Returns a function that renders the side panel for a path between two objects: the hops of the
 * outbound path and of the return path.
 */
export function makePathPanel(view: View, { go }: Actions, { name, command }: PanelWidgets) {
  function hopList(
    state: PageSelection,
    from: ModelNode,
    { steps, blocked, at, broken }: Route,
  ): HTMLElement[] {
    const stopSign = (id: string) =>
      blocked !== undefined && id === at ? statusIcon("failed", "stops here", true) : undefined;
    const hop = ({ to, by, facts, trouble }: Step) =>
      h(
        "li",
        {},
        h("p", { class: "by" }, by),
        facts.length > 0 ? factList(facts) : undefined,
        h(
          "p",
          {},
          name(to, state),
          " ",
          trouble ? statusIcon("failed", trouble, true) : undefined,
          stopSign(to),
        ),
      );
    const verdicts: string[] = [];
    if (blocked) verdicts.push(`No path: ${blocked}.`);
    for (const fault of broken) verdicts.push(`Broken: ${fault}.`);
    return [
      ...verdicts.map((verdict) => h("p", { class: "verdict" }, statusIcon("failed", ""), verdict)),
      h(
        "ol",
        { class: "hops" },
        h("li", {}, h("p", {}, name(from.id, state), " ", stateIcon(from), stopSign(from.id))),
        ...steps.map(hop),
      ),
    ];
  }

  return (state: PageSelection, from: ModelNode, to: ModelNode): HTMLElement[] => {
    const swap = button("Swap ends", () => go({ ...state, select: to.id, to: from.id }));
    const close = button("Close path", () => go({ ...state, to: undefined }));
    return [
      h(
        "p",
        { class: "kicker" },
        `${from.id} ${to.id}` in view.paths ? "path, traced in the kernel" : "path, as configured",
      ),
      h("h2", { tabindex: -1 }, view.label(from), " → ", view.label(to)),
      h("div", { class: "actions" }, swap, close),
      command(from, to),
      h("h3", {}, "Outbound"),
      ...hopList(state, from, routeBetween(view, from.id, to.id)),
      h("h3", {}, "Return"),
      ...hopList(state, to, routeBetween(view, to.id, from.id)),
    ];
  };
}
