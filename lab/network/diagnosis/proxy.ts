import * as z from "zod";
import { isAddress, isInside, networkOf } from "../../../components/internal/index.ts";
import type { Container } from "../../hosts/containers.ts";
import { readJson } from "../../hosts/readJson.ts";
import type { HostSession } from "../../hosts/session.ts";

export interface HttpProxy {
  readonly name: string;
  readonly port: number;
  /** The scheme of the proxy's URL, including the colon: `http:`. */
  readonly protocol: string;
  readonly hasLogin: boolean;
}

const EngineProxies = z.object({
  HttpProxy: z.string().default(""),
  HttpsProxy: z.string().default(""),
  NoProxy: z.string().default(""),
});

/**
 * Returns the proxy settings that an engine uses for its own downloads, as `NAME=value` environment
 * variables. The engine does not pass these settings to containers.
 */
export async function proxyVariablesOfEngine(session: HostSession): Promise<string[]> {
  const printed = await session.readOrUndefined(["docker", "info", "--format", "{{json .}}"]);
  const { HttpProxy, HttpsProxy, NoProxy } = readJson(EngineProxies, printed ?? "", "docker info");
  return [`http_proxy=${HttpProxy}`, `https_proxy=${HttpsProxy}`, `no_proxy=${NoProxy}`];
}

/**
 * Returns the value of a proxy variable. The lower-case name wins over the upper-case name, as in
 * most programs.
 */
const variableOf = (variables: readonly string[], name: string): string | undefined =>
  [name, name.toUpperCase()]
    .map((each) => variables.find((entry) => entry.startsWith(`${each}=`))?.slice(name.length + 1))
    .find(Boolean);

export const proxyOf = (
  { details }: Container,
  scheme: string,
  target?: string,
): HttpProxy | undefined => proxyIn(details.env, scheme, target);

/**
 * Returns the proxy that the environment variables set for `http` or `https`, unless no_proxy
 * excludes `target`.
 */
export function proxyIn(
  variables: readonly string[],
  scheme: string,
  target = "",
): HttpProxy | undefined {
  const value = variableOf(variables, `${scheme}_proxy`) ?? variableOf(variables, "all_proxy");
  const url = value?.includes("://") ? value : `http://${value}`;
  const excluded =
    variableOf(variables, "no_proxy")
      ?.toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  if (
    value === undefined ||
    !URL.canParse(url) ||
    excluded.some((each) => excludes(each, target.toLowerCase()))
  )
    return undefined;
  const { hostname, port, protocol, username } = new URL(url);
  return {
    name: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port) || ({ "http:": 80, "https:": 443 }[protocol] ?? 1080),
    protocol,
    hasLogin: username !== "",
  };
}

function excludes(entry: string, target: string): boolean {
  const [, address = ""] = /^(.*)\/([12]?\d|3[0-2])$/.exec(entry) ?? [];
  if (isAddress(address)) return isInside(networkOf(entry), target);
  return (
    entry === "*" ||
    entry === target ||
    `.${target}`.endsWith(`.${entry.replace(/^\*?\.|:\d+$/g, "")}`)
  );
}
