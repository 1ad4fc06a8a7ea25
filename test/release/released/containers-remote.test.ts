import { describeUpgrades } from "../../support/container/upgrades.ts";

describeUpgrades("remote", ["21b81e5", "42bc41b", "c1602aba"]);
