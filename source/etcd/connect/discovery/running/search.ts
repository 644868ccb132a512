/** Chooses among the processes and containers of a host whose files describe no member. */

import { safeText } from '../../../../base/text/safe-text.js';
import { collectFailedReads } from '../../../../host/failed-reads.js';
import type { HostFiles } from '../../../../host/host-files.js';
import { findWorker } from '../../../../host/kubelet/worker.js';
import { renderForCaller } from '../../../../messages/caller.js';
import { withoutCluster } from '../../../../messages/typed-command.js';
import { controlPlaneOf, supervisorOf } from '../../../distributions/registry.js';
import { ConnectionError } from '../../connection-error.js';
import type { Candidate } from '../candidate.js';
import {
  type Discovery,
  type DiscoveryInputs,
  discoverIn,
  findNodeInstallation,
  formatFlags,
} from '../discover.js';
import { findCandidate, hasDefaultAddress, type Instance } from './instance.js';
import { listInstances } from './list-instances.js';

export interface InstanceSearch {
  /** Lists all instances, for the case that none gives a connection. */
  describe(): Promise<readonly string[]>;
  /** True if the operator has to choose. */
  readonly hasSeveral: boolean;
  readonly chosen?: Discovery & {
    /** Set for a stopped container that publishes no port, and so has no endpoint. */
    readonly withoutAddress?: Candidate;
    /** Never changes to another instance. */
    readHost(host: HostFiles): Promise<{ certificateFiles: Discovery['files'] } & Pick<Discovery, 'etcd'>>;
  };
}

const listedMax = 10;

/**
 * @param ofFiles the search of this host's files, which gave no connection
 * @param isConnected true if 127.0.0.1:2379 is used anyway, so that only the instance at that address counts
 */
export async function searchInstances(
  inputs: DiscoveryInputs,
  ofFiles: Discovery,
  isConnected: boolean,
): Promise<InstanceSearch> {
  const { value: all, failed } = await collectFailedReads(() => listInstances(inputs.host));
  const related = all.filter(({ isUnrelated }) => !isUnrelated);
  // A failed read may hide a second instance.
  const canChoose = related.length > 0 && failed.length === 0 && !(await isNode(inputs.host));
  // A process that still runs must not hide that the files of its service are broken.
  const hasFiles = ofFiles.attempts.some(({ isThere, isUnconfigured }) => isThere && !isUnconfigured);
  const [first, ...others] = (canChoose && !hasFiles ? omitLeftovers(related) : []).filter(
    (each) => !isConnected || (each.isRunning && hasDefaultAddress(findCandidate(each))),
  );
  const search = { describe: () => describeAll(all, inputs), hasSeveral: others.length > 0 };
  const candidate = first && findCandidate(first);
  const hasAddress = candidate?.endpoints.length !== 0;
  if (candidate === undefined || (!hasAddress && first?.isRunning) || search.hasSeveral) {
    return search;
  }
  const readHost = async (host: HostFiles) => {
    const same = (await listInstances(host)).find(({ label }) => label === first?.label);
    const { files, etcd } = await connectTo((same && findCandidate(same)) ?? candidate, { ...inputs, host });
    return { certificateFiles: files, etcd };
  };
  const chosen = { ...(await connectTo(candidate, inputs)), readHost };
  return { ...search, chosen: hasAddress ? chosen : { ...chosen, withoutAddress: candidate } };
}

/** The files of a Kubernetes node name the cluster's etcd, so any other etcd there is a tenant's. */
export async function isNode(host: HostFiles): Promise<boolean> {
  const { nodeMarkers } = controlPlaneOf(await findNodeInstallation(host));
  // The kubelet's package creates an empty directory for manifests.
  const isUsed = (path: string) =>
    host.list(path).then(
      (names) => names.some((name) => !name.startsWith('.')),
      () => host.exists(path),
    );
  return (
    (await Promise.all(nodeMarkers.map(isUsed))).includes(true) || (await findWorker(host)) !== undefined
  );
}

const findData = (instance: Instance): string | undefined => findCandidate(instance)?.etcd?.dataDirectory;

/**
 * Leaves out a stopped container whose data another instance runs on. Any other stopped container counts, or a crash
 * would send the operator's commands to the etcd next to it.
 */
function omitLeftovers(instances: readonly Instance[]): readonly Instance[] {
  const inUse = instances.flatMap((each) => (each.isRunning && findData(each)) || []);
  return instances.filter((each) => each.isRunning || !inUse.includes(findData(each) ?? ''));
}

export const connectTo = (candidate: Candidate, inputs: DiscoveryInputs): Promise<Discovery> =>
  discoverIn([{ source: candidate.source, searchedPaths: '', detect: async () => candidate }], inputs);

async function describeAll(all: readonly Instance[], inputs: DiscoveryInputs): Promise<readonly string[]> {
  const listed = all.toSorted(
    (one, other) => Number(one.isUnrelated === true) - Number(other.isUnrelated === true),
  );
  const lines = await Promise.all(listed.slice(0, listedMax).map((each) => describeInstance(each, inputs)));
  const rest = all.length > listedMax ? [`and ${all.length - listedMax} more.`] : [];
  const problems =
    all.length === 0 ? ['this user sees no process or container of etcd.'] : [...lines.flat(), ...rest];
  return problems.map((line) => safeText(line));
}

async function describeInstance(instance: Instance, inputs: DiscoveryInputs): Promise<readonly string[]> {
  const { label, candidate, isRunning } = instance;
  if (candidate instanceof ConnectionError) {
    return [`${label} is not used: ${candidate.message.replace(/\.?$/u, '.')}`];
  }
  const data = findData(instance) === undefined ? '' : `, with its data in ${findData(instance)}`;
  const state = isRunning
    ? `runs${data}:`
    : `is stopped${data}; its log: ${renderForCaller(supervisorOf(candidate.etcd).commands.log)}`;
  if (!isRunning && candidate.endpoints.length === 0) {
    return [`${label} ${state}`];
  }
  const { found, attempts } = await connectTo(candidate, inputs);
  const next = found
    ? [`${renderForCaller(withoutCluster())} ${formatFlags(found.settings, found.endpoints)}`]
    : attempts.flatMap(({ problems }) => problems);
  return [`${label} ${state}`, ...next.map((line) => `  ${line}`)];
}
