import { counted } from "../../../../components/internal/index.ts";
import type { ModelNode } from "../../picture/model.ts";
import { byId, h, statusIcon } from "./dom.ts";
import { kindSwatch } from "./parts.ts";
import type { PageSelection } from "./state.ts";
import { makeTree } from "./tree.ts";
import { factsOf, faultSummaryOf, type View } from "./view.ts";
import { kindHeading, kindLabel, NODE_KIND_ORDER } from "./words.ts";

/**
 * The media query for the page's one-column layout. Keep the query identical to the one in
 * page.css.
 */
const NARROW = "(width < 44rem), (height < 26rem)";

/**
 * Sets up the searchable list of all objects on the topology page. The list makes every object in
 * the diagram accessible to keyboard and screen reader users.
 */
export function makeList(view: View, choose: (id: string) => void) {
  const search = byId<HTMLInputElement>("search");
  const fold = byId<HTMLDetailsElement>("fold");
  // Start with the object list collapsed in the one-column layout, where an open list would push
  // the diagram off the screen.
  fold.open = !matchMedia(NARROW).matches;
  const items = new Map<string, HTMLElement>();
  const tree = makeTree(byId("tree"), (item) => {
    if (item.dataset.id !== undefined) choose(item.dataset.id);
    else tree.toggle(item);
  });
  const sorted = view.model.nodes.toSorted((a, b) =>
    a.name.localeCompare(b.name, "en", { numeric: true }),
  );
  const inside = (id: string | undefined) => sorted.filter((node) => node.in === id);
  const outermost = inside(undefined);
  const outside = outermost.filter(({ kind }) => kind !== "host");
  byId("tree").append(
    ...outermost.filter(({ kind }) => kind === "host").map(itemOf),
    ...(outside.length > 0 ? [group("Outside all hosts", outside)] : []),
  );
  let state: PageSelection = {};

  function itemOf(node: ModelNode): HTMLElement {
    const trouble = faultSummaryOf(node);
    const note = node.kind === "port" ? undefined : view.addressOf(node);
    const children = inside(node.id);
    const kinds = NODE_KIND_ORDER.map((kind) =>
      children.filter((child) => child.kind === kind),
    ).filter((all) => all.length > 0);
    const item = tree.item(
      [
        kindSwatch(node.kind),
        h(
          "span",
          { class: "text" },
          h(
            "span",
            { class: "name" },
            node.name,
            h("span", { class: "unseen" }, `, ${kindLabel(node.kind)}`),
          ),
          trouble ? statusIcon("failed", trouble) : undefined,
          note === undefined ? undefined : h("span", { class: "note" }, note),
        ),
      ],
      // Group the children under one heading per kind. An only child, such as the host inside a
      // practice node, needs no heading.
      children.length > 1
        ? kinds.flatMap(([first, ...more]) =>
            first ? [group(kindHeading(first.kind), [first, ...more])] : [],
          )
        : children.map(itemOf),
    );
    item.dataset.id = node.id;
    items.set(node.id, item);
    return item;
  }

  function group(name: string, nodes: readonly ModelNode[]): HTMLElement {
    return tree.item([h("span", { class: "heading" }, name)], nodes.map(itemOf));
  }

  search.addEventListener("input", filter);
  search.addEventListener("keydown", (event) => {
    if (event.key !== "ArrowDown" && event.key !== "Enter") return;
    event.preventDefault();
    tree.focus(tree.rows().find((item) => item.dataset.match) ?? tree.rows()[0]);
  });

  /**
   * Hides all list items except the objects that match the search text and the selected lab, and
   * the ancestors of those objects.
   */
  function filter(): void {
    const words = search.value.toLowerCase().split(/\s+/);
    const all = [...byId("tree").querySelectorAll<HTMLElement>("[role=treeitem]")];
    let matches = 0;
    for (const item of all) delete item.dataset.match;
    for (const node of view.model.nodes) {
      const text = [node.name, node.kind, view.addressOf(node), ...Object.values(factsOf(node))]
        .join(" ")
        .toLowerCase();
      const item = items.get(node.id);
      if (!item || !view.inLab(node.id, state.lab) || !words.every((word) => text.includes(word)))
        continue;
      matches += 1;
      item.dataset.match = "yes";
    }
    for (const item of all) {
      const containsMatch = item.querySelector("[data-match]") !== null;
      item.hidden = !item.dataset.match && !containsMatch;
      if (containsMatch && search.value !== "") tree.open(item);
    }
    const narrowed = search.value !== "" || state.lab !== undefined;
    byId("matches").textContent = narrowed
      ? `${counted(matches, "object")} of ${items.size}`
      : `${counted(matches, "object")}`;
    tree.settle();
  }

  function show(next: PageSelection): void {
    state = next;
    filter();
    for (const [id, item] of items) {
      item.setAttribute("aria-selected", String(id === next.select || id === next.to));
      if (id === next.to) item.dataset.end = "to";
      else if (id === next.select) item.dataset.end = "from";
      else item.dataset.end = "";
    }
    const item = items.get(next.to ?? next.select ?? "");
    if (item) tree.reveal(item);
  }

  function focus(): void {
    fold.open = true;
    search.focus();
  }

  return { show, focus };
}
