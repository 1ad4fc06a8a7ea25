import { LocalWorkspace, type Stack } from "@pulumi/pulumi/automation/index.js";
import * as settings from "@pulumi/pulumi/runtime/settings.js";
import { type TestStack, testStack } from "./stack.ts";

// Each program that runs inside this process leaves its connections to the CLI open, and gRPC
// shares them by address: a later CLI that happened to get the port of an earlier one was
// considered dead ("14 UNAVAILABLE: No connection established. Last error: null"). With separate
// pools the programs share nothing. The options are not in the types, nor in older SDKs.
Object.assign((settings as unknown as { grpcClientOptions?: object }).grpcClientOptions ?? {}, {
  "grpc.use_local_subchannel_pool": 1,
});

/**
 * Creates a stack whose program is a function of a test. Its state is in the backend of `env`, by
 * default in `workDir`.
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

/** The same as a {@link TestStack}. */
export const inlineStack = (...args: Parameters<typeof plainStack>): Promise<TestStack> =>
  plainStack(...args).then(testStack);
