import { Container } from "../components/index.ts";
import { labImage } from "./shared/images.ts";

new Container("web", {
  containerName: "example-web",
  image: labImage("nginx"),
  network: "bridge",
  publish: { port: 8082, containerPort: 80 },
  healthcheck: "curl -fsS -o /dev/null http://127.0.0.1/",
  capabilities: ["CHOWN", "DAC_OVERRIDE", "NET_BIND_SERVICE", "SETGID", "SETUID"],
});
