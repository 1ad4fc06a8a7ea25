import type { ComposeExpectation } from "../../args.ts";
import type { ComposeModel } from "../../model/types.ts";

// The entries of the argument `expect`, and of the setting `app.expect`.

export type ExpectSetting = readonly ComposeExpectation[];

export const portOf = (value: string): number => Number(value.split(":")[1]);

export interface Expectation {
  /** The entry's place in the list, such as `expect[0]`. */
  readonly key: string;
  readonly from: string;
  /**
   * The key that the entry uses: `reaches` if the connection must succeed, or
   * `blocked` if the connection must fail.
   */
  readonly verb: "reaches" | "blocked";
  /** The connection's target: a service name, an IPv4 address or a DNS name. */
  readonly to: string;
  readonly port: number;
}

export const expectationsIn = (setting: ExpectSetting): Expectation[] =>
  setting.flatMap(({ from, reaches, blocked = "" }, index) => {
    if (from === undefined) return [];
    const value = reaches ?? blocked;
    const [to = ""] = value.split(":");
    const verb = reaches === undefined ? "blocked" : "reaches";
    return { key: `expect[${index}]`, from, verb, to, port: portOf(value) };
  });

export interface ExpectedPage {
  readonly key: string;
  readonly service: string;
  readonly port: number;
  readonly path: string;
  readonly status: number;
  readonly text: string;
}

export const expectedPagesIn = (setting: ExpectSetting): ExpectedPage[] =>
  setting.flatMap(({ http, path = "/", status = 200, text = "" }, index) => {
    if (http === undefined) return [];
    const [service = ""] = http.split(":");
    return { key: `expect[${index}]`, service, port: portOf(http), path, status, text };
  });

export const isService = ({ services }: ComposeModel, name: string): boolean =>
  Object.hasOwn(services, name);
