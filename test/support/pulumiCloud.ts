import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";

/**
 * A mock of Pulumi Cloud in which every stack is empty. A user's access token is simply the user's
 * name.
 */
export interface PulumiCloud {
  readonly url: string;
  /** The stacks that exist in the mock, each as `OWNER/PROJECT/STACK`. */
  readonly stacks: Set<string>;
  /** The names of the users whose access tokens the mock accepts. */
  readonly users: Set<string>;
  /** The stacks on which an update is in progress. */
  readonly updating: Set<string>;
  close(): void;
}

type Answer = readonly [status: number, body: object];

const failure = (code: number): Answer => [code, { code, message: `status ${code}` }];

/**
 * Starts the Pulumi Cloud mock on 127.0.0.1. Every user belongs to `organization`, and cannot see
 * the personal stacks of other users.
 */
export async function servePulumiCloud(organization: string): Promise<PulumiCloud> {
  const stacks = new Set<string>();
  const users = new Set<string>();
  const updating = new Set<string>();

  async function answer(request: IncomingMessage): Promise<Answer> {
    const user = request.headers.authorization?.replace("token ", "") ?? "";
    if (!users.has(user)) return failure(401);
    const { pathname } = new URL(request.url ?? "", "http://127.0.0.1");
    const visible = [...stacks].filter((stack) =>
      [user, organization].includes(stack.split("/")[0] ?? ""),
    );
    if (pathname === "/api/user")
      return [200, { githubLogin: user, organizations: [{ githubLogin: organization }] }];
    if (pathname === "/api/user/stacks") return [200, { stacks: visible.map(summaryOf) }];

    const [owner, project, name, part] = pathname.replace("/api/stacks/", "").split("/");
    if (request.method === "POST" && name === undefined) {
      const { stackName } = (await json(request)) as { stackName: string };
      stacks.add(`${owner}/${project}/${stackName}`);
      return [200, {}];
    }
    const stack = `${owner}/${project}/${name}`;
    if (!visible.includes(stack)) return failure(404);
    if (part === "export") return [200, { version: 3, deployment: {} }];
    if (part === "updates") {
      const result = updating.has(stack) ? "in-progress" : "succeeded";
      return [
        200,
        { updates: [{ kind: "update", result, startTime: Math.round(Date.now() / 1000) }] },
      ];
    }
    return part === undefined ? [200, summaryOf(stack)] : failure(404);
  }

  const server = createServer(async (request, response) => {
    const [status, body] = await answer(request);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}`, stacks, users, updating, close: () => server.close() };
}

function summaryOf(stack: string): object {
  const [orgName, projectName, stackName] = stack.split("/");
  return { orgName, projectName, stackName };
}
