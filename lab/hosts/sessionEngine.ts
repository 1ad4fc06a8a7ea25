import {
  EngineReader,
  errorTail,
  type InspectedContainer,
} from "../../components/internal/index.ts";
import { ProbeError } from "./probeError.ts";
import type { HostSession } from "./session.ts";

/** The engine of a session's host, for code that the `lab` command shares with the components. */
export class SessionEngine extends EngineReader {
  readonly sshAddress: string | undefined;
  private readonly session: HostSession;

  constructor(session: HostSession) {
    super();
    this.session = session;
    this.sshAddress = session.sshAddress;
  }

  async inspect(container: string): Promise<InspectedContainer | undefined> {
    const [found] = await this.existingContainers([container]);
    return found;
  }

  protected read(words: readonly string[]): Promise<string> {
    return this.session.run(words).catch((error) => {
      // The output tells a missing object from an engine that does not answer.
      const { stdout, stderr } = error;
      const failure = new ProbeError(`the engine does not answer: ${errorTail(error, 1)}`);
      throw Object.assign(failure, { stdout, stderr });
    });
  }
}
