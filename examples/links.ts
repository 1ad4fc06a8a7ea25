import { Container, LinkedContainer } from "../components/index.ts";
import { labImage } from "./shared/images.ts";

const image = labImage("box");
const command = ["listen.sh", "3306"];
const db = new Container("db", { containerName: "example-db", image, network: "bridge", command });
new LinkedContainer("app", {
  containerName: "example-app",
  image,
  target: db.containerId,
  alias: "db",
});
