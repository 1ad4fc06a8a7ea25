import { ComposeProject } from "../components/index.ts";

const shop = new ComposeProject("shop", {
  files: ["shop/compose.yaml"],
  projectName: "example-shop",
});
export const ports = shop.services.apply(({ proxy }) => proxy?.hostPorts);
