import { byId, svg } from "./dom.ts";
import { type Direction, nearest } from "./nearest.ts";
import { isLinkBroken, type Route } from "./path.ts";
import type { PageSelection } from "./state.ts";
import { faultSummaryOf, type View } from "./view.ts";
import { type Box, makeViewport } from "./viewport.ts";
import { kindLabel } from "./words.ts";

const ARROW_DIRECTIONS: Readonly<Record<string, Direction>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
};
/** How far Shift plus an arrow key pans the diagram, as a fraction of the visible area. */
const PAN = 0.2;
const NARROW_PX = 900;

/**
 * Makes the SVG diagram interactive: the user can select objects, see paths highlighted, pan and
 * zoom.
 */
export function makePicture(view: View, choose: (id: string) => void) {
  const frame = byId("picture");
  const root = frame.querySelector("svg");
  if (!root) throw new Error("the page has no picture");
  const plane = root.querySelector<SVGGElement>("g.graph") ?? root;
  const drawn = new Map(
    [...root.querySelectorAll<SVGGElement>("g[id]")].map((element) => [element.id, element]),
  );
  const nodes = new Map<string, SVGGElement>();
  for (const { id } of view.model.nodes) {
    const element = drawn.get(id);
    if (element) nodes.set(id, element);
  }
  const viewport = makeViewport(root);
  const marks = svg("g", { class: "marks", "aria-hidden": "true" });
  const packet = svg("g", { "aria-hidden": "true" });
  plane.append(marks, packet);

  /**
   * Returns an element's bounding box in the coordinates of the SVG's viewBox. Graphviz draws at
   * negative y coordinates and translates the whole graph into view, so that translation must be
   * added.
   */
  function boxOf(element: SVGGElement): Box {
    const { x, y, width, height } = element.getBBox();
    const { e, f } = plane.transform.baseVal.consolidate()?.matrix ?? { e: 0, f: 0 };
    return { x: x + e, y: y + f, width, height };
  }

  root.setAttribute("role", "group");
  root.removeAttribute("aria-labelledby");
  root.setAttribute("aria-label", `Picture of ${view.model.environment}`);
  root.setAttribute("aria-describedby", "keys");
  for (const node of view.model.nodes) {
    const element = nodes.get(node.id);
    if (!element) continue;
    const trouble = faultSummaryOf(node);
    element.classList.add("object");
    element.setAttribute("role", "button");
    element.setAttribute("tabindex", "-1");
    const written = [...element.querySelectorAll("text")].map((line) => line.textContent).join(" ");
    element.setAttribute(
      "aria-label",
      [written, kindLabel(node.kind), trouble].filter(Boolean).join(", "),
    );
    if (trouble) element.append(badge(element.getBBox()));
  }
  setTabStop([...nodes.values()][0]);

  /**
   * Returns the SVG element that shows an object. For a practice node's container, falls back to
   * the element of the host inside the container, because both are drawn as one.
   */
  function elementOf(id: string): SVGGElement | undefined {
    return nodes.get(id) ?? nodes.get(view.model.nodes.find((node) => node.in === id)?.id ?? "");
  }

  function setTabStop(element: SVGGElement | undefined): void {
    for (const each of nodes.values()) each.setAttribute("tabindex", each === element ? "0" : "-1");
  }

  function focus(element: SVGGElement | undefined): void {
    if (!element) return;
    setTabStop(element);
    element.focus({ preventScroll: true });
    viewport.reveal(boxOf(element));
  }

  root.addEventListener("click", (event) => {
    const element = (event.target as Element).closest<SVGGElement>(".object");
    if (!element) return;
    setTabStop(element);
    choose(element.id);
  });

  frame.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const towards = ARROW_DIRECTIONS[event.key];
    const element = (event.target as Element).closest<SVGGElement>(".object");
    if (towards && event.shiftKey) viewport.pan(towards[0] * PAN, towards[1] * PAN);
    else if (towards && element)
      focus(nearest(element, [...nodes.values()].filter(isShown), towards, boxOf));
    else if ((event.key === "Enter" || event.key === " ") && element) choose(element.id);
    else if (event.key === "+" || event.key === "=") viewport.zoom(1);
    else if (event.key === "-") viewport.zoom(-1);
    else if (event.key === "0") viewport.whole();
    else return;
    event.preventDefault();
  });
  byId("closer").addEventListener("click", () => viewport.zoom(1));
  byId("farther").addEventListener("click", () => viewport.zoom(-1));
  byId("whole").addEventListener("click", () => viewport.whole());

  let lab: string | undefined;

  function show(state: PageSelection, route: Route | undefined): void {
    const onPath = new Set(
      route
        ? [state.select, ...route.steps.flatMap(({ from, to, link }) => [from, to, link?.id])]
        : [],
    );
    const elements = new Set<SVGGElement>();
    for (const id of onPath) {
      if (id === undefined) continue;
      const element = drawn.get(id) ?? elementOf(id);
      if (element) elements.add(element);
    }
    for (const [id, element] of drawn) {
      const known = nodes.has(id) || view.model.links.some((link) => link.id === id);
      element.classList.toggle(
        "dim",
        known && (!inLab(id) || (route !== undefined && !elements.has(element))),
      );
      element.classList.toggle("on-path", elements.has(element));
      element.classList.remove("against", "broken");
      if (nodes.has(id))
        element.setAttribute("aria-pressed", String(id === state.select || id === state.to));
    }
    for (const { link, from } of route?.steps ?? []) {
      if (!link) continue;
      drawn.get(link.id)?.classList.toggle("against", link.from !== from);
      drawn.get(link.id)?.classList.toggle("broken", isLinkBroken(link));
    }
    const rings = [...ring(state.select, "from"), ...ring(state.to, "to")];
    if (route?.blocked && route.at) rings.push(...ring(route.at, "blocked"));
    marks.replaceChildren(...rings);
    const start = state.select === undefined ? undefined : elementOf(state.select);
    if (lab !== state.lab) fitLab(state.lab);
    else if (route)
      viewport.fit(
        boundingBox([...elements].filter((each) => !each.classList.contains("host")).map(boxOf)),
      );
    else if (start) viewport.focus(boxOf(start));
    lab = state.lab;

    function inLab(id: string): boolean {
      const link = view.model.links.find((each) => each.id === id);
      return link
        ? view.inLab(link.from, state.lab) && view.inLab(link.to, state.lab)
        : view.inLab(id, state.lab);
    }
  }

  /**
   * Returns the area of the diagram that contains all failed checks and faulty objects. If that
   * area is too large to show at a readable size, returns only the area of the first problem.
   * Returns undefined if nothing is wrong.
   */
  function troubleBox(): Box | undefined {
    const { checks, nodes: allNodes, links } = view.model;
    const groups = [
      ...links.filter((link) => faultSummaryOf(link)).map(({ from, to }) => [from, to]),
      ...checks.filter(({ passed }) => !passed).map((check) => check.nodes),
      ...allNodes.filter((node) => faultSummaryOf(node)).map(({ id }) => [id]),
    ];
    const boxes = groups
      .map((ids) => ids.flatMap((id) => elementOf(id) ?? []).map(boxOf))
      .filter((each) => each.length > 0);
    const [first] = boxes;
    if (!first) return undefined;
    const candidates = [boundingBox(boxes.flat()), boundingBox(first)];
    return candidates.find(viewport.fitsReadably) ?? first[0];
  }

  function showTrouble(): void {
    const box = troubleBox();
    if (box) viewport.focus(box);
  }

  function fitLab(lab: string | undefined): void {
    const labNodes = view.model.nodes.filter(
      ({ id, kind }) => kind !== "host" && view.inLab(id, lab),
    );
    const elements = labNodes.flatMap(({ id }) => elementOf(id) ?? []);
    if (lab === undefined || elements.length === 0) viewport.whole();
    else viewport.fit(boundingBox(elements.map(boxOf)));
  }

  function ring(id: string | undefined, end: string): SVGElement[] {
    const element = id === undefined ? undefined : elementOf(id);
    if (!element) return [];
    const { x, y, width, height } = element.getBBox();
    return [
      svg("rect", {
        class: `ring ${end}`,
        x: x - 5,
        y: y - 5,
        width: width + 10,
        height: height + 10,
        rx: 7,
      }),
    ];
  }

  function showPacket(id: string, pathNodes: readonly string[]): void {
    if (!packet.hasChildNodes())
      viewport.fit(boundingBox(pathNodes.flatMap((each) => elementOf(each) ?? []).map(boxOf)));
    packet.replaceChildren(...ring(id, "packet"));
  }

  // Zoom in at the start only on wide screens. On a phone, a zoomed diagram would capture the
  // swipes that should scroll the page.
  if (innerWidth >= NARROW_PX) viewport.open(troubleBox());

  return { show, showPacket, showTrouble };
}

const isShown = (element: SVGGElement): boolean => !element.classList.contains("dim");

function boundingBox(boxes: readonly Box[]): Box {
  const x = Math.min(...boxes.map((box) => box.x));
  const y = Math.min(...boxes.map((box) => box.y));
  const right = Math.max(...boxes.map((box) => box.x + box.width));
  const bottom = Math.max(...boxes.map((box) => box.y + box.height));
  return { x, y, width: right - x, height: bottom - y };
}

const badge = ({ x, y, width }: Box): SVGElement =>
  svg(
    "g",
    { class: "badge", "aria-hidden": "true", transform: `translate(${x + width} ${y})` },
    svg("circle", { r: 7 }),
    svg("path", { d: "M-3 -3L3 3M3 -3L-3 3" }),
  );
