import assert from "node:assert/strict";
import type { ComposeModel } from "../../../../components/compose/model/types.ts";
import type { ComposePlan } from "../../../../components/compose/plan/types.ts";
import { backEndIn } from "../../../../components/compose/prove/expect/pageClues.ts";
import { argumentProblems } from "../../../../components/compose/prove/expect/problems.ts";
import { failedPairsOf } from "../../../../components/compose/prove/expect/trial.ts";
import { mtuAdvice } from "../../../../components/compose/prove/hostPaths.ts";
import { doubtAbout } from "../../../../components/compose/prove/overlay/prove.ts";
import { pairResultsIn } from "../../../../components/compose/prove/overlay/script.ts";
import { hostPairsOf } from "../../../../components/compose/prove/pathTests.ts";
import { sshDestinationsOf } from "../../../../components/host/engine/engineShell.ts";
import type { EngineShell } from "../../../../components/internal/shell/providerShell.ts";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { ProbeFailure } from "../../../../components/reachability/connect.ts";
import { parseDestination } from "../../../../lab/hosts/ownSsh.ts";
import { Settings } from "../../../../stacks/settings/schema.ts";
import { settingsAfter } from "../../../support/advice.ts";
import { fakePrograms } from "../../fakes.ts";

const model = {
  name: "shop",
  services: {
    proxy: { networks: { front: null }, ports: [{ target: 80, published: "8080" }] },
    web: { networks: { front: null, back: null } },
    agent: { network_mode: "service:web" },
    db: { networks: { back: null } },
    spare: { deploy: { replicas: 0 } },
  },
} as unknown as ComposeModel;

describe("the argument expect", () => {
  for (const [given, keys] of [
    [[{ http: "proxy:80" }, { from: "web", reaches: "spare:1" }], []],
    [{ http: "proxy:80" }, ["expect"]],
    [[{ http: "proxy:8080" }], ["expect[0].http"]],
    [[{ http: "proxy:80", path: "/a b", status: 1.5 }], ["expect[0].path", "expect[0].status"]],
    [[{ http: "proxy:80", body: "ok" }], ["expect[0]"]],
    [[{ reaches: "db:5432" }], ["expect[0]"]],
    [[{ from: "wbe", blocked: "db.example:1" }], ["expect[0].from", "expect[0].blocked"]],
    [[{ from: "web", reaches: "$(id):1" }], ["expect[0].reaches"]],
  ])
    it(`${JSON.stringify(given)} has problems at ${JSON.stringify(keys)}`, () => {
      assert.deepEqual(
        argumentProblems(model, given).map((problem) => problem.split(":")[0]),
        keys,
      );
    });
});

describe("the output of a connection probe for two replicas", () => {
  const end = (name: string, back: string) => ({ name, addresses: { back }, published: [] });
  const pairs = [1, 2].map((replica) => ({
    from: end(`web-${replica}`, `192.0.2.${replica}`),
    to: end("db-1", "192.0.2.9"),
    senderId: `sender${replica}`,
    targetId: "target",
    name: "db",
    port: 5432,
    visibleNetworks: ["back"],
    hiddenNetworks: [],
    hostAddresses: [],
    isOnHost: false,
  }));
  const line = (key: string, label: string, address: string, outcome = "open") =>
    `@${key} <dockernet:tcp> ${label} ${address} 5432 ${outcome}`;
  const failed = (...second: string[]) => {
    const listening = ["192.0.2.9", "127.0.0.1"].map((address) =>
      line("target", "target", address),
    );
    const first = ["192.0.2.9", "db"].map((address) => line("0", "sender", address));
    const printed = ["Welcome", ...listening, ...first, ...second].join("\n");
    return failedPairsOf({ expected: "open", pairs }, printed).map(({ pair }) => pair.senderId);
  };

  it("passes only if each replica connects by address and by name", () => {
    assert.deepEqual(failed(line("1", "sender", "192.0.2.9"), line("1", "sender", "db")), []);
    assert.deepEqual(
      failed(line("1", "sender", "192.0.2.9"), line("1", "sender", "db", "unknown")),
      ["sender2"],
    );
    assert.deepEqual(failed(line("1", "sender", "192.0.2.9", "silent")), ["sender2"]);
  });

  it("does not let one replica's result stand in for a probe that could not run", () => {
    assert.throws(() => failed("@1 docker: no such container"), ProbeFailure);
  });
});

