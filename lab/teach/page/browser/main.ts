import { counted } from "../../../../components/internal/index.ts";
import { byId, h } from "./dom.ts";
import { makeList } from "./list.ts";
import { makePanel } from "./panel.ts";
import { routeBetween } from "./path.ts";
import { makePicture } from "./picture.ts";
import { makePlayer } from "./player.ts";
import { formatFragment, type PageSelection, parseFragment } from "./state.ts";
import { makeTheme } from "./theme.ts";
import { faultSummaryOf, type PageData, summaryOf, View } from "./view.ts";
import { kindLabel } from "./words.ts";

const data: PageData = JSON.parse(byId("data").textContent);
const view = new View(data);
/** True while the page waits for the user to choose the destination of a path. */
let picking = false;

const list = makeList(view, choose);
const picture = makePicture(view, choose);
const panel = makePanel(view, { go, pick, say });
const lab = byId<HTMLSelectElement>("lab");

lab.append(...Object.keys(view.labs).map((name) => h("option", { value: name }, name)));
lab.addEventListener("change", () => go({ ...current(), lab: lab.value || undefined }));
byId("summary").addEventListener("click", () => {
  go({ lab: current().lab });
  picture.showTrouble();
  byId("panel").querySelector("h2")?.focus();
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "Escape") return;
  const { to, select, lab } = current();
  if (picking) return setPicking(false);
  if (to !== undefined) return go({ select, lab });
  if (select !== undefined) return go({ lab });
});
window.addEventListener("hashchange", render);
makeTheme();
render();
if (data.played) makePlayer(data.played, picture.showPacket);

/**
 * Reads the current selection from the URL fragment, ignoring objects and labs that do not exist.
 */
function current(): PageSelection {
  const { select, to, lab } = parseFragment(location.hash);
  const known = (id: string | undefined) => view.node(id)?.id;
  return {
    select: known(select),
    to: known(select) === undefined ? undefined : known(to),
    lab: lab !== undefined && Object.hasOwn(view.labs, lab) ? lab : undefined,
  };
}

function go(state: PageSelection): void {
  const fragment = formatFragment(state);
  if (fragment === location.hash.slice(1)) render();
  else location.hash = fragment;
}

function choose(id: string): void {
  const { select, lab } = current();
  if (picking && select !== undefined && select !== id) go({ select, to: id, lab });
  else go({ select: id, lab });
}

function setPicking(on: boolean): void {
  picking = on;
  document.body.classList.toggle("picking", on);
  const button = document.getElementById("pick");
  if (button) button.textContent = on ? "Choose the other end…" : "Path to…";
}

function pick(byKeyboard: boolean): void {
  setPicking(true);
  say("Choose the other end of the path, in the list or in the picture. Press Escape to cancel.");
  if (byKeyboard) list.focus();
}

function render(): void {
  const state = current();
  setPicking(false);
  const route = state.select && state.to ? routeBetween(view, state.select, state.to) : undefined;
  lab.value = state.lab ?? "";
  list.show(state);
  picture.show(state, route);
  panel.show(state);
  const { live, checks } = view.model;
  const failed = checks.some(({ passed }) => !passed);
  const summary = byId("summary");
  if (failed) {
    summary.className = "failed";
    summary.textContent = `✕ ${summaryOf(view)}`;
  } else if (live) {
    summary.className = "passed";
    summary.textContent = `✓ ${summaryOf(view)}`;
  } else {
    summary.className = "";
    summary.textContent = summaryOf(view);
  }
  const asked = parseFragment(location.hash);
  const unknown = [asked.select, asked.to].filter((id) => id !== undefined && !view.node(id));
  byId("unknown").textContent =
    unknown.length > 0 ? `This environment has no object ${unknown.join(" and no ")}.` : "";
  say(describeSelection(state));
}

function describeSelection({ select, to }: PageSelection): string {
  const from = view.node(select);
  const end = view.node(to);
  if (!from) return "";
  if (!end)
    return [`${from.name}, ${kindLabel(from.kind)}`, faultSummaryOf(from)]
      .filter(Boolean)
      .join(", ");
  const { steps, blocked, broken } = routeBetween(view, from.id, end.id);
  const verdict = blocked
    ? `No path: ${blocked}`
    : `${counted(steps.length, "hop")}${broken.length > 0 ? ", broken" : ""}`;
  return `Path from ${view.label(from)} to ${view.label(end)}. ${verdict}`;
}

function say(text: string): void {
  byId("said").textContent = text;
}
