import { LocalWorkspace, type Stack } from "@pulumi/pulumi/automation/index.js";
import * as settings from "@pulumi/pulumi/runtime/settings.js";
import { withoutStackTraces } from "../stackTraces.ts";
import { type TestStack, testStack } from "./stack.ts";

// Give each inline Pulumi program a separate gRPC connection pool. An inline program leaves its
// connections to the CLI open, and gRPC shares connections by address. A later CLI that gets the
// same port would therefore look dead ("14 UNAVAILABLE: No connection established. Last error:
// null"). `grpcClientOptions` is missing from the SDK's types, and older SDKs do not have it at
// all.
Object.assign((settings as unknown as { grpcClientOptions?: object }).grpcClientOptions ?? {}, {
  "grpc.use_local_subchannel_pool": 1,
});

/**
 * Creates a Pulumi stack for an inline program, which is a function that the test provides. The
 * state is stored in the backend that `env` names, by default in `workDir`.
 */
export function plainStack(
  projectName: string,
  stackName: string,
  workDir: string,
  env: Record<string, string> = {
    PULUMI_BACKEND_URL: `file://${workDir}`,
    PULUMI_CONFIG_PASSPHRASE: "test",
  },
): Promise<Stack> {
  const program = async () => undefined;
  return LocalWorkspace.createStack({ stackName, projectName, program }, { workDir, envVars: env });
}

/** Creates a stack like {@link plainStack}, and wraps the stack as a faster {@link TestStack}. */
export async function inlineStack(...args: Parameters<typeof plainStack>): Promise<TestStack> {
  const stack = testStack(await plainStack(...args));
  const untraced = <Options, Result>(operation: (options?: Options) => Promise<Result>) => ({
    value: (options?: Options) => withoutStackTraces(() => operation.call(stack, options)),
  });
  return Object.create(stack, {
    preview: untraced(stack.preview),
    refresh: untraced(stack.refresh),
    up: untraced(stack.up),
  });
}
