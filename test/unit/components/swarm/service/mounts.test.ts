import assert from "node:assert/strict";
import { anonymousPathsIn, storesIn } from "../../../../../components/swarm/service/mounts.ts";
import { serviceParts, serviceProblem } from "../../../../../components/swarm/service/spec.ts";

describe("the mounts of a swarm service", () => {
  const mounts = [
    { source: "rows", target: "/rows/" },
    { source: "seed", target: "/seed", readOnly: true },
    { type: "bind", source: "/srv/uploads", target: "/uploads" },
    { type: "bind", source: "/etc/app", target: "/etc/app", readOnly: true },
    { type: "bind", source: "/var/run/docker.sock", target: "/docker.sock" },
    { type: "tmpfs", target: "/tmp" },
    { target: "/cache" },
  ] as const;

  it("hold data in writable named volumes and folders, but not in a socket", () => {
    assert.deepEqual(
      storesIn(mounts).map(({ kind, name: value }) => `${kind} ${value}`),
      ["volume rows", "folder /srv/uploads"],
    );
  });

  it("leave anonymous the mounts without a source, and each VOLUME without its own mount", () => {
    const ofImage = ["/rows", "/rows/journal", "/tmp/", "/cache"];
    assert.deepEqual(anonymousPathsIn(mounts, ofImage), ["/cache", "/rows/journal"]);
  });

  it("may be anonymous in a job, and with removeVolumes, which leaves the spec as it is", () => {
    const service = { serviceName: "web", image: "sha256:0", mounts: [{ target: "/cache" }] };
    const accepting = { ...service, removeVolumes: true };
    assert.equal(serviceProblem({ ...service, job: true }), undefined);
    assert.equal(serviceProblem(accepting), undefined);
    assert.deepEqual(serviceParts(accepting, "c1"), serviceParts(service, "c1"));
  });
});