describe("the proofs across hosts", () => {
  it("reads a result for each pair of three hosts", () => {
    const printed = "<dockernet:overlay> 0-1 carried\n<dockernet:overlay> 1-2 large lost";
    assert.deepEqual(
      pairResultsIn(printed, ["a", "b", "c"]).map(({ pair, fate }) => `${pair} ${fate}`),
      ["a,b carried", "a,c undefined", "b,c large lost"],
    );
  });

  for (const [what, ping, expected] of [
    ["every ping is answered", "true", "carried"],
    ["only small pings are answered", '[ "$8" = 56 ]', "large lost"],
    ["ping does not work", "false", "large untested"],
  ] as const) {
    it(`reports an overlay as ${expected} if ${what}`, () => {
      const { program, sh } = fakePrograms();
      program("docker", `shift; case $2 in cat) echo 1450 ;; *) ${ping} ;; esac`);
      const { stdout } = sh(`CONTAINER=s ENGINE_SEC=30 SLOWNESS=1
        ${readScript(new URL("../../../../components/compose/prove/overlay/station.sh", import.meta.url))}
        connect() { echo refused; }
        try 0-1 192.0.2.2`);
      const results = pairResultsIn(stdout, ["a", "b"]);
      assert.deepEqual(
        results.map(({ fate }) => fate),
        [expected],
      );
      const isUnproven = /MTU .* a and b/.test(doubtAbout("back", results, stdout) ?? "");
      assert.equal(isUnproven, expected === "large untested");
    });
  }

  it("advises the setting for the MTU that the reader has", () => {
    const [inLab] = settingsAfter(mtuAdvice(1400, true), { labs: ["swarm"] });
    assert.equal(Settings.parse(inLab).swarm.mtu, 1400);
    assert.match(mtuAdvice(1400, false), /overlayMtu: 1400/);
  });

  it("tests a path only for a service or a sidecar with a peer on another host", () => {
    const services = ["proxy", "web", "agent", "db"].map((name) => ({
      name,
      site: { host: name === "db" ? "b" : "a" },
    }));
    const plan = { project: { model }, services } as unknown as ComposePlan;
    assert.deepEqual(
      services.map(({ name }) => String(hostPairsOf(plan, [name]))),
      ["", "a,b", "a,b", "a,b"],
    );
  });

  it("finds the back end in a proxy's log by its address or name, and no stranger", () => {
    const logs = [
      'upstream: "http://192.0.2.3:8001/"',
      "dial tcp web:81: refused",
      "12:30 http://myweb:80 192.0.2.33:80",
    ];
    assert.deepEqual(
      logs.map((log) => backEndIn(log, [{ service: "web", addresses: ["192.0.2.3"] }])),
      ["web:8001", "web:81", undefined],
    );
  });
});

describe("the value of --host", () => {
  for (const address of ["node1", "192.0.2.1", "2001:db8::1"])
    for (const port of ["", "2222"])
      it(`is understood as up prints it for ${address} and the port "${port}"`, () => {
        const shell = {
          login: `admin@${address}`,
          sshHost: `${address}:${port || 22}`,
        } as EngineShell;
        assert.deepEqual(sshDestinationsOf([shell, shell]).map(parseDestination), [
          { user: "admin", address, port },
        ]);
      });

  for (const text of [
    "",
    "-oProxyCommand=id",
    "-l@node1",
    "a b",
    "node1:0",
    "tcp://node1:2375",
    "ssh://me:hunter2@node1",
    "ssh://node1/run/other.sock",
  ])
    it(`refuses ${JSON.stringify(text)}, and shows no password`, () => {
      assert.throws(
        () => parseDestination(text),
        ({ message }: Error) => !message.includes("hunter2"),
      );
    });
});
