import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components/etcd/EtcdCluster.ts";
import type { EtcdHost } from "../byHand.ts";

const config = new pulumi.Config();
const privateKey = pulumi.secret(readFileSync(config.require("keyFile"), "utf8"));
const hosts = config.requireObject<EtcdHost[]>("hosts").slice(0, config.requireNumber("members"));

// Run etcd without TLS, like the labs on practice nodes and like the benchmark's shell baseline.
new EtcdCluster("etcd", {
  tls: false,
  enableV2: config.getBoolean("enableV2") ?? true,
  members: hosts.map(({ name: memberName, address, hostKey }) => ({
    memberName,
    address,
    host: {
      kind: "ssh",
      name: memberName,
      connection: { host: address, user: "root", hostKey, privateKey },
    },
  })),
});
