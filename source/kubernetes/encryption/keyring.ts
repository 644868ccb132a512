import type { EtcdClient } from '../../etcd/client/api.js';

/** A key of an EncryptionConfiguration, without its secret. */
export interface ConfiguredKey {
  /** `aescbc`, `aesgcm`, `secretbox`, `kms v1`, `kms v2`, or `identity`. */
  readonly provider: string;
  /** The name of the key or of the KMS plugin. Empty for `identity`. */
  readonly name: string;
  /** Only if different keys have this provider and name: the key's place among them in the file, from 1. */
  readonly position?: number | undefined;
}

/** An item of `resources` in the configuration. */
export interface ResourceKeys {
  /** As they are written: `secrets`, `widgets.acme.io`, `*.apps`, `*.`, `*.*`. */
  readonly resources: readonly string[];
  /** In order, `identity` included. An API server writes with the first. */
  readonly keys: readonly ConfiguredKey[];
}

export type KeyringOrigin =
  /** `given` by `--encryption-provider-config`; in the bootstrap data that the `token` opens; found on this `host`. */
  | { readonly kind: 'given' | 'token' | 'host'; readonly path: string }
  /** This host's API server has no `--encryption-provider-config`. `evidence` names the file that shows it. */
  | { readonly kind: 'no-flag'; readonly evidence: string }
  /** `problem` is a clause with the path: `/etc/… cannot be read by this user: use sudo`. */
  | {
      readonly kind: 'unreadable';
      readonly path: string;
      readonly fault: 'forbidden' | 'missing' | 'invalid';
      readonly problem: string;
    }
  /** Nothing was given, and this host has no API server. */
  | { readonly kind: 'none' };

/** `wrong-key` may be damage, too: a cipher cannot tell them apart. */
export type FailureReason = 'no-configuration' | 'no-such-key' | 'wrong-key' | 'plugin-failed';

export interface Decrypted {
  readonly kind: 'decrypted';
  readonly plaintext: Uint8Array;
  readonly provider: string;
  readonly keyName: string;
  readonly position?: ConfiguredKey['position'];
  /** False if the key is configured only for other resources. */
  readonly isOfResource: boolean;
}

export interface FailedDecryption {
  readonly kind: 'failed';
  readonly provider: string;
  readonly keyName: string;
  readonly reason: FailureReason;
  /** A clause for the operator. It has no secret, but may have text of a file or a plugin. */
  readonly explanation: string;
  /** Set if this user may not connect to the socket of the KMS plugin. */
  readonly isForbidden?: true | undefined;
}

export type PluginFailure = Pick<FailedDecryption, 'explanation' | 'isForbidden'>;

export type Decryption = { readonly kind: 'plain' } | Decrypted | FailedDecryption;

/** The keys of an API server. Without a configuration it has none, and `origin` says why. */
export interface Keyring {
  readonly origin: KeyringOrigin;
  readonly entries: readonly ResourceKeys[];
  /**
   * Returns the keys that an API server uses for the value of an etcd key, in order: only `identity` if no entry
   * covers its resource. Undefined if the configuration or the resource is not known.
   */
  keysFor(etcdKey: Uint8Array): readonly ConfiguredKey[] | undefined;
  /**
   * Tries the keys of the resource, then all other keys. It needs the whole value. Only a KMS provider returns a promise,
   * which never rejects.
   */
  decrypt(etcdKey: Uint8Array, value: Uint8Array): Decryption | Promise<Decryption>;
  /** Whether an API server with this configuration reads the value. Undefined if that is not known. */
  wouldRead(etcdKey: Uint8Array, decryption: Decryption): boolean | undefined;
}

/**
 * Lazy and cached. `client` is the client without decryption: k3s and RKE2 keep their keys in etcd. Rejects
 * only with its errors.
 */
export type OpenKeyring = (client: EtcdClient) => Promise<Keyring>;
