import { describeFirstCommands } from "../../support/firstCommands.ts";
import { DEBIAN_13, NEWEST, UBUNTU_24_04 } from "../../support/stock.ts";

describeFirstCommands(UBUNTU_24_04);
describeFirstCommands(DEBIAN_13);
describeFirstCommands(NEWEST);
