import type { ManifestProof } from '../../../host/last-run/last-run.js';
import type { Entry } from '../../../host/logs/entry.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { type CauseId, type CauseTrait, knownCauses } from '../../causes/catalogue.js';
import {
  type Catalogue,
  type KnownCause,
  type KnownMessage,
  matchesMessage,
} from '../../causes/known-cause.js';
import { citeLine, type Facts } from '../facts.js';
import type { PeerTable } from '../peers/evidence.js';
import type { Title } from '../title.js';
import type { CauseDetails } from './details.js';
import type { Dismissal, RequiredFact, Witness } from './witness.js';

const causesByCode: Partial<Record<string, KnownCause>> = knownCauses;

/** Takes any finding code, and is false for a code that is no start cause. */
export const hasCauseTrait = (code: string | undefined, trait: CauseTrait): boolean =>
  causesByCode[code ?? '']?.traits?.includes(trait) === true;

/** A reason why this host's member does not start, or does not serve. */
export interface StartCause {
  /** Names the kind of cause, such as `stale-database`. A file and a log line that show the same kind are one cause. */
  readonly id: CauseId;
  /**
   * `configuration` and `host`: the correction leaves the data unchanged. `unknown`: a fatal log line without a known
   * cause. `data`: the data is damaged. `membership`: the data is missing, or the cluster does not accept it.
   * `self-repair`: etcd repairs the damage at its next start.
   */
  readonly concerns: 'configuration' | 'host' | 'unknown' | 'data' | 'membership' | 'self-repair';
  /** Follows "m1 does not start: ". Lower case, at most about 60 characters. */
  readonly title: string;
  readonly titleParts?: Title['titleParts'];
  /** The facts that were read, with the file, and the line or offset. */
  readonly evidence: Facts;
  /** The settings that the evidence cites, as flags without dashes. */
  readonly flags?: readonly string[];
  /** The TLS file at fault, on the host; for a pair, its certificate. */
  readonly path?: string | undefined;
  /** Set if etcd may start in spite of it. */
  readonly isNoFailure?: true;
  /**
   * Set if the settings may describe a member on another host, which triage then takes for this host's member. No step
   * may start or join that member here. The value names this host's etcd in a title.
   */
  readonly realName?: string;
  /** Set if only a log line shows it. */
  readonly witness?: Witness;
  /** Set if only the log shows a cause that the other checks also find while it exists. */
  readonly isUnconfirmed?: boolean;
  /** Missing if the advice follows from the id. */
  readonly details?: CauseDetails;
  /** Set if an etcd that runs continues its start after the correction. */
  readonly needsNoRestart?: true;
  /** Set if the files only suggest it, as behind a script, so that a log line must confirm it. */
  readonly needsWitness?: true;
  /** Set if etcd runs, and has as many connections as it accepts. */
  readonly isOutOfConnections?: true;
  /** Set if etcd finds existing data after the correction, although its present directory has none. */
  readonly leadsToData?: true;
  /** Set for an ignored key. It is a cause only if a failure follows from the flag that it leaves unset. */
  readonly remark?: { readonly unsetFlag: string | undefined; readonly key?: string };
}

/** False if the remedy depends on the other members, or if etcd repairs the damage itself. */
export const hasCorrection = ({ concerns }: StartCause): boolean =>
  concerns === 'configuration' || concerns === 'host' || concerns === 'unknown';

/** The result of one examination of this host. */
export interface Examination {
  /** The most decisive first. */
  readonly causes: readonly StartCause[];
  /** The ignored keys of the configuration file that explain no fault. */
  readonly remarks?: readonly StartCause[];
  /** The subjects that could not be examined, each with its reason. */
  readonly unchecked: readonly string[];
}

