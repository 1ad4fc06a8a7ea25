/**
 * The object key with which a Pulumi state marks a value that plain JSON cannot represent, such as
 * a secret (see sdk/go/common/resource/sig in Pulumi's source).
 */
export const SIGNATURE = "4dabf18193072939515e22adb298388d";

/** The value of the {@link SIGNATURE} key that marks an object in a Pulumi state as a secret. */
const SECRET = "1b47061264138c4ac30d75fd1eb44270";

/**
 * Replaces each secret wrapper in a value from `pulumi stack export --show-secrets` by its
 * plaintext.
 */
export const revealed = (value: unknown): unknown =>
  value === undefined
    ? undefined
    : JSON.parse(JSON.stringify(value), (_, each) =>
        each?.[SIGNATURE] === SECRET ? revealed(JSON.parse(each.plaintext)) : each,
      );

/** Wraps a value, so that `pulumi stack import` encrypts the value. */
export const asSecret = (value: unknown): object => ({
  [SIGNATURE]: SECRET,
  plaintext: JSON.stringify(value),
});

export const hasSecret = (value: unknown): boolean => JSON.stringify(value).includes(SECRET);
