import { getVersion } from "@pulumi/docker/utilities.js";
import { isOlder } from "../../internal/util/versions.ts";
import { healthcheckOf } from "../declare/providerInputs.ts";
import { composeSubnetsOf } from "../model/subnets.ts";
import type { Service } from "../model/types.ts";
import type { PlannedSite } from "../plan/types.ts";
import type { RuleInput } from "./types.ts";

// An engine or a provider that is too old for a key ignores the key, or fails after the old
// container is gone.

interface EngineNeed {
  readonly key: string;
  readonly version: string;
  readonly alternative?: string;
}

function serviceNeeds(service: Service): EngineNeed[] {
  const needs: EngineNeed[] = [];
  const need = (value: unknown, key: string, version: string): void => {
    if (value) needs.push({ key, version });
  };
  need(healthcheckOf(service)?.startInterval, "healthcheck.start_interval", "25");
  for (const [key, endpoint] of Object.entries(service.networks ?? {})) {
    need(endpoint?.gw_priority, `networks.${key}.gw_priority`, "28");
    need(endpoint?.interface_name, `networks.${key}.interface_name`, "28.1");
  }
  // The provider refuses every option of a volume on an engine that lacks `subpath`.
  for (const option of ["nocopy", "subpath"] as const)
    need(
      service.volumes?.some(({ volume }) => volume?.[option]),
      `volumes.volume.${option}`,
      "26",
    );
  return needs;
}

export function engineNeedsOf({ services, networks }: PlannedSite): EngineNeed[] {
  const ofServices = services.flatMap(({ name, declared }) =>
    serviceNeeds(declared).map(({ key, version }) => ({ key: `services.${name}.${key}`, version })),
  );
  const ofNetworks = networks
    .filter(({ declared }) => declared.enable_ipv6 && !composeSubnetsOf(declared).ipv6)
    .map(({ key }) => ({
      key: `networks.${key}.enable_ipv6`,
      version: "27",
      alternative: "add an IPv6 subnet to ipam.config",
    }));
  return [...ofServices, ...ofNetworks];
}

export function engineVersionProblems({ site, facts }: RuleInput): string[] {
  const found = facts?.version;
  if (found === undefined) return [];
  return engineNeedsOf(site)
    .filter(({ version }) => isOlder(found, version))
    .map(
      ({ key, version, alternative = "remove the key" }) =>
        `${key}: needs Docker ${version} or newer, and the engine is ${found}. ` +
        `Upgrade the engine, or ${alternative}`,
    );
}

export function providerVersionProblems({ plan, site }: RuleInput): string[] {
  if (!isOlder(getVersion(), "5.2")) return [];
  return site.services.flatMap(({ name, declared }) => {
    const written = plan.project.files.get(name)?.written ?? [];
    const uses = {
      device_cgroup_rules: declared.device_cgroup_rules,
      "uid or gid": written.some(({ access }) => access?.owner || access?.group),
    };
    return Object.entries(uses)
      .filter(([, isUsed]) => isUsed)
      .map(
        ([key]) =>
          `services.${name}: ${key} needs @pulumi/docker 5.2 or newer. Upgrade the package`,
      );
  });
}