/** The end of the last run of etcd, from its log. */
export interface LastRun {
  /** A file, or a journal's unit. */
  readonly source: string;
  /** The line with which the run failed. Undefined if it has none: etcd runs, or was stopped or killed. */
  readonly fatal: { readonly text: string; readonly atMs: number | undefined } | undefined;
  /**
   * The number of runs in a row that have failed, and the wall time of the first of these runs that the log
   * still has.
   */
  readonly failures: { readonly count: number; readonly sinceMs: number | undefined };
  /** True if a later run has begun, and has neither served nor failed yet. */
  readonly isRetried?: boolean;
  /** True if any run in the log has served clients. */
  readonly hasEverServed?: boolean;
  /** The restarts that the kubelet or systemd has counted. The kubelet keeps only the logs of the last two runs. */
  readonly restarts?: number | undefined;
  /** The reason for the last end of a run, according to systemd. Undefined if the present run has served. */
  readonly ending?: string | undefined;
  /** The last lines that differ in more than their numbers, quoted, the oldest first. */
  readonly lastLines?: readonly string[];
  /** The quoted line with which the present run has begun to receive a snapshot, unless that transfer has failed. */
  readonly snapshotTransfer?: Facts | undefined;
}

/** All examinations of this host while its member does not serve. */
export interface StartEvidence extends Examination {
  readonly lastRun: LastRun | undefined;
  /** The log lines that this host's files contradict. */
  readonly dismissed?: readonly Dismissal[];
  /** True if the log has an error about a certificate, and the peer certificate of this host has passed all checks. */
  readonly hasValidPeerCertificate?: boolean;
  readonly peers?: PeerTable | undefined;
  /** Set if the manifest is parked. */
  readonly manifestProof?: ManifestProof | undefined;
  /** False while only the quick checks of the data have run. */
  readonly isThorough: boolean;
  /** Wall time in milliseconds. */
  readonly examinedAtMs: number;
}

/** True if the member's data must be replaced, by a rejoin or a rescue. */
export const needsReplacementData = ({ concerns }: StartCause): boolean =>
  concerns === 'data' || concerns === 'membership';

/** True for a TLS file of etcd. */
export const isOfCertificate = ({ id }: Pick<StartCause, 'id'>): boolean =>
  hasCauseTrait(id, 'about-certificate') && !hasCauseTrait(id, 'about-kubelet');

export const createWitness = (requires: readonly RequiredFact[], entry: Entry): Witness => ({
  requires,
  line: quoteLine(entry),
  atMs: entry.atMs,
});

/**
 * The cause that a log line claims, for `checkWitnesses`. Undefined if the catalogue does not have the line.
 * @param message the text to match, if it is more than the line
 */
export function findCause(
  catalogue: Catalogue,
  source: string,
  entry: Entry,
  message = entry.message,
): StartCause | undefined {
  const [id, known] = Object.entries(catalogue).find(([, each]) => matchesMessage(each, message)) ?? [];
  return id === undefined || known === undefined
    ? undefined
    : { ...buildCause(id, known, citeLine(source, entry)), witness: createWitness(known.requires, entry) };
}

/** @param key a key of one of the catalogues */
export const buildCause = (
  key: string,
  { title, titleParts, concerns }: KnownMessage,
  evidence: Facts,
): StartCause => ({
  id: key as CauseId,
  title,
  ...(titleParts && { titleParts }),
  evidence,
  concerns,
});

/** True if a mistake in the settings sends etcd to another directory, which says nothing about the member's data. */
export const isMisdirected = ({ id }: StartCause): boolean => id === 'ignored-directory';

/** True while the kubelet is about to start the member. */
export const isPending = ({ id }: StartCause): boolean => id === 'start-pending';

/** True if the member's process runs, but is frozen or cannot be reached. The member needs no restart. */
export const isFrozenOrBlocked = ({ id }: StartCause): boolean =>
  id === 'port-blocked' || id === 'process-frozen' || id === 'cgroup-frozen';

export const mayBeOtherMember = ({ realName }: StartCause): boolean => realName !== undefined;

export const needsNoRestart = (cause: StartCause): boolean => 'needsNoRestart' in cause;

export const isOutOfConnections = (cause: StartCause): boolean => 'isOutOfConnections' in cause;

/** True for the causes that make reads of the disk fail. */
export const isFailingDisk = (id: CauseId | undefined): boolean =>
  id === 'disk-error' || id === 'disk-hung' || id === 'read-only-directory';
