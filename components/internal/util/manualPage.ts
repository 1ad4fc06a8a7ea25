import { fileURLToPath } from "node:url";

/**
 * Returns the absolute path of a page of the manual, for a message. The manual is part of the
 * package, so the path exists wherever the package is installed.
 */
export const manualPage = (page: `docs/${string}`): string =>
  fileURLToPath(new URL("../../../", import.meta.url)) + page;
