#!/usr/bin/env node
import { main } from "@pulumi/pulumi/provider/index.js";
import { treatCallsAsOneProgram } from "../internal/pulumi/sdk.ts";
import { constructing, DockernetProvider } from "./provider.ts";

// When one output fails, Pulumi's SDK aborts every component that is being created. This listener
// runs before the SDK's listener, and prefixes the error with the component that caused it.
process.on("unhandledRejection", (error) => {
  const resource = constructing.getStore();
  if (resource && error instanceof Error && !error.message.startsWith(resource)) {
    error.message = `${resource}: ${error.message}`;
  }
});

treatCallsAsOneProgram();
void main(new DockernetProvider(), process.argv.slice(2));
