import { Container } from "../components/index.ts";
import { labImage } from "./shared/images.ts";

const image = labImage("box");
new Container("none", { containerName: "example-none", image, network: "none" });
new Container("host", { containerName: "example-host", image, network: "host" });
