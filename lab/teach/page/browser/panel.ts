import { byId, h, statusIcon } from "./dom.ts";
import { makeObjectPanel } from "./object.ts";
import { type Actions, kindSwatch, makePanelWidgets } from "./parts.ts";
import type { PageSelection } from "./state.ts";
import { summaryOf, type View } from "./view.ts";
import { makePathPanel } from "./way.ts";
import { kindLabel, NODE_KIND_ORDER } from "./words.ts";

/**
 * Sets up the side panel next to the diagram. Depending on the selection, the panel describes the
 * whole environment, one object, or the path between two objects.
 */
export function makePanel(view: View, actions: Actions) {
  const panel = byId("panel");
  const { nodes, checks, live } = view.model;
  const parts = makePanelWidgets(view, actions);
  const objectDetails = makeObjectPanel(view, actions, parts);
  const pathDetails = makePathPanel(view, actions, parts);

  function show(state: PageSelection): void {
    const from = view.node(state.select);
    const to = view.node(state.to);
    if (from && to) panel.replaceChildren(...pathDetails(state, from, to));
    else if (from) panel.replaceChildren(...objectDetails(state, from));
    else panel.replaceChildren(...overview(state));
    byId("side").scrollTop = 0;
  }

  function overview(state: PageSelection): HTMLElement[] {
    const failed = checks.filter(({ passed, lab }) => !passed && (state.lab ?? lab) === lab);
    const labs = [...new Set(checks.map(({ lab }) => lab))].filter(
      (lab) => state.lab === undefined || lab === state.lab,
    );
    const elements: HTMLElement[] = [
      h("h2", { tabindex: -1 }, summaryOf(view)),
      live
        ? h("p", {}, USAGE_HINT)
        : h(
            "p",
            {},
            "This topology comes from the settings; the hosts were not inspected. ",
            USAGE_HINT,
          ),
    ];
    if (failed.length > 0) elements.push(h("h3", {}, "Failed"), parts.checkList(failed, state));
    elements.push(...undeclaredLinks(state));
    if (labs.length > 0) elements.push(h("h3", {}, "Checks by lab"));
    elements.push(...labs.map((lab) => labResults(lab, state)));
    elements.push(h("h3", {}, "Legend"), legend());
    return elements;
  }

  function undeclaredLinks(state: PageSelection): HTMLElement[] {
    const items = view.model.links
      .filter((link) => link.state === "undeclared")
      .map(({ from, to }) =>
        h("li", {}, parts.name(from, state), " is on ", parts.name(to, state)),
      );
    return items.length === 0
      ? []
      : [h("h3", {}, "Undeclared links"), h("ul", { class: "plain" }, ...items)];
  }

  function labResults(lab: string, state: PageSelection): HTMLElement {
    const all = checks.filter((check) => check.lab === lab);
    const failed = all.filter(({ passed }) => !passed).length;
    const result =
      failed > 0
        ? statusIcon("failed", `${failed} of ${all.length} failed`, true)
        : statusIcon("passed", `${all.length} passed`, true);
    return h("details", {}, h("summary", {}, `${lab} `, result), parts.checkList(all, state));
  }

  function legend(): HTMLElement {
    const kinds = NODE_KIND_ORDER.filter((kind) => nodes.some((node) => node.kind === kind));
    const items = kinds.map((kind) => h("li", {}, kindSwatch(kind), kindLabel(kind)));
    return h(
      "ul",
      { class: "plain legend" },
      ...items,
      h("li", {}, statusIcon("failed", ""), "something is wrong"),
    );
  }

  return { show };
}

const USAGE_HINT = "Choose an object, in the list or in the picture.";
