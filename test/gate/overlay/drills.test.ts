import { DRILLS } from "../../../lab/teach/drills/catalogue.ts";
import { byCommands, describeDrills, isInGate } from "../../support/environment/drills.ts";
import { sharedEnvironment } from "../../support/environment/overlay.ts";

describeDrills("lab drill", sharedEnvironment, DRILLS.filter(isInGate), byCommands);
