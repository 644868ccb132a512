/** What the checks of the configuration have found, as far as the advice needs it. No value may be a secret. */

import type { FlagProblem } from '../../../etcd/distributions/etcd-flags.js';
import type { IgnoredKey } from '../../../etcd/distributions/ignored-keys.js';
import type { Firewall } from '../network/firewall.js';
import type { HoldingMember, MoveVerdict, Twin } from '../network/move.js';

export type ConfigurationDetails =
  CertificateDetails | FileDetails | FlagDetails | NetworkDetails | ProcessDetails;

export type CertificateDetails =
  | { readonly kind: 'half-pair' | 'future-certificate' }
  | { readonly kind: 'empty-ca' | 'mixed-ca' | 'invalid-ca' }
  | { readonly kind: 'other-ca'; readonly role: CertificateRole }
  | { readonly kind: 'no-pair'; readonly prefix: string }
  | {
      readonly kind: 'denied-tls-file';
      readonly user: string;
      readonly path: string;
      readonly parent: string | undefined;
    }
  /** The CA is self-signed and alone in its file. It has signed the certificate at `issued`. */
  | { readonly kind: 'expired-ca'; readonly path: string; readonly issued: string; readonly hasKey: boolean }
  | (PairFault & { readonly role: CertificateRole; readonly canKubeadmSign: boolean });

export type CertificateRole = 'peer' | 'server';

/** A new certificate and key would correct it. */
export type PairFault =
  | { readonly kind: 'missing-tls-file' | 'no-certificate' | 'no-key' | 'expired-certificate' }
  | { readonly kind: 'lacking-usages' | 'lacking-names'; readonly needed: readonly string[] }
  | { readonly kind: 'other-key'; readonly keyPath: string; readonly matching: string | undefined };

export type FileDetails =
  | { readonly kind: 'missing-manifest' | 'invalid-manifest' | 'missing-setup-file' | 'invalid-config-file' }
  | { readonly kind: 'file-outside-volumes' | 'read-only-volume' }
  | { readonly kind: 'unread-manifest'; readonly setting: string }
  | { readonly kind: 'read-only-mount'; readonly point: string }
  | {
      readonly kind: 'data-in-container' | 'data-outside-volumes';
      readonly flag: string;
      readonly path: string;
    }
  | { readonly kind: 'denied-parent'; readonly user: string }
  | { readonly kind: 'denied-creation'; readonly user: string; readonly path: string }
  | ManifestCopies
  | DeniedData
  | SandboxFault;

export interface ManifestCopies {
  readonly kind: 'manifest-copies';
  readonly own: string;
  readonly copies: readonly string[];
  readonly hasSameData: boolean;
}

export interface DeniedData {
  readonly kind: 'denied-data';
  readonly user: string;
  /** Paths below which all files are etcd's. */
  readonly trees: readonly string[];
  /** The other paths that keep etcd out. */
  readonly separatePaths: readonly string[];
  readonly hasWrongOwner: boolean;
  readonly hasWrongMode: boolean;
  readonly hasWal: boolean;
}

export interface SandboxFault {
  readonly kind: 'sandbox';
  readonly unit: string;
  readonly lastDropIn: string | undefined;
  /** Directories that etcd writes to, and that do not exist. */
  readonly absent: readonly string[];
  /** With these further settings, the sandbox denies nothing that etcd needs. Undefined if none are known. */
  readonly sufficientSettings: readonly string[] | undefined;
}

