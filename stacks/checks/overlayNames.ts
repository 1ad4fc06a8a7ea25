/** The name that the tutorial gives to the overlay network. */
export const DEMO = "demo";
/** The name of the container that is deliberately not attached to the overlay network. */
export const OUTSIDER = "outsider";
/**
 * The tutorial names the overlay containers test12 (first host), test13 (second host), and so on.
 */
const FIRST_CONTAINER = 12;

/** Returns the name of the overlay container that runs on the host with the given number. */
export const overlayContainer = (index: number): string => `test${FIRST_CONTAINER + index}`;

/** Returns the names of the containers and networks that an overlay lab creates on one host. */
export const overlayObjects = (
  index: number,
  isFirst: boolean,
): { readonly container: string[]; readonly network: string[] } => ({
  container: [overlayContainer(index), ...(isFirst ? [OUTSIDER] : [])],
  network: [DEMO],
});

export interface ContainerOnHost {
  readonly container: string;
  readonly on: string;
}
