// Types for the output of `compose config --format json`, limited to the supported keys (keys.ts).
// In that output, Compose has expanded all short forms and made all paths absolute.

type Strings = Readonly<Record<string, string>>;
/** A number in the output of `compose config`, which prints some numbers as strings. */
export type Numeric = number | string;

export interface ComposeModel {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly networks?: Readonly<Record<string, Network>>;
  readonly volumes?: Readonly<Record<string, Volume>>;
  readonly secrets?: Readonly<Record<string, FileSource>>;
  readonly configs?: Readonly<Record<string, FileSource>>;
}

export interface Service {
  readonly blkio_config?: Readonly<Record<string, readonly Throttle[]>>;
  readonly build?: Build;
  readonly cap_add?: string[];
  readonly cap_drop?: string[];
  readonly cgroup?: string;
  readonly cgroup_parent?: string;
  readonly command?: string[] | null;
  readonly configs?: readonly FileUse[];
  readonly container_name?: string;
  readonly cpu_period?: number;
  readonly cpu_quota?: number;
  readonly cpu_shares?: number;
  readonly cpus?: Numeric;
  readonly cpuset?: string;
  readonly depends_on?: Readonly<Record<string, Dependency>>;
  readonly deploy?: Deploy;
  readonly device_cgroup_rules?: string[];
  readonly devices?: readonly {
    readonly source: string;
    readonly target?: string;
    readonly permissions?: string;
  }[];
  readonly dns?: string[];
  readonly dns_opt?: string[];
  readonly dns_search?: string[];
  readonly domainname?: string;
  readonly entrypoint?: string[] | null;
  /** Printed only with `--no-interpolate`; otherwise the files are merged into `environment`. */
  readonly env_file?: readonly (string | { readonly path?: string })[];
  /**
   * The service's environment variables. A value is null if the file only passes the variable
   * through from the shell, and the shell does not set it.
   */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly external_links?: readonly string[];
  readonly expose?: readonly string[];
  /** The service's extra /etc/hosts entries, each as `NAME=ADDRESS`. */
  readonly extra_hosts?: readonly string[];
  readonly gpus?: readonly DeviceRequest[];
  readonly group_add?: string[];
  readonly healthcheck?: Healthcheck;
  readonly hostname?: string;
  readonly image?: string;
  readonly init?: boolean;
  readonly ipc?: string;
  /** Compose has merged these files into `labels`. */
  readonly label_file?: readonly string[];
  readonly labels?: Strings;
  readonly links?: readonly string[];
  readonly logging?: { readonly driver?: string; readonly options?: Strings };
  readonly mem_limit?: Numeric;
  readonly mem_reservation?: Numeric;
  readonly memswap_limit?: Numeric;
  readonly network_mode?: string;
  readonly networks?: Readonly<Record<string, Endpoint | null>>;
  readonly pid?: string;
  readonly platform?: string;
  readonly ports?: readonly Port[];
  readonly privileged?: boolean;
  readonly pull_policy?: string;
  readonly read_only?: boolean;
  readonly restart?: string;
  readonly runtime?: string;
  readonly scale?: number;
  readonly secrets?: readonly FileUse[];
  readonly security_opt?: string[];
  readonly shm_size?: Numeric;
  readonly stdin_open?: boolean;
  readonly stop_grace_period?: string;
  readonly stop_signal?: string;
  readonly storage_opt?: Strings;
  readonly sysctls?: Strings;
  /** The service's tmpfs mounts, each as `PATH` or `PATH:OPTIONS`. */
  readonly tmpfs?: readonly string[];
  readonly tty?: boolean;
  readonly ulimits?: Readonly<
    Record<string, number | { readonly soft?: number; readonly hard?: number }>
  >;
  readonly user?: string;
  readonly userns_mode?: string;
  readonly volumes?: readonly ServiceMount[];
  /** Each entry is `SERVICE` or `SERVICE:ro`. `volumes` includes the mounts of these services. */
  readonly volumes_from?: readonly string[];
  readonly working_dir?: string;
}

