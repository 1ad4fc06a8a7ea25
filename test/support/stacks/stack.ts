import type {
  DestroyOptions,
  OutputMap,
  RefreshOptions,
  Stack,
  UpdateSummary,
  UpOptions,
} from "@pulumi/pulumi/automation/index.js";

/** The text that a Pulumi command has printed. */
interface Printed {
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A Pulumi stack whose `up`, `destroy` and `refresh` start the CLI only once. The Automation API
 * normally starts the CLI up to three more times, to fetch the outputs and a summary. A test that
 * needs the outputs or the summary must call `outputs` or `info` explicitly.
 */
export type TestStack = Omit<Stack, "up" | "destroy" | "refresh"> & {
  up(options?: UpOptions): Promise<Printed>;
  destroy(options?: DestroyOptions): Promise<Printed>;
  refresh(options?: RefreshOptions): Promise<Printed>;
};

/** Wraps an Automation API stack as a {@link TestStack}. */
export function testStack(stack: Stack): TestStack {
  const silent: Stack = Object.create(stack, {
    outputs: { value: async (): Promise<OutputMap> => ({}) },
    info: { value: async (): Promise<UpdateSummary | undefined> => undefined },
  });
  return Object.create(stack, {
    up: { value: (options?: UpOptions) => silent.up(options) },
    destroy: { value: (options?: DestroyOptions) => silent.destroy(options) },
    refresh: { value: (options?: RefreshOptions) => silent.refresh(options) },
  });
}
