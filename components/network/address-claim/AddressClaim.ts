/**
 * @deprecated Use AddressReservation. This alias keeps programs written for the first release
 * working.
 */
export {
  AddressReservation as AddressClaim,
  type AddressReservationArgs as AddressClaimArgs,
} from "../AddressReservation.ts";
