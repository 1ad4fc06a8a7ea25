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
  readonly build?: Build;
  readonly cap_add?: string[];
  readonly cap_drop?: string[];
  readonly command?: string[] | null;
  readonly configs?: readonly FileUse[];
  readonly container_name?: string;
  readonly cpu_shares?: number;
  readonly cpus?: Numeric;
  readonly cpuset?: string;
  readonly depends_on?: Readonly<Record<string, Dependency>>;
  readonly deploy?: Deploy;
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
  readonly env_file?: readonly { readonly path?: string }[];
  /**
   * The service's environment variables. A value is null if the file only passes the variable
   * through from the shell, and the shell does not set it.
   */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly expose?: readonly string[];
  /** The service's extra /etc/hosts entries, each as `NAME=ADDRESS`. */
  readonly extra_hosts?: readonly string[];
  readonly group_add?: string[];
  readonly healthcheck?: Healthcheck;
  readonly hostname?: string;
  readonly image?: string;
  readonly init?: boolean;
  readonly ipc?: string;
  readonly labels?: Strings;
  readonly links?: readonly string[];
  readonly logging?: { readonly driver?: string; readonly options?: Strings };
  readonly mem_limit?: Numeric;
  readonly mem_reservation?: Numeric;
  readonly network_mode?: string;
  readonly networks?: Readonly<
    Record<string, { readonly aliases?: string[]; readonly ipv4_address?: string } | null>
  >;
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
  readonly sysctls?: Strings;
  /** The service's tmpfs mounts, each as `PATH` or `PATH:OPTIONS`. */
  readonly tmpfs?: readonly string[];
  readonly tty?: boolean;
  readonly ulimits?: Readonly<
    Record<string, number | { readonly soft?: number; readonly hard?: number }>
  >;
  readonly user?: string;
  readonly volumes?: readonly ServiceMount[];
  readonly working_dir?: string;
}

export interface Build {
  readonly context: string;
  readonly dockerfile?: string;
  readonly target?: string;
  readonly args?: Strings;
}

export interface Dependency {
  readonly condition: "service_started" | "service_healthy" | "service_completed_successfully";
  readonly restart?: boolean;
  readonly required?: boolean;
}

interface Deploy {
  readonly mode?: string;
  readonly replicas?: number;
  readonly resources?: {
    readonly limits?: { readonly cpus?: Numeric; readonly memory?: Numeric };
    readonly reservations?: { readonly memory?: Numeric };
  };
  readonly restart_policy?: { readonly condition?: string; readonly max_attempts?: number };
}

interface Healthcheck {
  readonly test?: string[];
  readonly interval?: string;
  readonly timeout?: string;
  readonly retries?: number;
  readonly start_period?: string;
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
  readonly bind?: { readonly create_host_path?: boolean };
  readonly tmpfs?: { readonly size?: Numeric; readonly mode?: number };
}

/** A service's reference to a Compose secret or config. */
export interface FileUse {
  readonly source: string;
  readonly target?: string;
}

/** The top-level definition of a secret or a config in a Compose file. */
export interface FileSource {
  readonly file?: string;
  readonly environment?: string;
  readonly content?: string;
}

export interface Network {
  readonly name: string;
  readonly driver?: string;
  readonly driver_opts?: Strings;
  readonly enable_ipv6?: boolean;
  readonly external?: boolean;
  readonly internal?: boolean;
  readonly ipam?: { readonly driver?: string; readonly config?: readonly Pool[] };
  readonly labels?: Strings;
}

export interface Pool {
  readonly subnet?: string;
  readonly gateway?: string;
  readonly ip_range?: string;
}

export interface Volume {
  readonly name: string;
  readonly driver?: string;
  readonly driver_opts?: Strings;
  readonly external?: boolean;
  readonly labels?: Strings;
}
