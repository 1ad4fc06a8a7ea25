import { swarmNodes, swarmTasks } from "../../../hosts/swarm.ts";
import { checkKind } from "../kind.ts";
import { container, host } from "../participants.ts";

export default checkKind("swarmService", {
  how:
    "a swarm manager is asked for the tasks of the service: " +
    "one task must run on each expected host, and none elsewhere",
  mayBe:
    "a service that was scaled or removed by hand, a task that fails its health check, " +
    "or a node that takes no tasks",
  participants: ({ service, expect }) => expect.flatMap((on) => [container(service, on), host(on)]),
  async probe({ on, service, expect }, sessions) {
    const session = sessions(on);
    const tasks = await swarmTasks(session, service);
    if (!tasks) return { passed: false, actual: `there is no service ${service}` };
    const names = new Map((await swarmNodes(session)).map(({ id, name }) => [id, name]));
    const running = tasks
      .filter(({ state }) => state === "running")
      .map(({ nodeId }) => names.get(nodeId) ?? "no host");
    const others = tasks
      .filter(({ state }) => state !== "running")
      .map((task) => ({ ...task, on: names.get(task.nodeId) }));
    const waiting = others.map(
      ({ on, state, problem }) => `${state} on ${on ?? "no node"} (${problem})`,
    );
    const passed =
      waiting.length === 0 && JSON.stringify(running.sort()) === JSON.stringify([...expect].sort());
    const where = running.length > 0 ? `, on ${running.join(", ")}` : "";
    const summary = `${running.length} of ${expect.length} run${where}`;
    return { passed, actual: [summary, ...waiting].join("; ") };
  },
});
