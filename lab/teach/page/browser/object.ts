import type { ModelNode } from "../../picture/model.ts";
import { h, statusIcon } from "./dom.ts";
import { type Actions, button, factList, type PanelWidgets, stateIcon } from "./parts.ts";
import type { PageSelection } from "./state.ts";
import { factsOf, faultSummaryOf, type View } from "./view.ts";
import { factLabel, kindLabel, linkFacts, linkPhrase } from "./words.ts";

/**
 * Returns a function that renders the side panel for a selected object: the object's facts,
 * connections and checks.
 */
export function makeObjectPanel(
  view: View,
  { go, pick }: Actions,
  { name, checkList, command }: PanelWidgets,
) {
  const { live, links, checks } = view.model;

  function connections(
    state: PageSelection,
    { id, name: ownName, in: parentId }: ModelNode,
  ): HTMLElement {
    const items = links
      .filter(({ from, to }) => from === id || to === id)
      .map((link) => {
        const outgoing = link.from === id;
        const far = outgoing ? link.to : link.from;
        const facts = linkFacts(factsOf(link), outgoing, ownName, view.node(far)?.name ?? far);
        const trouble = faultSummaryOf(link);
        const words = [`${linkPhrase(link.kind, outgoing)} `, name(far, state), " "];
        const line = h(
          "p",
          {},
          ...words,
          trouble ? statusIcon("failed", trouble, true) : undefined,
        );
        return h("li", {}, line, facts.length > 0 ? factList(facts) : undefined);
      });
    if (parentId !== undefined) {
      items.unshift(h("li", {}, h("p", {}, "inside ", name(parentId, state))));
    }
    return items.length > 0 ? h("ul", { class: "plain" }, ...items) : none("None.");
  }

  return (state: PageSelection, node: ModelNode): HTMLElement[] => {
    const nodeChecks = view.checksOf(node.id);
    const facts = Object.entries(factsOf(node)).map(
      ([key, value]) => [factLabel(key), value] as const,
    );
    const toPath = button("Path to…", (event) => pick((event as MouseEvent).detail === 0));
    toPath.id = "pick";
    const kicker = [kindLabel(node.kind)];
    if (node.lab) kicker.push(`lab ${node.lab}`);
    return [
      h("p", { class: "kicker" }, kicker.join(" · ")),
      h("h2", { tabindex: -1 }, node.name, " ", stateIcon(node)),
      h(
        "div",
        { class: "actions" },
        toPath,
        button("Clear", () => go({ lab: state.lab })),
      ),
      command(node),
      h("h3", {}, "Facts"),
      facts.length > 0 ? factList(facts) : none(live ? "None." : "None in the settings."),
      h("h3", {}, "Connections"),
      connections(state, node),
      h("h3", {}, "Checks"),
      nodeChecks.length > 0
        ? checkList(nodeChecks, state)
        : none(checks.length > 0 ? "No checks for this object." : "Not run."),
    ];
  };
}

const none = (words: string): HTMLElement => h("p", { class: "note" }, words);
