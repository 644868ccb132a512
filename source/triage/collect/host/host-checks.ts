import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import { settle } from '../../../host/observe.js';
import { noteGap } from '../../../host/probe-budget.js';
import { findValue } from '../../../host/probe-result.js';
import type {
  ClusterEvidence,
  HostChecks,
  LocalInstallation,
  MemberEvidence,
} from '../../evidence/cluster/evidence.js';
import { isInState } from '../../evidence/cluster/member-state.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findServingOnHost,
  hasFailedStart,
  isSilentAtAdvertisedUrl,
  listLocalViews,
  listOutdatedPeerUrls,
} from '../../evidence/host/own-member.js';
import { listBrokenPaths } from '../../evidence/peers/broken-paths.js';
import { type HostProbes, type ReadHost, settleHost } from './host-report.js';

/** Checks this host's services, the setup of its member, and the paths to the peers, in parallel. Never rejects. */
export async function checkHost(
  evidence: ClusterEvidence,
  before: HostChecks | undefined,
  read: ReadHost | undefined,
): Promise<HostChecks | undefined> {
  const etcd = findHostEtcd(evidence);
  if (etcd === undefined || read === undefined) {
    return undefined;
  }
  const files = await settleHost(read());
  if (!files.known) {
    return { services: files };
  }
  const report = files.value;
  const own = findServingOnHost(evidence);
  const { hungDisk, isListening, stored } = findLocal(evidence) ?? {};
  // The files may name another port than the port of the process.
  const mayRun =
    hungDisk === undefined && (own !== undefined || isListening === true || findValue(stored) !== undefined);
  const [services, setup, peers, changedFiles] = await Promise.all([
    report.examineServices(etcd),
    own === undefined || hungDisk !== undefined
      ? undefined
      : report.examineSetup(etcd, {
          provenUrls: listProvenUrls(evidence, own, etcd),
          outdatedPeerUrls: listOutdatedPeerUrls(evidence),
        }),
    own && findLocal(evidence)?.start === undefined
      ? report.probePeers(etcd, evidence, before?.peers)
      : undefined,
    mayRun
      ? report.compareWithProcess(etcd, {
          isServing: own !== undefined,
          refusingEndpoint: findRefusingEndpoint(evidence, etcd),
        })
      : undefined,
  ]);
  if (own !== undefined && isSilentAtAdvertisedUrl(own, etcd) && setup?.causes.length === 0) {
    noteGap({ probe: `the request to ${own.clientUrls.join()}`, hides: 'member', isTentative: true });
  }
  return { services, setup, peers, changedFiles };
}

function findRefusingEndpoint(evidence: ClusterEvidence, { clientUrls }: HostEtcd): string | undefined {
  return isInState(findMemberOnHost(evidence), 'tls')
    ? clientUrls.find((url) => url.startsWith('https:'))
    : undefined;
}

/**
 * True if any check of this host or any linearizable read has found a fault.
 * @param checked has the latest results of `checkHost` and `readFromEachMember`
 */
export function showsTrouble(evidence: ClusterEvidence, checked?: ClusterEvidence): boolean {
  const faults = (checked?.installations ?? []).flatMap(({ checks }) => [
    findValue(checks?.services)?.causes,
    checks?.setup?.causes,
    findValue(checks?.changedFiles)?.nextStart.causes,
  ]);
  return (
    evidence.hasReadTimeout === true ||
    hasFailedStart(evidence) ||
    (checked !== undefined && listLocalViews(checked).some((view) => listBrokenPaths(view).length > 0)) ||
    faults.some((each) => each?.length) ||
    checked?.memberReads?.some(({ result }) => !result.known) === true
  );
}

/**
 * Lists the URLs at which this host's member is known to respond. A client that is configured from this host's files
 * uses the first client URL, so that URL works unless the probe has reported a dead endpoint.
 */
function listProvenUrls(
  { host, deadEndpoints, cutOff }: ClusterEvidence,
  own: MemberEvidence,
  etcd: HostEtcd,
): readonly string[] {
  const isConnected = host?.isSource === true && deadEndpoints.length === 0 && cutOff === undefined;
  return [own.endpoint ?? '', ...etcd.clientUrls.slice(0, isConnected ? 1 : 0)];
}

/** Reads the log of this host's member while it runs, unless `before` is younger than `ageMaxMs`. Never rejects. */
export async function readHostLog(
  evidence: ClusterEvidence,
  before: LocalInstallation['log'],
  read: (() => Promise<Pick<HostProbes, 'readLog'>>) | undefined,
  ageMaxMs = 60_000,
): Promise<LocalInstallation['log']> {
  const { probedAtMs } = evidence;
  const local = findLocal(evidence);
  const etcd = local?.etcd;
  const isRunning = findServingOnHost(evidence) !== undefined || local?.isListening === true;
  if (read === undefined || etcd === undefined || !isRunning) {
    return undefined;
  }
  if (before !== undefined && probedAtMs - before.readAtMs < ageMaxMs) {
    return before;
  }
  const reading = read().then(({ readLog }) => readLog(etcd));
  const settled = await settle({ probe: 'reading the log of etcd', hides: 'host' }, reading);
  return { ...(settled.known ? settled.value : settled), readAtMs: probedAtMs };
}
