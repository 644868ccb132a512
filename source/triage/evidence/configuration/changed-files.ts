/** The differences between this host's running etcd and its files. */

import type { Examination } from '../start/cause.js';
import type { CertificateRole } from './details.js';

export interface ChangedFile {
  readonly path: string;
  /** Wall time in milliseconds. */
  readonly changedAtMs: number;
}

/** The values have no secrets. Undefined stands for a setting that is not set. */
export interface EditedSetting {
  /** Without dashes, or the name of a variable that is no setting of etcd. */
  readonly flag: string;
  readonly running: string | undefined;
  readonly configured: string | undefined;
}

export interface ChangedFiles {
  /** The start of the process, as wall time in milliseconds. */
  readonly startedAtMs: number;
  /** The changed files with settings, the newest first. Empty if the process has the settings that they have now. */
  readonly settings: readonly ChangedFile[];
  /** The proven differences. The process does not show what it has read from a configuration file. */
  readonly edited: readonly EditedSetting[];
  /** The changed files with the CAs that etcd trusts on its client port and on its peer port. */
  readonly authorities: Readonly<Record<CertificateRole, ChangedFile | undefined>>;
  /** The faults with which the next start would fail. */
  readonly nextStart: Examination;
  /** True if the configured directories lack the database or the WAL that the process has open. */
  readonly leavesData: boolean;
  /** Set if the client port refuses the certificate of this connection, although the CA file has its CA. */
  readonly clientRefusal?: string | undefined;
}

export interface ComparisonTask {
  /** True if the member has returned its status. */
  readonly isServing: boolean;
  /** The member's endpoint, if the TLS handshake of this connection fails there. */
  readonly refusingEndpoint: string | undefined;
}
