import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { ComposeProject, Container } from "../../../../components/index.ts";
import { writeProject } from "../../../support/compose/projects.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  settled,
} from "../../../support/stacks/registered.ts";

const PASSWORD = "correct-horse";
const image = "example/web";

/** Returns the inputs that have the password, each followed by `!` if the password is readable. */
function placesIn(seen: readonly Registered[]): string[] {
  const withoutSecrets = (_: string, value: unknown) =>
    pulumi.runtime.isRpcSecret(value) ? undefined : value;
  return seen
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, value]) => JSON.stringify(value).includes(PASSWORD))
    .map(([key, value]) =>
      JSON.stringify([value], withoutSecrets).includes(PASSWORD) ? `${key}!` : key,
    )
    .sort();
}

describe("a value that is secret in one field", function () {
  this.timeout(30_000);

  async function declared(model: object, files = {}): Promise<Registered[]> {
    const seen = await recordResources();
    const dotenv = `VALUE=${PASSWORD}\nDB_PASSWORD=${PASSWORD}\n`;
    const file = writeProject(model, { ".env": dotenv, Dockerfile: "FROM scratch\n", ...files });
    await resolved(new ComposeProject("shop", { files: [file] }).services);
    await settled(seen);
    return seen;
  }

  it("is secret in the other keys of a Compose service, in its build and in its volume", async () => {
    const web = {
      build: { context: ".", args: { A: "$VALUE" } },
      environment: { A: "$VALUE" },
      command: "--requirepass=$VALUE",
      entrypoint: ["run", "$VALUE"],
      healthcheck: { test: "ping -a $VALUE" },
      labels: { auth: "me:$VALUE" },
      logging: { driver: "splunk", options: { "splunk-token": "$VALUE" } },
      volumes: ["share:/share"],
    };
    const volumes = { share: { driver_opts: { type: "cifs", o: "password=$VALUE" } } };
    assert.deepEqual(
      placesIn(await declared({ services: { web }, volumes })),
      "build command driverOpts entrypoints envs healthcheck labels logOpts".split(" "),
    );
  });

  const db = { image, command: "--requirepass $VALUE" };
  const CLIENTS = {
    "a URL in its environment": { environment: { URL: "redis://:$VALUE@db" } },
    "an env file": { env_file: ".env" },
    "a secret file": { secrets: ["key"] },
  };
  for (const [source, client] of Object.entries(CLIENTS)) {
    it(`is secret in a server's command if only another service has the value in ${source}`, async () => {
      const model = {
        services: { db, web: { image, ...client } },
        secrets: { key: { file: "key" } },
      };
      const places = placesIn(await declared(model, { key: `${PASSWORD}\n` }));
      assert.deepEqual(
        places.filter((place) => place.startsWith("command")),
        ["command"],
      );
    });
  }

  it("is secret in a command if only the name of its variable says so", async () => {
    const services = { db: { image, command: "--requirepass $DB_PASSWORD" } };
    assert.deepEqual(placesIn(await declared({ services })), ["command"]);
  });

  it("leaves a command readable that has only a switch, a port or a service's name of the environment", async () => {
    const environment = { DEBUG: "true", PORT: "8080", HOST: "backend", A: "$VALUE" };
    const command = ["serve", "true", "8080", "backend"];
    const seen = await declared({
      services: { backend: { image, command }, web: { image, environment } },
    });
    const inputs = inputsOf(seen, "docker:index/container:Container", "shop-backend-1");
    assert.deepEqual(inputs.command, command);
  });

  it("is secret in the other arguments of a Container", async () => {
    const seen = await recordResources();
    const container = new Container("db", {
      containerName: "db",
      image,
      network: "bridge",
      environment: { A: pulumi.secret(PASSWORD), B: PASSWORD },
      command: [`--password=${PASSWORD}`],
      healthcheck: `ping ${PASSWORD}`,
      labels: { auth: PASSWORD },
    });
    await resolved(container.containerId);
    assert.deepEqual(placesIn(seen), ["command", "envs", "healthcheck", "labels"]);
  });
});
