import { isAddress, isInside, networkOf } from "../../../components/lib/cidr.ts";
import type { Container } from "../../hosts/containers.ts";

export interface HttpProxy {
  readonly name: string;
  readonly port: number;
}

/** Most programs prefer the name in lower case. */
const variableOf = ({ details: { env } }: Container, name: string): string | undefined =>
  [name, name.toUpperCase()]
    .map((each) => env.find((entry) => entry.startsWith(`${each}=`))?.slice(name.length + 1))
    .find(Boolean);

/** The proxy that a container's variables name for `http` or `https`, unless they exclude this target. */
export function proxyOf(container: Container, scheme: string, target = ""): HttpProxy | undefined {
  const value = variableOf(container, `${scheme}_proxy`) ?? variableOf(container, "all_proxy");
  const url = value?.includes("://") ? value : `http://${value}`;
  const excluded =
    variableOf(container, "no_proxy")
      ?.toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  if (value === undefined || !URL.canParse(url) || excluded.some((each) => excludes(each, target.toLowerCase())))
    return undefined;
  const { hostname, port, protocol } = new URL(url);
  return {
    name: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port) || ({ "http:": 80, "https:": 443 }[protocol] ?? 1080),
  };
}

function excludes(entry: string, target: string): boolean {
  const [, address = ""] = /^(.*)\/([12]?\d|3[0-2])$/.exec(entry) ?? [];
  if (isAddress(address)) return isInside(networkOf(entry), target);
  return entry === "*" || entry === target || `.${target}`.endsWith(`.${entry.replace(/^\*?\.|:\d+$/g, "")}`);
}
