import * as z from "zod";
import { Source } from "../fields.ts";
import { interfacesAt } from "../from.ts";
import { checkKind } from "../kind.ts";

const fields = {
  at: Source,
  interface: z.string(),
  /** `absent`: there is no such interface. `up`: so is its other end; the address, with prefix length, is its only IPv4 one. */
  expect: z.union([
    z.strictObject({ state: z.literal("absent") }),
    z.strictObject({ state: z.literal("up"), address: z.string() }),
  ]),
};

export default checkKind("interface", fields, {
  how: "the interfaces are listed (ip-address(8)), and one compared with what the lesson says",
  mayBe: "an interface that was set down, deleted, moved or given another address",
  async probe({ at, interface: name, expect }, sessions) {
    const state = (await interfacesAt(sessions, at)).get(name) ?? "absent";
    const wanted = expect.state === "absent" ? "absent" : `up ${expect.address}`;
    return { passed: state === wanted, actual: `${name} ${state}` };
  },
});
