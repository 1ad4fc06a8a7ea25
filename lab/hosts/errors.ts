import { UserError } from "../../components/internal/util/userError.ts";

export class LabError extends UserError {}
