import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import http2 from "node:http2";
import type { AddressInfo, Server } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { quote } from "../../../components/internal/util/quote.ts";
import { providerPrograms } from "../../../toolchain/plugins.ts";
import { scratchFolder } from "../workshop.ts";

/** A call in which Pulumi asks a provider to change a resource. */
export interface Change {
  readonly method: string;
  readonly urn: string;
  /** The variable STEP, if the resource is a script. */
  readonly stepId: string | undefined;
}

/**
 * Is called before the provider gets a change. If the promise gives a function, Pulumi never gets
 * the provider's answer, and that function is called instead.
 */
export type OnChange = (change: Change) => Promise<(() => void) | undefined>;

const ignore = () => undefined;
const OPTIONS = { maxSessionMemory: 100 };

/**
 * Stands between the CLI and its providers, so that a test can aim at one step. `folder` must come
 * first on the CLI's PATH. The providers stay the CLI's own children.
 */
export async function proxyProviders(onChange: OnChange) {
  const closers: (() => void)[] = [];
  const listen = async (server: Server): Promise<number> => {
    closers.push(() => server.close());
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  };
  const proxyOf = (providerPort: string): Server => {
    const provider = http2.connect(`http://127.0.0.1:${providerPort}`, OPTIONS).on("error", ignore);
    closers.push(() => provider.destroy());
    return http2
      .createServer(OPTIONS)
      .on("session", (session) => closers.push(() => session.destroy()))
      .on("stream", (stream: http2.ServerHttp2Stream, headers) => {
        stream.on("error", ignore);
        forward(stream, headers, provider, onChange).catch(() => stream.destroy());
      });
  };
  const port = await listen(
    createServer(async ({ url = "" }, response) => {
      response.end(`${await listen(proxyOf(url.slice(1)))}\n`);
    }),
  );

  // A provider's first line is its port.
  const exchangePort = `read -r port; curl -s --noproxy '*' "http://127.0.0.1:${port}/$port"; exec cat`;
  const folder = scratchFolder();
  for (const [name, program] of Object.entries(providerPrograms())) {
    const wrapper = `#!/bin/bash\nexec ${quote(program)} "$@" > >(${exchangePort})\n`;
    writeFileSync(join(folder, name), wrapper, { mode: 0o755 });
  }
  return {
    folder,
    close(): void {
      for (const close of closers) close();
    },
  };
}

async function forward(
  stream: http2.ServerHttp2Stream,
  headers: http2.IncomingHttpHeaders,
  provider: http2.ClientHttp2Session,
  onChange: OnChange,
): Promise<void> {
  const body = await buffer(stream.iterator({ destroyOnReturn: false }));
  const change = changeIn(String(headers[":path"]), body);
  const instead = change && (await onChange(change));

  const request = provider.request(headers).on("error", ignore);
  stream.on("close", () => request.close(http2.constants.NGHTTP2_CANCEL));
  let trailers = {};
  request.on("trailers", (given) => {
    trailers = given;
  });
  request.end(body);
  const [answerHeaders] = await once(request, "response");
  const answer = await buffer(request);
  if (instead) return instead();

  // gRPC puts the status of an answer without a body into the headers.
  if ("grpc-status" in answerHeaders) return stream.respond(answerHeaders, { endStream: true });
  stream.respond(answerHeaders, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers(trailers));
  stream.end(answer);
}

/** Protocol Buffers keep strings as they are, and the URN is the first of its kind in a request. */
function changeIn(path: string, body: Buffer): Change | undefined {
  const [, method] = /\/(Create|Update|Delete)$/.exec(path) ?? [];
  const text = body.toString("latin1");
  const [urn] = /urn:pulumi:[ -~]+/.exec(text) ?? [];
  if (!method || !urn) return undefined;
  return { method, urn, stepId: /\bSTEP='(\w+)'/.exec(text)?.[1] };
}
