import { NEWEST, RELEASES } from "../../support/released/releases.ts";
import { describeUpgrade } from "../../support/released/upgrade.ts";

for (const release of RELEASES.filter(({ commit }) => commit !== NEWEST.commit))
  describeUpgrade(release);
