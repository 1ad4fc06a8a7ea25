/** A user on an SSH server whose host key is known. Without a key, the SSH agent is used. */
export interface Account {
  readonly address: string;
  readonly port: number;
  readonly user: string;
  readonly hostKey: string;
  readonly privateKey?: string | undefined;
  readonly keyFile?: string | undefined;
}

/** A login that ignores the user's SSH configuration. */
export interface PinnedLogin extends Account {
  readonly jump?: Account | undefined;
  readonly passphrase?: string | undefined;
  readonly password?: string | undefined;
  readonly agentSocket: string | undefined;
  readonly slowness: number;
  /** The serial of a VM of the program. A VM's successor may have the same address and keys. */
  readonly vmSerial?: string | undefined;
}
