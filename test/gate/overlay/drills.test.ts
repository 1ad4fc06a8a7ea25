import { DRILLS } from "../../../lab/teach/drills/catalogue.ts";
import { byCommands, describeDrills, isInGate } from "../../support/environment/drills.ts";

describeDrills("lab drill, a few", DRILLS.filter(isInGate), byCommands);
