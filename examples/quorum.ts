import { EtcdCluster } from "../components/index.ts";
import { twoHosts } from "./shared/hosts.ts";

const members = twoHosts("10.98.8.0/24").map(({ name, address, host }) => ({
  memberName: name,
  address,
  host,
}));
export const { clientUrls } = new EtcdCluster("etcd", { members, tls: false });
