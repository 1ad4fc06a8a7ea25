// A script on a VM of the program records that VM in its variables. Releases up to 1.4.0 have
// recorded only the cloud's id, which is also the serial of an adopted VM or disk.

type Variables = Readonly<Record<string, string>>;

export const serialIn = (variables: Variables): string | undefined =>
  variables.dockernet_machine ?? variables.MACHINE;

export const storageSerialIn = (variables: Variables): string | undefined =>
  variables.dockernet_storage ?? variables.STORAGE;
