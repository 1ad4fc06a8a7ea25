import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Script } from "node:vm";
import { instance } from "@viz-js/viz";
import { XMLParser, XMLValidator } from "fast-xml-parser";
import { destination } from "../../../../lab/commands/graph/command.ts";
import { drawPage } from "../../../../lab/teach/page/page.ts";
import { toModelChecks } from "../../../../lab/teach/picture/checkMarks.ts";
import { drawDot } from "../../../../lab/teach/picture/dot.ts";
import { drawMermaid } from "../../../../lab/teach/picture/mermaid.ts";
import { filterModelToLabs, Model, offlineModel } from "../../../../lab/teach/picture/model.ts";
import { drawSvg, drawSvgWithLegend } from "../../../../lab/teach/picture/svg.ts";
import type { Check } from "../../../../stacks/checks/kinds.ts";
import { withPreset } from "../../../../stacks/settings/presets.ts";
import type { Topology } from "../../../../stacks/topology/topology.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { ALL_LABS_WITH_NODE_NAMESPACES, buildWithMocks } from "../../built.ts";

const HOSTILE = `"><script>alert('x')</script>]}\\N\\" | --> end & %% ; \`#quot;\``;

let everything: Topology;
let checks: readonly Check[];

/** Returns a graph model whose names and facts are the `HOSTILE` string, to test escaping. */
const hostile = (): Model => {
  const topology: Topology = {
    nodes: [
      { id: "host:", kind: "host", name: HOSTILE, facts: { address: HOSTILE } },
      {
        id: `container:${HOSTILE}`,
        kind: "container",
        name: HOSTILE,
        in: "host:",
        facts: { image: HOSTILE },
      },
      {
        id: "network:n",
        kind: "network",
        name: HOSTILE,
        in: "host:",
        facts: { driver: HOSTILE, subnet: HOSTILE },
      },
    ],
    links: [
      {
        kind: "veth",
        from: `container:${HOSTILE}`,
        to: "network:n",
        facts: { toInterface: HOSTILE },
      },
      {
        kind: "link",
        from: `container:${HOSTILE}`,
        to: `container:${HOSTILE}`,
        facts: { alias: HOSTILE },
      },
    ],
  };
  return offlineModel(HOSTILE, topology);
};

/** Asserts that an SVG is well-formed XML, and returns the ids and the texts of its elements. */
function readXml(svg: string) {
  assert.equal(XMLValidator.validate(svg), true);
  const ids: string[] = [];
  const texts: string[] = [];
  const walk = (value: unknown): void => {
    if (typeof value !== "object" || value === null) return;
    for (const [key, each] of Object.entries(value)) {
      if (key === "@id") ids.push(String(each));
      if (key === "#text") texts.push(String(each));
      walk(each);
    }
  };
  walk(
    new XMLParser({
      ignoreAttributes: false,
      attributeNamePrefix: "@",
      alwaysCreateTextNode: true,
      htmlEntities: true,
    }).parse(svg),
  );
  return { ids, texts };
}

