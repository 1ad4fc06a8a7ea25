import assert from "node:assert/strict";
import { median, report } from "../../../bench/compare.ts";
import { stackFile } from "../../../bench/swarm/workload.ts";
import { type ResolvedServiceArgs, serviceParts } from "../../../components/swarm/service/spec.ts";

describe("the benchmark report", () => {
  it("computes the median of an odd or even number of values, and undefined for no values", () => {
    assert.deepEqual([median([]), median([3, 1, 2]), median([4, 1, 2, 3])], [undefined, 2, 2.5]);
  });

  it("shows the ratio of the first subject to another subject only for tasks that both ran", () => {
    const of = (subject: string, task: string, ...all: number[]) =>
      all.map((seconds) => ({ subject, size: 10, task, seconds, MiB: 1 }));
    const timings = [
      ...of("own", "up", 5, 6, 7),
      ...of("own", "preview", 1),
      ...of("other", "up", 4),
    ];
    assert.deepEqual(report("N things", timings).split("\n").slice(2), [
      "| N | task | own | other | own / other |",
      "| --- | --- | --- | --- | --- |",
      "| 10 | up | 6.00 | 4.00 | 1.50 |",
      "| 10 | preview | 1.00 |  |  |",
    ]);
  });
});

describe("the benchmark's `docker stack` file", () => {
  it("describes the same service spec that SwarmService creates", () => {
    const { services, networks } = JSON.parse(stackFile(["bench-1"], "sha256:0", "bench", 2));
    const { deploy, ...container } = services["bench-1"];
    const shape = {
      serviceName: "bench-1",
      image: "sha256:0",
      networks: ["bench"],
      replicas: deploy.replicas,
      maxPerNode: 0,
      constraints: [],
      endpointMode: "dnsrr",
      publish: [],
      command: container.command,
      labels: {},
      environment: container.environment,
      healthcheck: undefined,
      capabilities: [],
      volume: undefined,
      update: {},
      rollback: {},
      stopGraceSec: undefined,
      secrets: [],
      configs: [],
    } satisfies ResolvedServiceArgs;
    const spec = JSON.parse(serviceParts(shape, "cluster").spec);
    const { ContainerSpec: own, RestartPolicy: restart, Networks: joined } = spec.TaskTemplate;
    assert.deepEqual(networks, { bench: { external: true } });
    assert.deepEqual(joined, [{ Target: "bench" }]);
    assert.deepEqual([own.Init, own.CapabilityDrop], [container.init, container.cap_drop]);
    assert.deepEqual(own.Env, ["REVISION=2"]);
    assert.deepEqual([restart.Condition, restart.Delay], [deploy.restart_policy.condition, 1e9]);
    const { Parallelism, Order, FailureAction } = spec.UpdateConfig;
    const { parallelism, order, failure_action } = deploy.update_config;
    assert.deepEqual([Parallelism, Order, FailureAction], [parallelism, order, failure_action]);
    assert.deepEqual(
      [spec.EndpointSpec.Mode, spec.Mode.Replicated.Replicas],
      [deploy.endpoint_mode, deploy.replicas],
    );
  });
});
