import { scryptSync } from "node:crypto";
import { firstDuplicate } from "../../internal/util/lists.ts";

/**
 * The kind of a file that a swarm provides to a service's containers: a secret or a config.
 * Managers store a secret encrypted, and nodes keep it only in memory.
 */
export type ServiceFileKind = "secret" | "config";

/** The name, path and permissions of a secret or a config in the containers of a service. */
export interface ServiceFilePlace {
  /**
   * Name of the secret or config: letters, digits and `_.-`. The name must be unique among the
   * service's secrets, or among its configs.
   */
  readonly name: string;
  /**
   * Path of the file inside the containers. For a secret, a relative path is taken to be below
   * `/run/secrets`.
   * @default - `/run/secrets/NAME` for a secret, `/NAME` for a config
   */
  readonly target?: string;
  /**
   * Id of the user that owns the file.
   * @default 0 (root)
   */
  readonly uid?: number;
  /**
   * Id of the group that owns the file.
   * @default 0 (root)
   */
  readonly gid?: number;
  /**
   * The file's permissions, in octal digits. The permissions also apply to root, unless the
   * container has the capability `DAC_OVERRIDE`.
   * @default "0444" (everyone reads it)
   */
  readonly mode?: string;
}

/** A secret or a config whose Pulumi inputs have been resolved to plain values. */
export interface ResolvedServiceFile extends ServiceFilePlace {
  readonly content?: string | undefined;
  /** The name of a secret or config that already exists in the swarm. */
  readonly existing?: string | undefined;
}

/**
 * Docker's size limits for a secret and a config, in bytes (swarmkit's MaxSecretSize and
 * MaxConfigSize).
 */
const LIMIT = { secret: 500 * 1024, config: 1000 * 1024 } as const;
/** Maximum length of the name of a secret or a config. */
const LONGEST = 64;
const HASH_BYTES = 6;
const NAME = /^[A-Za-z0-9]([A-Za-z0-9_.-]{0,62}[A-Za-z0-9])?$/;

/**
 * Returns an error message if a service's secrets or configs are invalid, otherwise undefined. The
 * message never includes a file's content.
 */
export function filesProblem(
  kind: ServiceFileKind,
  files: readonly ResolvedServiceFile[],
): string | undefined {
  const names = files.map(({ name }) => name);
  const duplicate =
    firstDuplicate(names) ?? firstDuplicate(files.map((file) => targetOf(kind, file)));
  const problems = files.map((file) => {
    const problem = fileProblem(kind, file);
    return problem && `${kind} ${file.name}: ${problem}`;
  });
  const firstProblem = problems.find(Boolean);
  return firstProblem ?? (duplicate && `two ${kind}s of a service cannot both be ${duplicate}`);
}

function fileProblem(kind: ServiceFileKind, file: ResolvedServiceFile): string | undefined {
  const { name, content, existing, mode = "0444", uid = 0, gid = 0 } = file;
  const badName = [name, existing].find((each) => each !== undefined && !NAME.test(each));
  if (badName !== undefined)
    return `expected a name of 1 to ${LONGEST} letters, digits and _.-, got ${JSON.stringify(badName)}`;
  if ((content === undefined) === (existing === undefined))
    return "expected either content or existing";
  const size = Buffer.byteLength(content ?? "x");
  if (size < 1 || size >= LIMIT[kind]) return `expected 1 to ${LIMIT[kind] - 1} bytes, got ${size}`;
  if (!/^0?[0-7]{3}$/.test(mode))
    return `expected permissions such as 0440, got ${JSON.stringify(mode)}`;
  const id = [uid, gid].find((each) => !Number.isInteger(each) || each < 0);
  if (id !== undefined) return `expected the id of a user or a group, got ${id}`;
  const target = targetOf(kind, file);
  if (!/^[^\p{Cc}]*[^\p{Cc}/]$/u.test(target) || (kind === "config" && !target.startsWith("/"))) {
    return `expected the path of a file inside the containers, got ${JSON.stringify(target)}`;
  }
  return undefined;
}

const targetOf = (
  kind: ServiceFileKind,
  { name, target = kind === "secret" ? name : `/${name}` }: ResolvedServiceFile,
): string => target;

interface OwningService {
  readonly serviceName: string;
  readonly clusterId: string;
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * Returns the name of a secret or config in the swarm. Secrets and configs are immutable, so the
 * name includes a hash of the content. The hash is deliberately slow (scrypt), because managers
 * show the names, and a fast hash would let someone brute-force a short password.
 */
export function nameInSwarm(
  kind: ServiceFileKind,
  file: ResolvedServiceFile,
  { serviceName, clusterId }: OwningService,
): string {
  if (file.existing !== undefined) return file.existing;
  const salt = JSON.stringify([clusterId, serviceName, kind, file.name]);
  const hash = scryptSync(file.content ?? "", salt, HASH_BYTES).toString("hex");
  const prefix = `${serviceName}.${file.name}`.slice(0, LONGEST - hash.length - 1);
  return `${prefix}.${hash}`;
}

/**
 * Returns a service's reference to a secret or config, in the format of the Docker API's
 * ServiceSpec. The id is not known yet, so the reference has the placeholder `@KIND:NAME@`, which
 * files.sh replaces.
 */
export function fileReference(
  kind: ServiceFileKind,
  file: ResolvedServiceFile,
  name: string,
): object {
  const { uid = 0, gid = 0, mode = "0444" } = file;
  const idKey = kind === "secret" ? "SecretID" : "ConfigID";
  const nameKey = kind === "secret" ? "SecretName" : "ConfigName";
  return {
    File: {
      Name: targetOf(kind, file),
      UID: String(uid),
      GID: String(gid),
      Mode: Number.parseInt(mode, 8),
    },
    [idKey]: `@${kind}:${name}@`,
    [nameKey]: name,
  };
}

/**
 * Formats a secret or config as one line of the variable FILES in files.sh: the kind, the name, and
 * the body of the API request that creates it. The body is `-` for an existing secret or config.
 */
export function fileLine(
  kind: ServiceFileKind,
  { content }: ResolvedServiceFile,
  name: string,
  { serviceName, labels }: OwningService,
): string {
  if (content === undefined) return `${kind} ${name} -`;
  const body = {
    Name: name,
    Labels: { ...labels, "dockernet.service": serviceName },
    Data: Buffer.from(content).toString("base64"),
  };
  return `${kind} ${name} ${JSON.stringify(body)}`;
}
