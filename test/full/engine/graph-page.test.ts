import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { drawPage } from "../../../lab/teach/page/page.ts";
import { filterModelToLabs, type Model, offlineModel } from "../../../lab/teach/picture/model.ts";
import { type Browser, openBrowser } from "../../support/browser.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { ALL_LABS, buildWithMocks } from "../../unit/built.ts";

const require = createRequire(import.meta.url);
/** The source of axe-core, which checks a page against WCAG 2.2 level AA and best practices. */
const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

const PEER6 = "container:peer6";

/**
 * Returns a live graph model of all labs, in which the container peer6 is stopped and one of its
 * checks fails.
 */
async function everything(): Promise<Model> {
  const { topology } = await buildWithMocks("practice", ALL_LABS);
  const model = offlineModel("practice", topology);
  const check = (row: string, passed: boolean, nodes: string[]) => ({
    id: `${row}-x`,
    row,
    lab: row === "6.1" ? "ports" : "bridge",
    title: `row ${row} is true`,
    passed,
    actual: passed ? "it is" : "silence",
    nodes,
    links: [],
  });
  return {
    ...model,
    live: true,
    generatedAt: "2026-01-02T03:04:05.678Z",
    nodes: model.nodes.map((node) => ({
      ...node,
      state: node.id === PEER6 ? "down" : "up",
      failed: node.id === PEER6 ? ["4.2-x"] : [],
    })),
    links: model.links.map((link) => ({
      ...link,
      state: "up",
      live: (link.kind === "veth" ? { toInterface: "veth0815" } : {}) as Record<string, string>,
    })),
    checks: [
      check("4.2", false, ["container:peer5", PEER6]),
      check("6.1", true, ["container:web"]),
    ],
  };
}

/**
 * Names that would inject markup or code if left unescaped. Docker rejects such names, but the page
 * must not rely on Docker's validation.
 */
const HOSTILE = [
  "<img src=x onerror=alert(1)>",
  "</script><script>alert(2)</script>",
  '"><svg onload=alert(3)>',
  "<!-- data --> $& {{x}}",
  "javascript:alert(4)",
  "it's `$(reboot)` & \\N \u2028",
];
const hostile = (): Model => {
  const [first = "", ...others] = HOSTILE;
  const host = { id: "host:", kind: "host", name: "this host", facts: {} } as const;
  const nodes = [first, ...others].map((name) => ({
    id: `container:${name}`,
    kind: "container" as const,
    name,
    lab: name,
    in: "host:",
    facts: { [name]: name },
  }));
  const links = others.map((name) => ({
    kind: "veth" as const,
    from: `container:${first}`,
    to: `container:${name}`,
    facts: { fromInterface: name },
  }));
  const model = offlineModel("<b>hostile", { nodes: [host, ...nodes], links });
  const checks = HOSTILE.map((name) => ({
    id: name,
    row: name,
    lab: name,
    title: name,
    passed: false,
    actual: name,
    nodes: [`container:${name}`],
    links: [],
  }));
  return { ...model, live: true, generatedAt: first, checks };
};

