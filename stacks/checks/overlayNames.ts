/** The tutorial's name of the overlay network. */
export const DEMO = "demo";
/** The container that is not on the network. */
export const OUTSIDER = "outsider";
/** The tutorial's name of the first container; the one on the second host is test13, and so on. */
const FIRST_CONTAINER = 12;

/** The name of the container on the network, on the host with this number. */
export const overlayContainer = (index: number): string => `test${FIRST_CONTAINER + index}`;

/** The objects that the overlay labs create on the host with this index. */
export const overlayObjects = (
  index: number,
  isFirst: boolean,
): { readonly container: string[]; readonly network: string[] } => ({
  container: [overlayContainer(index), ...(isFirst ? [OUTSIDER] : [])],
  network: [DEMO],
});

/** A container on a host, by their names. */
export interface ContainerOnHost {
  readonly container: string;
  readonly on: string;
}
