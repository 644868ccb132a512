/** Describes the evidence of a host with one member in a flat form, so that a test can replace a single observation. */

import type {
  ClusterEvidence,
  HostEvidence,
  LocalInstallation,
} from '../../../source/triage/evidence/cluster/evidence.js';
import { findLocal } from '../../../source/triage/evidence/host/own-member.js';

type Probed = 'start' | 'defragmentationFile' | 'log' | 'runs' | 'checks';

/** What the files of a host say about the machine and about its only etcd. */
export type MemberHost = HostEvidence & Omit<LocalInstallation, Probed>;

export interface FlatEvidence extends Omit<ClusterEvidence, 'host'> {
  readonly host?: MemberHost | undefined;
  readonly start?: LocalInstallation['start'];
  readonly defragmentationFile?: LocalInstallation['defragmentationFile'];
  readonly hostLog?: LocalInstallation['log'];
  readonly hostRuns?: LocalInstallation['runs'];
  readonly hostChecks?: LocalInstallation['checks'];
}

type Changed = Omit<FlatEvidence, 'host'> & { readonly host?: HostEvidence | MemberHost | undefined };
export type EvidenceChange = Partial<Changed>;

export function flatten(evidence: ClusterEvidence): FlatEvidence {
  const { host, installations: _, ...cluster } = evidence;
  const { start, defragmentationFile, log, runs, checks, ...files } = findLocal(evidence) ?? {
    etcd: undefined,
  };
  const probed = { start, defragmentationFile, hostLog: log, hostRuns: runs, hostChecks: checks };
  return { ...cluster, ...probed, host: host && { ...host, ...files } };
}

export const hostIn = (evidence: ClusterEvidence | undefined): MemberHost | undefined =>
  evidence && flatten(evidence).host;

/** Moves the flat fields into the only installation. A `host` with an `etcd` replaces all that the files said. */
export function withLocal(changed: Changed): ClusterEvidence {
  const before = flatten(changed);
  const { host, start, defragmentationFile, hostLog, hostRuns, hostChecks, installations, ...cluster } = {
    ...before,
    ...changed,
    host: changed.host && 'etcd' in changed.host ? changed.host : before.host,
  };
  if (installations !== undefined && installations.length > 1) {
    return changed;
  }
  const { machine, files } = splitHost(host);
  const local = { ...files, start, defragmentationFile, log: hostLog, runs: hostRuns, checks: hostChecks };
  const isPresent = machine?.isSource || Object.values(local).some((value) => value !== undefined);
  return { ...cluster, host: machine, installations: isPresent ? [local] : [] };
}

function splitHost(host: MemberHost | undefined) {
  if (host === undefined) {
    return { machine: undefined, files: { etcd: undefined } };
  }
  const { sqlStore, isSource, missedListener, repair, clock, memoryBytes, readAtMs, ...files } = host;
  // An undefined field would hide the field of another host when a test merges the two.
  const machine = {
    ...(sqlStore && { sqlStore }),
    ...(missedListener && { missedListener }),
    ...(repair && { repair }),
    ...(clock && { clock }),
    ...(memoryBytes !== undefined && { memoryBytes }),
    isSource,
    readAtMs,
  };
  return { machine, files };
}

/** The result of `examineHost` on a host with one member. */
export function examinedHost(host: MemberHost) {
  const { machine = host, files } = splitHost(host);
  return { host: machine, installations: [files] };
}