describe("lab graph", () => {
  before(async () => {
    ({ topology: everything, checks } = await buildWithMocks(
      "basics",
      ALL_LABS_WITH_NODE_NAMESPACES,
    ));
  });

  it("produces identical output for the same topology, in every format", async () => {
    const model = () => offlineModel("basics", everything);
    assert.deepEqual(Model.parse(JSON.parse(JSON.stringify(model()))), model());
    assert.equal(drawDot(model()), drawDot(model()));
    assert.equal(drawMermaid(model()), drawMermaid(model()));
    assert.equal(await drawSvg(model()), await drawSvg(model()));
  });

  it("draws every node and every link as an element with its id", async () => {
    const model = offlineModel("basics", everything);
    const { ids } = readXml(await drawSvg(model));
    const drawn = [...model.nodes, ...model.links].map(({ id }) => id);
    assert.ok(drawn.length > 60);
    assert.deepEqual(
      drawn.filter((id) => !ids.includes(id)),
      [],
    );
    assert.equal(new Set(ids).size, ids.length);
    const mermaid = drawMermaid(model).split("\n");
    assert.equal(
      mermaid.filter((line) => /^ *n\d+[([].*"[)\]/]+$/.test(line)).length,
      everything.nodes.length - 3,
    );
    assert.equal(mermaid.filter((line) => line.includes("subgraph")).length, 3);
    assert.equal(mermaid.filter((line) => line.trim() === "end").length, 3);
  });

  it("draws the practice environment exactly as in docs/practice.svg", async () => {
    const { topology } = await buildWithMocks("practice", withPreset("practice", {}));
    const shown = readFileSync(join(PROJECT, "docs/practice.svg"), "utf8");
    const again = "npx lab graph practice --output docs/practice.svg draws it anew";
    assert.ok((await drawSvgWithLegend(offlineModel("practice", topology))) === shown, again);
  });

  it("gives the SVG and its elements titles for screen readers", async () => {
    const svg = await drawSvg(offlineModel("basics", everything));
    assert.match(
      svg,
      /^<svg class="topology" role="img" aria-labelledby="topology-title topology-summary"/,
    );
    assert.match(svg, /<title id="topology-title">Topology of basics<\/title>/);
    assert.match(svg, /<title>container dockernet-basics-test5, image box, eth0<\/title>/);
    assert.match(
      svg,
      /<title>vxlan from demo to demo, fromAddress [\d.]+, port 4789\/udp, toAddress [\d.]+<\/title>/,
    );
  });

  it("writes an HTML page whose inline script the content security policy allows", async () => {
    const page = await drawPage(hostile());
    const [, script = ""] = /<script>(.*?)<\/script>/s.exec(page) ?? [];
    assert.doesNotThrow(() => new Script(script));
    assert.doesNotMatch(script, /\("node:\w+/);
    const digest = createHash("sha256").update(script).digest("base64");
    assert.ok(page.includes(`script-src 'sha256-${digest}'`));
  });

  it("escapes names that contain HTML, DOT or Mermaid syntax", async () => {
    const model = hostile();
    const svg = await drawSvg(model);
    assert.doesNotMatch(svg, /<script/);
    const { ids, texts } = readXml(svg);
    assert.ok(ids.includes("network:n"));
    assert.ok(texts.some((text) => text.includes(HOSTILE)));
    const mermaid = drawMermaid(model);
    assert.doesNotMatch(mermaid, /<script|`|%%/);
    for (const line of mermaid.split("\n")) assert.match(line, /^[^"]*("[^"]*"[^"]*)?$/);
    assert.equal(JSON.stringify(JSON.parse(JSON.stringify(model))), JSON.stringify(model));
  });

  it("escapes control characters in every format, without losing them in JSON", async () => {
    const name = "a\u0000\u001b[31m\u009b\n\ufffe\ud800b";
    const model = JSON.parse(JSON.stringify(hostile()), (_, value) =>
      value === HOSTILE ? name : value,
    ) as Model;
    const drawn = async (format: string) => destination("x", { format }, false).draw(model);
    const [svg, dot, mermaid, json] = await Promise.all(
      ["svg", "dot", "mermaid", "json"].map(drawn),
    );
    const shown = "a\\u0000\\u001b[31m\\u009b \\ufffe\\ud800b";
    assert.ok(readXml(svg ?? "").texts.some((text) => text.includes(shown)));
    for (const text of [svg, dot, mermaid, json])
      assert.doesNotMatch(text ?? "", /(?!\n)[\p{Cc}\p{Cs}\ufffe]/u);
    assert.equal((await instance()).render(dot ?? "").status, "success");
    assert.deepEqual(JSON.parse(json ?? ""), model);
  });

  it("marks failed, down, missing and unexpected objects in SVG and Mermaid", async () => {
    const model = offlineModel("basics", everything);
    const nodes = model.nodes.map((node, index) => ({
      ...node,
      state: (["up", "down", "missing", "unexpected"] as const)[index % 4] ?? "up",
      failed: index % 4 === 0 ? ["4.2-reach"] : [],
    }));
    const links = model.links.map((link, index) =>
      index === 0 ? { ...link, failed: ["4.2-reach"] } : link,
    );
    const marked = { ...model, nodes, links };
    const svg = await drawSvg(marked);
    for (const state of ["up failed", "down", "missing", "unexpected"]) {
      assert.match(svg, new RegExp(`class="(node|cluster) [a-z]+ ${state}"`));
    }
    assert.match(svg, /class="edge veth unknown failed"/);
    assert.match(svg, /failed: 4\.2-reach/);
    assert.match(drawMermaid(marked), /linkStyle 0 stroke:#cf222e/);
    assert.match(drawMermaid(marked), /class n\d+(,n\d+)* missing/);
  });

  it("draws only a selected lab's objects, with their hosts and networks", () => {
    const { nodes, links } = filterModelToLabs(offlineModel("basics", everything), ["links"]);
    assert.deepEqual(nodes.map(({ id }) => id.replace("dockernet-basics-", "")).sort(), [
      "container:peer7",
      "container:peer8",
      "container:test7",
      "container:test8",
      "host:",
      "network:bridge",
      "network:links-net",
    ]);
    assert.equal(links.length, 5);
    const inside = filterModelToLabs(offlineModel("basics", everything), ["namespaces"]);
    assert.deepEqual(inside.nodes.map(({ kind }) => kind).sort(), [
      "container",
      "host",
      "host",
      "namespace",
      "namespace",
    ]);
  });

  it("maps every check to its nodes, and to the links that its packets cross", () => {
    const results = checks.map((check) => ({ check, passed: false, actual: "", ms: 0 }));
    const marked = toModelChecks("basics", everything, results);
    assert.deepEqual(
      marked.filter(({ nodes }) => nodes.length === 0).map(({ id }) => id),
      [],
    );
    const linksOf = (id: string) =>
      marked
        .find((each) => each.id === id)
        ?.links.map((link) => link.replaceAll("dockernet-basics-", ""));
    assert.deepEqual(linksOf("4.2-reach"), [
      "veth:container:test5->network:bridge",
      "veth:container:test6->network:bridge",
    ]);
    assert.deepEqual(linksOf("4.2-apart"), []);
    assert.ok(
      linksOf("9.8-full-test12")?.includes(
        "vxlan:network:demo@docker-node1->network:demo@docker-node2",
      ),
    );
    assert.deepEqual(linksOf("9.4-store-docker-node1"), [
      "store:host:docker-node1->member:docker-node1@docker-node1",
    ]);
    assert.match(
      linksOf("6.2-http")?.join() ?? "",
      /^publish:port:127\.0\.0\.1:\d+->container:web$/,
    );
  });

  it("picks the format from the file extension, and refuses an unknown extension", () => {
    const chosen = (options: Parameters<typeof destination>[1], terminal = false) => {
      const { file, name } = destination("basics", options, terminal);
      return [name, file];
    };
    assert.deepEqual(chosen({}), ["svg", "-"]);
    assert.deepEqual(chosen({}, true), ["svg", "basics.svg"]);
    assert.deepEqual(chosen({ format: "json" }, true), ["json", "-"]);
    assert.deepEqual(chosen({ output: "x/y.mmd" }), ["mermaid", "x/y.mmd"]);
    assert.deepEqual(chosen({ output: "y.txt", format: "dot" }), ["dot", "y.txt"]);
    assert.deepEqual(chosen({ output: "-" }, true), ["svg", "-"]);
    assert.throws(() => chosen({ output: "y.png" }), /y\.png: .* \.svg, .*--format/);
  });
});