describe("the HTML page that `lab graph` draws for an environment", function () {
  this.timeout(120_000);
  const folder = scratchFolder();
  let browser: Browser;
  let page: Page;
  let model: Model;

  const write = async (name: string, drawn: Model): Promise<void> =>
    writeFileSync(join(folder, name), await drawPage(drawn));
  const url = (name = "all.html", fragment = "") =>
    `${pathToFileURL(join(folder, name))}${fragment}`;
  /**
   * Opens the page through about:blank, because changing only the URL fragment would not reload the
   * page.
   */
  const open = async (fragment = "", name = "all.html"): Promise<void> => {
    await page.goto("about:blank");
    await page.goto(url(name, fragment));
  };
  const fragment = () => page.evaluate("location.hash");
  const panel = async () => (await page.locator("#panel").innerText()).replace(/\s+/g, " ");
  const inPicture = (id: string) => page.locator(`svg [id="${id}"]`);
  const inList = (id: string) => page.locator(`[role=treeitem][data-id="${id}"] > .row`);
  const showAll = () => page.getByRole("button", { name: "All", exact: true }).click();
  const said = () => page.locator("#said").innerText();
  const viewBox = async () =>
    (await page.locator("svg.topology").getAttribute("viewBox"))?.split(" ").map(Number) ?? [];

  before(async () => {
    [model, browser] = await Promise.all([everything(), openBrowser()]);
    page = browser.page;
    await write("all.html", model);
    await write("offline.html", offlineModel("offline", model));
    await write("hostile.html", hostile());
  });
  beforeEach(() => page.setViewportSize({ width: 1280, height: 800 }));
  afterEach(() => assert.deepEqual(browser.complaints(), []));
  after(() => browser.close());

  it("loads without requesting any other file or URL", async () => {
    browser.requests();
    await open();
    assert.deepEqual(browser.requests(), ["about:blank", url()].slice(1));
  });

  it("shows every object in both the list and the diagram, and a click in either selects the object in both", async () => {
    await open();
    const listed = await page
      .locator("[role=treeitem][data-id]")
      .evaluateAll((all) => all.map((each) => each.getAttribute("data-id")));
    assert.deepEqual(listed.sort(), model.nodes.map(({ id }) => id).sort());
    const drawn = await page
      .locator("svg .object")
      .evaluateAll((all) => all.map((each) => each.id));
    assert.deepEqual(drawn.sort(), listed);
    await showAll();
    await inPicture("container:web").click();
    assert.equal(await fragment(), "#select=container:web");
    assert.equal(await inList("container:web").locator("..").getAttribute("aria-selected"), "true");
    await inList("network:ports-net").click();
    assert.equal(await fragment(), "#select=network:ports-net");
    assert.equal(await inPicture("network:ports-net").getAttribute("aria-pressed"), "true");
  });

  it("opens a small diagram whole", async () => {
    await page.setViewportSize({ width: 1500, height: 1000 });
    await page.emulateMedia({ reducedMotion: "reduce" });
    await write("small.html", filterModelToLabs(model, ["overlay"]));
    await open("", "small.html");
    const opened = await viewBox();
    await showAll();
    assert.deepEqual(opened, await viewBox());
    await page.emulateMedia({ reducedMotion: null });
  });

  it("opens zoomed in on the object of the failed check, and zooms to an object that is selected", async () => {
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.emulateMedia({ reducedMotion: "reduce" });
    const isReadableInView = async (id: string) => {
      const frame = await page.locator("#picture").boundingBox();
      const box = await inPicture(id).boundingBox();
      assert.ok(frame && box);
      const isInside =
        box.x >= frame.x &&
        box.y >= frame.y &&
        box.x + box.width <= frame.x + frame.width &&
        box.y + box.height <= frame.y + frame.height;
      const label = await inPicture(id).locator("text").first().boundingBox();
      return isInside && (label?.height ?? 0) >= 12;
    };
    await open();
    assert.equal(await isReadableInView(PEER6), true);
    await showAll();
    assert.equal(await isReadableInView("container:web"), false);
    await inList("container:web").click();
    await page.locator('svg [id="container:web"][aria-pressed=true]').waitFor();
    assert.equal(await isReadableInView("container:web"), true);
    await page.getByRole("button", { name: "✕ 1 passed, 1 failed" }).click();
    assert.equal(await isReadableInView(PEER6), true);
    await page.emulateMedia({ reducedMotion: null });
  });

  it("shows the selected object's facts, connections, checks and `lab explain` command", async () => {
    await open("#select=container:web");
    const text = await panel();
    for (const part of [
      "npx lab explain practice web",
      "80/tcp",
      "veth0815",
      "row 6.1 is true",
      "✓",
    ])
      assert.ok(text.includes(part), `${part} in ${text}`);
    await page.locator("#panel").getByRole("button", { name: "ports-net" }).click();
    assert.equal(await fragment(), "#select=network:ports-net");
  });

  it("lists the hops of a selected path in both directions, and highlights the path in the diagram", async () => {
    await open("#select=container:test5");
    await page.getByRole("button", { name: "Path to…" }).click();
    await showAll();
    await inPicture("namespace:outside").click();
    assert.equal(await fragment(), "#select=container:test5&to=namespace:outside");
    const text = await panel();
    assert.match(text, /Outbound test5.*docker0.*NAT: MASQUERADE.*Return.*No path: /);
    assert.match(await said(), /^Path from test5 to outside.* \d hops$/);
    const lit = await page
      .locator("svg .edge.on-path")
      .evaluateAll((all) => all.map((each) => each.id));
    assert.deepEqual(lit.sort(), [
      "veth:container:test5->network:bridge",
      "veth:host:->namespace:outside",
    ]);
    await page.getByRole("button", { name: "Swap ends" }).click();
    assert.equal(await fragment(), "#select=namespace:outside&to=container:test5");
  });

  it("stops waiting for the other end of a path when the user goes back", async () => {
    await open("#select=container:web");
    await inList("container:test5").click();
    await page.getByRole("button", { name: "Path to…" }).click();
    await page.goBack();
    await page.getByRole("button", { name: "Path to…" }).waitFor();
    await inList("container:peer5").click();
    assert.equal(await fragment(), "#select=container:peer5");
  });

  it("ignores a lab in the URL that does not exist, such as `constructor`", async () => {
    await open("#select=container:test5&lab=constructor");
    assert.match(await panel(), /test5/);
    assert.equal(await page.getByLabel("Lab", { exact: true }).inputValue(), "");
  });

  it("shows the blocking rule and where packets stop when two containers have no path", async () => {
    await open("#select=container:test5&to=container:peer5");
    assert.match(await panel(), /✕ No path: .*DOCKER-ISOLATION/);
    assert.match(await panel(), /this host ✕ stops here/);
    assert.equal(await page.locator(".ring.blocked").count(), 1);
  });

  it("marks a stopped container with both a symbol and text", async () => {
    await open("#select=container:peer5&to=container:peer6");
    assert.match(await panel(), /✕ Broken: peer6 is down\./);
    assert.match(
      (await inPicture(PEER6).getAttribute("aria-label")) ?? "",
      /^peer6 .*, container, down, 1 check failed$/,
    );
    assert.equal(await inPicture(PEER6).locator(".badge").count(), 1);
    assert.match(await inList(PEER6).innerText(), /✕/);
  });

  it("links from the summary to the failed checks, and from a failed check to its objects", async () => {
    await open("#select=container:web");
    await page.getByRole("button", { name: "✕ 1 passed, 1 failed" }).click();
    assert.equal(await fragment(), "");
    assert.match(await panel(), /Failed ✕.*row 4.2 is true silence about peer5, peer6/);
    await page.locator("#panel .checks").first().getByRole("button", { name: "peer6" }).click();
    assert.equal(await fragment(), "#select=container:peer6");
  });

  it("lets the user search, select and deselect objects with the keyboard alone", async () => {
    await open();
    await page.keyboard.press("Tab");
    for (let stops = 0; (await focused()) !== "search"; stops += 1) {
      assert.ok(stops < 6, "the search comes soon");
      await page.keyboard.press("Tab");
    }
    await page.keyboard.type("test5");
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    assert.equal(await fragment(), "#select=container:test5");
    await page.locator("#pick").press("Enter");
    assert.equal(await focused(), "search");
    await page.keyboard.press("Control+A");
    await page.keyboard.type("redis");
    await page.keyboard.press("Enter");
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press(" ");
    assert.equal(await fragment(), "#select=container:test5&to=container:redis");
    await page.keyboard.press("Escape");
    assert.equal(await fragment(), "#select=container:test5");
    await page.keyboard.press("Escape");
    assert.equal(await fragment(), "");
  });

  const focused = () => page.evaluate(() => document.activeElement?.id);

  it("moves through the object tree and collapses its branches with the arrow keys", async () => {
    await open();
    const active = () =>
      page.evaluate(() => document.activeElement?.firstElementChild?.textContent);
    await page.locator("[role=treeitem]").first().focus();
    await page.keyboard.press("ArrowRight");
    assert.equal(await active(), "Containers");
    await page.keyboard.press("ArrowLeft");
    assert.equal(await page.locator(":focus").getAttribute("aria-expanded"), "false");
    await page.keyboard.press("ArrowDown");
    assert.equal(await active(), "Network namespaces");
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("ArrowLeft");
    assert.match((await active()) ?? "", /^this host/);
    await page.keyboard.press("End");
    assert.match((await active()) ?? "", /^outside/);
  });

  it("moves between the diagram's objects with the arrow keys, and zooms and pans with keyboard and mouse", async () => {
    await open();
    await page.emulateMedia({ reducedMotion: "reduce" });
    await showAll();
    const [, , whole = 0] = await viewBox();
    await inPicture("container:test5").focus();
    await page.keyboard.press("ArrowRight");
    const next = (await focused()) ?? "";
    const leftOf = async (id: string) => (await inPicture(id).boundingBox())?.x ?? 0;
    assert.ok((await leftOf(next)) > (await leftOf("container:test5")), next);
    await page.keyboard.press("Enter");
    assert.equal(await fragment(), `#select=${next}`);
    await page.keyboard.press("+");
    const [x = 0, , closer = 0] = await viewBox();
    assert.ok(closer < whole);
    await page.keyboard.press("Shift+ArrowLeft");
    assert.ok(((await viewBox())[0] ?? 0) < x);
    await page.keyboard.press("0");
    assert.equal((await viewBox())[2], whole);
    const box = await page.locator("#picture").boundingBox();
    const left = (box?.x ?? 0) + 40;
    const top = (box?.y ?? 0) + 40;
    await page.mouse.move(left, top);
    await page.mouse.wheel(0, -400);
    await page.waitForFunction(
      (width) => document.querySelector("svg")?.viewBox.baseVal.width !== width,
      whole,
    );
    const before = await viewBox();
    await page.mouse.down();
    await page.mouse.move(left + 100, top + 50, { steps: 4 });
    await page.mouse.up();
    assert.ok(((await viewBox())[0] ?? 0) < (before[0] ?? 0));
    assert.equal(await fragment(), `#select=${next}`, "a drag chooses nothing");
    await page.emulateMedia({ reducedMotion: null });
  });

  it("filters by lab, and keeps the filter and the selection in the URL so that links, Back and Forward work", async () => {
    await open("#select=container:test5&lab=bridge");
    const all = model.nodes.length;
    assert.equal(
      await page.locator("#matches").innerText(),
      `${filterModelToLabs(model, ["bridge"]).nodes.length} objects of ${all}`,
    );
    assert.equal(await inList("container:web").isVisible(), false);
    assert.equal(
      await inPicture("container:web").evaluate((each) => each.classList.contains("dim")),
      true,
    );
    await page.getByLabel("Lab", { exact: true }).selectOption("ports");
    await inList("container:web").click();
    assert.equal(await fragment(), "#select=container:web&lab=ports");
    await page.goBack();
    await page.goBack();
    assert.match(await panel(), /test5/);
    assert.equal(await page.getByLabel("Lab", { exact: true }).inputValue(), "bridge");
    await page.goForward();
    assert.equal(await page.getByLabel("Lab", { exact: true }).inputValue(), "ports");
    await open("#select=container:gone");
    assert.equal(
      await page.locator("#unknown").innerText(),
      "This environment has no object container:gone.",
    );
  });

  it("plays a packet capture hop by hop, and stops at the last hop", async () => {
    const way = ["container:test5", "network:bridge", "container:test6"];
    const played = way.map((node) => ({ packet: "1. ICMP", node, at: node, text: HOSTILE.join() }));
    writeFileSync(join(folder, "played.html"), await drawPage(model, played));
    await open("", "played.html");
    const isAt = async (index: number) => {
      await page
        .locator("#player")
        .getByText(way[index] ?? "")
        .waitFor();
      const ring = await page.locator(".ring.packet").boundingBox();
      const node = await inPicture(way[index] ?? "").boundingBox();
      assert.ok(
        ring && node && ring.y < node.y && ring.y + ring.height > node.y + node.height,
        way[index],
      );
    };
    await isAt(0);
    await page.getByRole("button", { name: "Play", exact: true }).click();
    await isAt(2);
    assert.equal(await page.getByRole("button", { name: "Pause" }).count(), 0);
    await page.getByRole("button", { name: "Previous hop" }).click();
    await isAt(1);
  });

  it('shows "Not checked" and no check results when the page was drawn from the settings alone', async () => {
    await open("", "offline.html");
    assert.match(await panel(), /Not checked .*settings/);
    await open("#select=container:web&to=container:web-unpublished", "offline.html");
    assert.match(await panel(), /ports-net/);
    assert.doesNotMatch(await panel(), /✕|✓/);
  });

  it("shows names that contain HTML or script code as plain text", async () => {
    browser.requests();
    await open("", "hostile.html");
    assert.equal(await page.title(), "<b>hostile: topology");
    for (const name of HOSTILE) {
      await open(`#select=${encodeURIComponent(`container:${name}`)}`, "hostile.html");
      assert.equal((await page.locator("#panel h2").textContent())?.trim(), name.trim());
      await page.getByLabel("Lab", { exact: true }).selectOption(name);
    }
    assert.equal(await page.locator("img, svg svg, script:not(#data)").count(), 1);
    assert.ok(
      browser
        .requests()
        .every((each) => each === "about:blank" || each.startsWith(url("hostile.html"))),
    );
  });

  it("blocks an injected script with its Content Security Policy", async () => {
    await open();
    await page.evaluate(() => {
      const script = document.createElement("script");
      script.textContent = "document.title = 'foreign'";
      document.body.append(script);
    });
    assert.equal(await page.title(), "practice: topology");
    assert.match(browser.complaints().join(), /Content Security Policy/);
  });

  for (const colorScheme of ["light", "dark"] as const) {
    it(`has no axe accessibility violations in the ${colorScheme} color scheme`, async () => {
      await page.emulateMedia({ colorScheme });
      for (const choice of [
        "",
        "#select=container:peer6",
        "#select=container:test5&to=container:peer5",
      ]) {
        await open(choice);
        await page.evaluate(AXE);
        const violations = await page.evaluate(async () => {
          const axe = (
            globalThis as unknown as { axe: { run: () => Promise<{ violations: Violation[] }> } }
          ).axe;
          return (await axe.run()).violations.map(
            ({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(" ")}`,
          );
        });
        assert.deepEqual(violations, [], choice);
      }
      await page.emulateMedia({ colorScheme: null });
    });
  }

  it("switches between the light and dark themes, and remembers the theme after a reload", async () => {
    await page.emulateMedia({ colorScheme: "light" });
    const dark = () =>
      page.evaluate(
        () =>
          matchMedia("(prefers-color-scheme: dark)").matches ||
          getComputedStyle(document.documentElement).colorScheme,
      );
    await open();
    assert.equal(await dark(), "light dark");
    await page.getByRole("button", { name: "Dark" }).click();
    assert.equal(await dark(), "dark");
    await open();
    assert.equal(
      await page.getByRole("button", { name: "Dark" }).getAttribute("aria-pressed"),
      "true",
    );
    await page.getByRole("button", { name: "Dark" }).click();
    assert.equal(await dark(), "light");
    await page.emulateMedia({ colorScheme: null });
  });

  it("does not animate if the user prefers reduced motion", async () => {
    await page.emulateMedia({ reducedMotion: "no-preference" });
    await open("#select=container:test5&to=namespace:outside");
    await page.waitForFunction(() => document.getAnimations().length > 0);
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.waitForFunction(() => document.getAnimations().length === 0);
    await page.emulateMedia({ reducedMotion: null });
  });

  for (const [width, height] of [
    [320, 640],
    [800, 360],
    [1024, 768],
    [3840, 2160],
  ] as const) {
    it(`fits a ${width} by ${height} viewport without horizontal scrolling`, async () => {
      await page.setViewportSize({ width, height });
      await open("#select=container:test5&to=container:peer5");
      assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width);
      const picture = await page.locator("#picture").boundingBox();
      assert.ok((picture?.width ?? 0) >= width / 3 && (picture?.height ?? 0) >= height / 3);
    });
  }

  it("prints the diagram and the selection in light colors, without the controls", async () => {
    await page.emulateMedia({ media: "print", colorScheme: "dark" });
    await open("#select=container:web");
    assert.equal(
      await page.evaluate(() => getComputedStyle(document.documentElement).colorScheme),
      "light",
    );
    assert.equal(
      await page.locator("#search, #theme, #closer, #pick").filter({ visible: true }).count(),
      0,
    );
    assert.equal(
      await page.locator("svg.topology, #panel h2").filter({ visible: true }).count(),
      2,
    );
    await page.emulateMedia({ media: null, colorScheme: null });
  });
});

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string }[];
}
