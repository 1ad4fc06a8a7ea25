import { readdirSync } from "node:fs";
import { getStack, RunError } from "@pulumi/pulumi";
import { loadProgram } from "../toolchain/loadProgram.js";

export default () =>
  loadProgram(async () => {
    const names = readdirSync(import.meta.dirname).flatMap(
      (file) => /^(.+)\.ts$/.exec(file)?.[1] ?? [],
    );
    if (!names.includes(getStack())) {
      throw new RunError(
        `There is no examples/${getStack()}.ts. Name the stack after one of: ${names.join(", ")}`,
      );
    }
    return { ...(await import(`./${getStack()}.ts`)) };
  });
