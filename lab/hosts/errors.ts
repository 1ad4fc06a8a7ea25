import { UserError } from "../../components/lib/util/userError.ts";

export class LabError extends UserError {}
