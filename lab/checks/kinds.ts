import { readdirSync } from "node:fs";
import * as z from "zod";
import type { CheckOf, Fields, Proof } from "./kind.ts";
import { namedIn, type Participant } from "./participants.ts";

/** A fact about a running environment that `lab verify` can prove from outside, or find broken. */
export type Check = { [K in keyof Fields]: CheckOf<K> }[keyof Fields];
type Kind = Proof<Check> & { readonly schema: z.ZodObject };

// Editors and archives leave other files in the folder: .#ping.ts, ._ping.ts, ping.ts~.
const names = readdirSync(new URL("kinds", import.meta.url)).flatMap((file) => /^(\w+)\.ts$/.exec(file)?.[1] ?? []);

/** Every kind, by the name of its file. */
export const KINDS: Readonly<Record<Check["kind"], Kind>> = Object.fromEntries(
  await Promise.all(names.map(async (name) => [name, (await import(`./kinds/${name}.ts`)).default])),
);

const schemas = Object.values(KINDS).map(({ schema }) => schema) as [z.ZodObject, ...z.ZodObject[]];
export const Check = z.discriminatedUnion("kind", schemas) as z.ZodType as z.ZodType<Check>;

export const kindOf = ({ kind }: Check): Proof<Check> => KINDS[kind];

/** The objects whose faults make a check fail. */
export const participantsOf = (check: Check): readonly Participant[] =>
  kindOf(check).participants?.(check) ?? namedIn(check);
