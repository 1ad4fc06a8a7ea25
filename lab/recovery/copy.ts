import { mkdirSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import type { Finding } from "../../components/internal/index.ts";
import { exportEncrypted } from "./stack.ts";
import { step } from "./step.ts";

/** In the project's folder, a copy could get into a commit or into a build's context. */
export const ownStateFolder = (): string =>
  join(process.env.XDG_STATE_HOME || join(homedir(), ".local", "state"), "dockernet");

export function copyStep(stack: string): Finding {
  const time = new Date().toISOString().replaceAll(":", "-");
  const file = join(ownStateFolder(), `${stack.replaceAll("/", "-")}-${time}.json`);
  return step({
    id: "state-copy",
    what: "you may need the present state again, for pulumi stack import --file",
    fix: `saves the state, with its secrets encrypted, as ${file}`,
    async repair() {
      const text = await exportEncrypted(stack);
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
      writeFileSync(file, text, { mode: 0o600, flag: "wx", flush: true });
    },
  });
}
