import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../toolchain/environment.ts";
import { main } from "../toolchain/main.ts";
import { buildPackage, PACKAGE } from "../toolchain/package/build.ts";
import { publicApi } from "./api.ts";
import { schemaText } from "./providerSchema.ts";
import { GENERATED_HEADER, referencePages } from "./referencePages.ts";

/**
 * Implements `npm run reference`: generates the files in docs/reference/ and the Pulumi provider's
 * schema from the npm package's source code.
 */
await main(async () => {
  await buildPackage(PACKAGE);
  const folder = join(PROJECT, "docs", "reference");
  for (const file of readdirSync(folder).map((name) => join(folder, name))) {
    if (readFileSync(file, "utf8").startsWith(GENERATED_HEADER)) rmSync(file);
  }
  const api = publicApi(PACKAGE);
  for (const [file, text] of Object.entries(referencePages(api)))
    writeFileSync(join(folder, file), text);
  const manifest = JSON.parse(readFileSync(join(PACKAGE, "package.json"), "utf8"));
  writeFileSync(join(PROJECT, "components", "provider", "schema.json"), schemaText(api, manifest));
  return 0;
});
