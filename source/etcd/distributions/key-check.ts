/** Says whether an API server could decrypt the values of a backup with the available encryption keys. */
export interface KeyCheck {
  readonly result: 'plain' | 'readable' | 'unreadable' | 'unknown';
  /** The reasons for the result, as parts of a sentence. */
  readonly details: readonly string[];
  /** Set if values are encrypted, and this host's API server has no usable EncryptionConfiguration. */
  readonly lacksConfiguration?: boolean;
  /** Set if only a part of the values was read, and that part is plain and readable. */
  readonly seemsPlain?: boolean;
}
