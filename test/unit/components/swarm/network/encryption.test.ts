import assert from "node:assert/strict";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { mixedEnginesProblem } from "../../../../../components/swarm/network/encryption.ts";
import { fakePrograms } from "../../../fakes.ts";

describe("the engines of an encrypted overlay", () => {
  const canShare = (a: string, b: string) =>
    mixedEnginesProblem(new Map(Object.entries({ a, b }))) === undefined;

  it("may not mix 25.0.13, 25.0.14, 28.2.2 or 29.0.0 to 29.2.0 with other versions", () => {
    const faulty = ["25.0.13", "25.0.14", "28.2.2", "29.0.0", "29.1.3+dfsg1", "29.2.0"];
    const others = ["20.10.24", "25.0.12", "25.0.15", "28.2.1", "28.3.0", "29.2.1", "29.10.0"];
    const all = [...faulty, ...others];
    assert.deepEqual(
      all.filter((version) => canShare(version, "26.1.5+dfsg1")),
      others,
    );
    assert.deepEqual(
      all.filter((version) => canShare(version, "29.1.0")),
      faulty,
    );
  });

  it("may include an engine without a version number", () => {
    assert.ok(canShare("29.1.0", "dev"));
  });
});

describe("the check for the kernel module esp4", () => {
  const { sh, program } = fakePrograms();
  const script = readScript(
    new URL("../../../../../components/host/library/kernelModule.sh", import.meta.url),
  );
  const DEPENDENCY = "insmod /lib/modules/6.1/xfrm_algo.ko";

  for (const [setting, steps, isLoadable] of [
    ["nothing", [DEPENDENCY, "insmod /lib/modules/6.1/esp4.ko"], true],
    ["a wrapper", [DEPENDENCY, "install /sbin/modprobe --ignore-install esp4"], true],
    ["install esp4 /bin/false", [DEPENDENCY, "install /bin/false"], false],
    ["install esp4 /bin/true", [DEPENDENCY, "install /bin/true"], false],
    ["blacklist esp4", [], false],
  ] as const) {
    it(`${isLoadable ? "passes" : "fails"} with ${setting} in modprobe.d`, () => {
      program("modprobe", `echo '${steps.join("\n")}'`);
      assert.equal(sh(`${script}\nis_module_loadable esp4`).status, isLoadable ? 0 : 1);
    });
  }
});
