/**
 * Lets a command go on after the reader of its output has ended, as `head` does. A command that
 * changes hosts or a state must not stop between two steps.
 */
export function outliveReader(): void {
  for (const stream of [process.stdout, process.stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code !== "EPIPE") throw error;
    });
}
