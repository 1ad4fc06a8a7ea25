import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ContainerArgs } from "../../../components/container/Container.ts";
import { scratchFolder, uniqueName } from "../workshop.ts";
import { IMAGES } from "./rig.ts";

const envFile = join(scratchFolder(), "model.env");
writeFileSync(envFile, "FROM_FILE=1\n");
const port = (containerPort: number) => ({ port: 0, containerPort });

/**
 * The name of a network and of a volume that the model test's container shares with the reference
 * container, which is deployed from scratch for comparison.
 */
export const SHARED = uniqueName("shared");

/**
 * Arguments that the model test does not choose at random. Either the tested container and the
 * reference container cannot have the same value, or the argument discards the data or ends the
 * process. A test with a fixed sequence covers these arguments.
 */
type Fixed =
  | "host"
  | "containerName"
  | "network"
  | "address"
  | "removeVolumes"
  | "job"
  | "imageHealthcheck";
/**
 * Arguments that the model test skips, because they depend on another argument or because some
 * engines and providers cannot apply them. The tests of `ComposeProject` cover these arguments.
 */
type OfCompose =
  | "life"
  | "advice"
  | "mountedSecrets"
  | "projectSecrets"
  | "creationLabels"
  | "keptVolumeNotice"
  | "providerInputs"
  | "project"
  | "release"
  | "restartRetries"
  | "privileged"
  | "runtime"
  | "memoryReservation";
type Values = {
  readonly [Key in Exclude<keyof ContainerArgs, Fixed | OfCompose>]: readonly ContainerArgs[Key][];
};

/**
 * The values from which the model test picks each container argument. `internal` is an argument of
 * the network instead, so changing `internal` replaces the network.
 */
export const VALUES: Values & { readonly internal: readonly boolean[] } = {
  aliases: [["a"], ["a", "b"]],
  capabilities: [["NET_RAW"], ["NET_RAW", "SETUID"]],
  command: [
    ["sleep", "9998"],
    ["sleep", "9997"],
  ],
  cpus: [1, 0.55],
  cpuSet: ["0"],
  cpuShares: [256, 512],
  devices: [
    [{ source: "/dev/null", target: "/dev/nothing" }],
    [{ source: "/dev/zero", permissions: "r" }],
  ],
  dnsOptions: [["ndots:2"]],
  dnsSearch: [["a.test"], ["b.test"]],
  domainname: ["example.test"],
  files: [[{ target: "/etc/motd", content: "1" }], [{ target: "/etc/motd", content: "2" }]],
  groupAdd: [["100"], ["100", "101"]],
  ipcMode: ["shareable", "none"],
  pidMode: ["host"],
  shmSize: [32, 128],
  stdinOpen: [true],
  tmpfs: [{ "/scratch": "size=1m" }, { "/scratch": "size=2m" }],
  tty: [true],
  dns: [["127.0.0.2"], []],
  dropCapabilities: [[], ["MKNOD"]],
  entrypoint: [["sh", "-c", "exec sleep 9999", ""], []],
  envFiles: [[envFile]],
  environment: [{ A: "1" }, { A: "1", B: "" }, {}],
  extraHosts: [{ a: "fd00::1" }, { a: "fd00::2", b: "127.0.0.2" }],
  healthcheck: [
    "true",
    { tests: ["CMD", "true"], interval: "1s" },
    { tests: ["CMD", "true"], interval: "1s", retries: 5 },
  ],
  healthTimeoutSec: [70],
  hostname: ["one", "two"],
  image: IMAGES,
  init: [false, true],
  internal: [true],
  labels: [{ a: "1" }, { a: "1", b: "2" }],
  logging: [
    { driver: "local" },
    { driver: "json-file", options: { "max-size": "1m" } },
    { driver: "json-file" },
  ],
  memory: [64, 128],
  mounts: [
    [{ target: "/cache" }],
    [{ type: "tmpfs", target: "/cache" }],
    [{ type: "bind", source: envFile, target: "/cache" }],
  ],
  networks: [[{ name: SHARED }], [{ name: SHARED, aliases: ["c"] }]],
  ports: [[port(81)], [port(81), port(82)]],
  probeTimeoutSec: [9],
  publish: [port(80), { ...port(80), protocol: "udp" }],
  readOnly: [true],
  restart: ["no", "always"],
  restartOnReconnect: [true],
  secrets: [[{ name: "token", content: "1" }], [{ name: "token", content: "2" }]],
  securityOpts: [[], ["no-new-privileges", "seccomp=unconfined"]],
  stayUpSec: [1],
  stopGraceSec: [1, 2],
  stopSignal: ["SIGHUP", "SIGKILL"],
  sysctls: [{ "net.ipv4.ip_forward": "0" }, { "net.ipv4.ip_forward": "1" }],
  ulimits: [[{ name: "nofile", soft: 99, hard: 99 }], [{ name: "core", soft: 0, hard: 0 }]],
  user: ["1000", "0"],
  volume: [
    { name: SHARED, path: "/named" },
    { name: SHARED, path: "/moved" },
  ],
  workingDir: ["/tmp", "/srv/"],
};
