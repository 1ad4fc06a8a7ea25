import { byId, h } from "./dom.ts";
import { button } from "./parts.ts";
import type { PlayedHop } from "./view.ts";

const HOP_MS = 900;

/** Plays a capture hop by hop. `mark` shows in the picture where the packet is. */
export function makePlayer(
  hops: readonly PlayedHop[],
  mark: (node: string, way: readonly string[]) => void,
): void {
  const way = [...new Set(hops.map(({ node }) => node))];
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
    mark(hop.node, way);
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