export type FlagDetails =
  | { readonly kind: 'operand' | 'kept-comment' | 'timeouts' | 'two-bootstrap-methods' | 'no-advertised-url' }
  | { readonly kind: 'no-value' | 'flag-with-successor'; readonly flag: string }
  | { readonly kind: 'invalid-value'; readonly expected: string }
  | { readonly kind: 'overlapping-listeners'; readonly addresses: readonly [string, string] }
  | { readonly kind: 'refused-flags'; readonly refused: readonly RefusedFlag[]; readonly isPod: boolean }
  | { readonly kind: 'shadowed-variables'; readonly shadowed: readonly ShadowedVariable[] }
  | {
      readonly kind: 'ignored-key';
      readonly key: KeyName;
      readonly isDuplicate: boolean;
      readonly movesData: boolean;
    }
  | {
      readonly kind: 'ignored-directories';
      readonly mistakes: readonly DirectoryMistake[];
      /** The first directory that was meant. */
      readonly meant: string;
      readonly hasDataInBoth: boolean;
    };

export interface RefusedFlag {
  /** Escaped, with its dashes, and without its value. */
  readonly spelling: string;
  /** True if a blank separates the value from the flag, in one argument. */
  readonly hasBlank: boolean;
  readonly problem: FlagProblem;
  readonly isSuccessorSet: boolean;
  readonly occurrence: FlagOccurrence | undefined;
}

/** The only place of a flag, in a file that the operator maintains. Its value is a number, a duration or a boolean. */
export interface FlagOccurrence {
  readonly path: string;
  /** The whole argument. */
  readonly word: string;
  readonly value: string | undefined;
  readonly isQuoted: boolean;
  /** True if its line is an item of a YAML list, and has nothing else. */
  readonly isListItem: boolean;
}

interface ShadowedVariable {
  readonly variable: string;
  /** True if it has the value of its flag. */
  readonly isEqual: boolean;
}

export type KeyName = Omit<IgnoredKey, 'value'>;

export type DirectoryMistake =
  | { readonly kind: 'key'; readonly key: KeyName }
  | { readonly kind: 'comment'; readonly comment: string }
  | { readonly kind: 'byte-order-mark'; readonly path: string }
  | { readonly kind: 'variable'; readonly real: string };

export type NetworkDetails =
  | { readonly kind: 'unserved-url' }
  | { readonly kind: 'blocked-ports'; readonly ports: string; readonly tools: readonly Firewall[] }
  /** `culprit` is the address of a client that has most of the connections. */
  | { readonly kind: 'full-port'; readonly port: number; readonly culprit: string | undefined }
  | { readonly kind: 'absent-address'; readonly address: string; readonly unit: string }
  | LostAddress
  | ForeignAddress
  | FirstStartFault;

export interface LostAddress {
  readonly kind: 'lost-address';
  readonly address: string;
  readonly move: MoveVerdict;
  /** True if a certificate has the address among its SANs. */
  readonly hasCertificates: boolean;
  readonly isAlone: boolean;
  readonly lacksWal: boolean;
  /** The member's entry in the member list of its own data. */
  readonly entry: { readonly name: string; readonly peerUrls: readonly string[] } | undefined;
}

/** The address of another member, in the settings of this host. */
export interface ForeignAddress {
  readonly kind: 'foreign-address';
  readonly address: string;
  readonly holder: HoldingMember | Twin;
  readonly flags: readonly string[];
  /** The names in these flags that resolve to the address. */
  readonly names: readonly string[];
  readonly hasWal: boolean;
}

/** A fault in the peer URLs that only a member without data reads. */
export type FirstStartFault =
  | { readonly kind: 'invalid-entry' | 'unlisted-name' | 'repeated-url' | 'repeated-name' | 'other-address' }
  | {
      readonly kind: 'other-peer-urls';
      readonly listed: readonly string[];
      readonly advertised: readonly string[];
    }
  | { readonly kind: 'no-srv-record' }
  | { readonly kind: 'other-srv-records'; readonly record: string };

/** `live` is the directory that has the open database. */
export type ProcessDetails =
  | { readonly kind: 'port-holder' | 'lock-holder' | 'deleted-data' }
  | { readonly kind: 'running-copy'; readonly manifestName: string }
  | { readonly kind: 'replaced-data'; readonly live: string | undefined };
