import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fixFor } from "../../../../components/compose/prove/obstacles.ts";
import { verdictOn } from "../../../../components/compose/prove/start/prove.ts";
import { startErrorIn, startScript } from "../../../../components/compose/prove/start/script.ts";
import { isOverlayFull } from "../../../../components/compose/release/fullOverlay.ts";
import type { Engine } from "../../../../components/host/engine/engine.ts";
import { LOCAL_SHELL } from "../../../../components/internal/shell/hostShell.ts";
import type { InspectedContainer } from "../../../../components/internal/util/inspected.ts";
import { fakePrograms } from "../../fakes.ts";

const DAEMON = "Error response from daemon:";
const NOT_ATTACHED = `${DAEMON} attaching to network failed, make sure your network options are correct and check manager logs: context deadline exceeded`;

describe("the trial before a replacement", () => {
  /** `faults` are branches of a `case` over the arguments of docker. */
  function tryWith(faults: string) {
    const { folder, program, sh } = fakePrograms();
    program("docker", `echo "$*" >>${folder}/calls; case $* in ${faults} esac`);
    const script = startScript({
      engine: { shell: { ...LOCAL_SHELL, environment: {} } } as Engine,
      containerName: "trial",
      image: { name: "borrowed", mounts: [] },
      networks: [
        { id: "front", isOverlay: false },
        { id: "back", isOverlay: true },
      ],
      usesDefaultLogs: true,
    });
    const { stdout } = sh(script.join("\n"), { env: { FOLDER: folder } });
    const calls = readFileSync(join(folder, "calls"), "utf8").trim().split("\n");
    return { error: startErrorIn(stdout), calls };
  }
  const cleanUp = (calls: string[]) => calls.slice(-3, -1);
  const CLEAN_UP = ["rm --force trial", "image rm borrowed"];

  it("starts one container on all networks, and removes the container and its image", () => {
    const { error, calls } = tryWith("");
    assert.equal(error, undefined);
    assert.equal(calls[0], "rm --force trial");
    assert.match(calls[3] ?? "", /^create .*--network=front .*--entrypoint=true -- borrowed$/);
    assert.deepEqual(calls.slice(4, 6), ["network connect back trial", "start trial"]);
    assert.deepEqual(cleanUp(calls), CLEAN_UP);
  });

  for (const command of ["import", "create", "network\\ connect", "start"]) {
    it(`reports the cause if docker ${command} fails, and cleans up`, () => {
      const said = `echo "${DAEMON} broken"; echo "Error: failed to start containers: trial"`;
      const { error, calls } = tryWith(`${command}*) { ${said}; } >&2; exit 1 ;;`);
      assert.equal(error, `${DAEMON} broken`);
      assert.deepEqual(cleanUp(calls), CLEAN_UP);
    });
  }

  it("tries once more after a lost race for an overlay", () => {
    const once = `mkdir "$FOLDER/lost" 2>/dev/null || exit 0; echo "${NOT_ATTACHED}" >&2; exit 1`;
    assert.equal(tryWith(`start*) ${once} ;;`).error, undefined);
  });

  it("fails if the engine hangs, or if nothing is heard of the host", () => {
    assert.match(tryWith("start*) exit 124 ;;").error ?? "", /not answered/);
    assert.notEqual(startErrorIn(""), undefined);
  });

  it("counts the containers, the engines and the gateway among the addresses of an overlay", () => {
    const engineWith = (...addresses: string[]) => ({
      containers: addresses.map((IPAddress) => ({
        NetworkSettings: { Networks: { back: { IPAddress, IPPrefixLen: 29 } } },
      })) as unknown as InspectedContainer[],
    });
    const back = { name: "back", declared: { name: "back" } };
    const STOPPED = "";
    const first = engineWith("10.0.0.2", "10.0.0.3");
    assert.equal(isOverlayFull(back, [first, engineWith("10.0.0.4")]), true);
    assert.equal(isOverlayFull(back, [first, engineWith(STOPPED)]), false);
    assert.equal(isOverlayFull({ ...back, name: "other" }, [first, first]), false);
    const narrow = {
      name: "back",
      declared: { name: "back", ipam: { config: [{ ip_range: "10.0.0.0/30" }] } },
    };
    assert.equal(isOverlayFull(narrow, [first]), true);
  });

  const REPLACED = [{ name: "shop-db-1", networks: ["back"] }];
  const TRIED = [
    { id: "id1", name: "front" },
    { id: "id2", name: "back" },
  ];
  for (const [error, isFatal, fix] of [
    ["mkdir /var/lib/docker/overlay2/ab-init: no space left on device", true, /truncate/],
    ["error mounting /usr: no space left on device", true, /truncate/],
    [NOT_ATTACHED, true, /docker node ls/],
    ["ssh: connect to host 10.0.0.11 port 22: Connection refused", true, /journalctl/],
    ["failed to initialize logging driver: connection refused", true, /journalctl/],
    ["no available IPv4 addresses on this network's address pools: back (id2)", false, /subnet/],
    ["no available IPv4 addresses on this network's address pools: front (id1)", true, /subnet/],
    ['invalid mount config for type "bind": bind source path does not exist', false, /Desktop/],
    ["Mounts denied: The path /lib is not shared from the host", false, /Desktop/],
    ['runc create failed: exec: "true": executable file not found in $PATH', false, /Desktop/],
    ["authorization denied by plugin opa", false, /Desktop/],
  ] as const) {
    it(`${isFatal ? "stops the update" : "only warns"} after: ${error}`, () => {
      assert.equal(verdictOn(error, REPLACED, TRIED).isFatal, isFatal);
      assert.match(fixFor(error), fix);
      assert.equal(/Desktop/.test(fixFor(error)), fix.source === "Desktop");
    });
  }
});
