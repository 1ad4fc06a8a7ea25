import { byId, h } from "./dom.ts";
import { button } from "./parts.ts";
import type { PlayedHop } from "./view.ts";

const HOP_MS = 900;

/**
 * Adds controls that replay a packet capture hop by hop. The callback `mark` highlights the
 * packet's current position in the diagram.
 */
export function makePlayer(
  hops: readonly PlayedHop[],
  mark: (node: string, pathNodes: readonly string[]) => void,
): void {
  const pathNodes = [...new Set(hops.map(({ node }) => node))];
  const status = h("div", { role: "status" });
  const play = button("Play", () => (timer === undefined ? start() : pause()));
  let at = 0;
  let timer: number | undefined;

  function show(index: number): void {
    const hop = hops[index];
    if (!hop) return;
    at = index;
    status.replaceChildren(
      h("h2", {}, hop.packet),
      h("p", {}, hop.at),
      h("p", { class: "note" }, hop.text),
    );
    mark(hop.node, pathNodes);
    if (at === hops.length - 1) pause();
  }
  function start(): void {
    timer = window.setInterval(() => show(at + 1), HOP_MS);
    play.textContent = "Pause";
    if (at === hops.length - 1) show(0);
  }
  function pause(): void {
    clearInterval(timer);
    timer = undefined;
    play.textContent = "Play";
  }
  const step = (by: number) => () => {
    pause();
    show(at + by);
  };

  const actions = h(
    "div",
    { class: "actions" },
    play,
    button("Previous hop", step(-1)),
    button("Next hop", step(1)),
  );
  byId("side").prepend(h("section", { id: "player", "aria-label": "Capture" }, actions, status));
  show(0);
}