export interface Build {
  readonly context: string;
  readonly dockerfile?: string;
  readonly target?: string;
  readonly args?: Strings;
  readonly cache_from?: string[];
  readonly dockerfile_inline?: string;
  readonly extra_hosts?: readonly string[];
  readonly labels?: Strings;
  readonly network?: string;
  readonly no_cache?: boolean;
  readonly platforms?: readonly string[];
  readonly pull?: boolean;
  readonly secrets?: readonly FileUse[];
  readonly shm_size?: Numeric;
  readonly tags?: string[];
}

/** A service's settings on one network. */
export interface Endpoint {
  readonly aliases?: string[];
  readonly driver_opts?: Strings;
  readonly gw_priority?: number;
  readonly interface_name?: string;
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
  readonly link_local_ips?: string[];
  readonly priority?: number;
}

/** Compose prints the keys of this map in upper case. */
interface Throttle {
  readonly Path: string;
  readonly Rate: Numeric;
}

export interface DeviceRequest {
  readonly capabilities?: string[];
  /** -1 for all devices. */
  readonly count?: number;
  readonly device_ids?: string[];
  readonly driver?: string;
  readonly options?: Strings;
}

export interface Dependency {
  readonly condition: "service_started" | "service_healthy" | "service_completed_successfully";
  readonly restart?: boolean;
  readonly required?: boolean;
}

interface Deploy {
  readonly replicas?: number;
  readonly resources?: {
    readonly limits?: { readonly cpus?: Numeric; readonly memory?: Numeric };
    readonly reservations?: {
      readonly memory?: Numeric;
      readonly devices?: readonly DeviceRequest[];
    };
  };
  readonly update_config?: {
    readonly parallelism?: number;
    readonly delay?: string;
    readonly monitor?: string;
    readonly order?: string;
  };
  readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
}

interface Healthcheck {
  readonly test?: string[];
  readonly interval?: string;
  readonly timeout?: string;
  readonly retries?: number;
  readonly start_period?: string;
  readonly start_interval?: string;
  readonly disable?: boolean;
}

export interface Port {
  readonly target: number;
  /** The host port, or a range of host ports from which the engine chooses one. */
  readonly published?: Numeric;
  readonly host_ip?: string;
  readonly protocol?: string;
}

export interface ServiceMount {
  readonly type: string;
  /** The mount's source: the Compose key of a volume, or the path of a bind mount. */
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly bind?: {
    readonly create_host_path?: boolean;
    readonly propagation?: string;
    /** `z` or `Z`. Compose prints this key for a named volume too. */
    readonly selinux?: string;
  };
  readonly volume?: {
    readonly labels?: Strings;
    readonly nocopy?: boolean;
    readonly subpath?: string;
  };
  readonly tmpfs?: { readonly size?: Numeric; readonly mode?: number };
}

/** A service's reference to a Compose secret or config. */
export interface FileUse {
  readonly source: string;
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** A number, or octal digits. */
  readonly mode?: Numeric;
}

/** The top-level definition of a secret or a config in a Compose file. */
export interface FileSource {
  readonly external?: boolean;
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
}

export interface Network {
  readonly name: string;
  readonly driver?: string;
  readonly driver_opts?: Strings;
  readonly enable_ipv4?: boolean;
  readonly enable_ipv6?: boolean;
  readonly external?: boolean;
  readonly internal?: boolean;
  readonly ipam?: {
    readonly driver?: string;
    readonly options?: Strings;
    readonly config?: readonly Pool[];
  };
  readonly labels?: Strings;
}

export interface Pool {
  readonly subnet?: string;
  readonly gateway?: string;
  readonly aux_addresses?: Strings;
  readonly ip_range?: string;
}

export interface Volume {
  readonly name: string;
  readonly driver?: string;
  readonly driver_opts?: Strings;
  readonly external?: boolean;
  readonly labels?: Strings;
}
