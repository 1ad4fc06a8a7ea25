import { makeEnvironment } from "../test/support/environment/environment.ts";
import { labCommand } from "../test/support/environment/labCommand.ts";
import { compare, type Run, type Subject, type Timing } from "./compare.ts";

/** `lab explain` among all single-host labs, while a rule drops the probe and while nothing does. */
export async function explain(benchmark: Run): Promise<Timing[]> {
  const lab = await makeEnvironment(
    { labs: ["namespaces", "bridge", "links", "ports", "isolation", "counter"] },
    "bench",
  );
  const command =
    (expected: number, ...args: Parameters<typeof labCommand>) =>
    async () => {
      const { code, stdout, stderr } = await labCommand(...args);
      if (code !== expected) throw new Error(stdout + stderr);
    };
  const questions = (code: number): Subject["tasks"] => ({
    object: command(code, lab, "explain", "web-unpublished"),
    pair: command(code, lab, "explain", "host", "web-unpublished"),
    check: command(code, lab, "explain", "6.1-ping"),
    "no environment": command(code, { ...lab, name: "host" }, "explain", `dockernet-${lab.name}-web-unpublished`),
  });
  const drill = { before: command(0, lab, "drill", "--start", "invisible"), after: command(0, lab, "drill", "--stop") };
  try {
    await lab.stack.up();
    return await compare(
      benchmark,
      [1],
      () => ({ name: "dropped", tasks: questions(1), ...drill }),
      () => ({ name: "healthy", tasks: questions(0) }),
    );
  } finally {
    await lab.remove();
  }
}
