/** The probes of this host. Each loads its code when it is first needed, and most are needed only during an outage. */

import { findSqlStore } from '../../../etcd/connect/discovery/discover.js';
import type { ConnectOptions } from '../../../etcd/connect/options.js';
import type { HostSqlStore } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import { observe, observeOrDefault } from '../../../host/observe.js';
import type { HostSqlStoreEvidence } from '../../evidence/cluster/evidence.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { readDisks } from '../disk/data-disk.js';
import { type ExaminationPorts, examineHost } from './examine-host.js';
import type { HostProbes } from './host-report.js';

/** The caller passes these functions in, because triage may not import their folders. */
interface HostPorts extends ExaminationPorts {
  readonly options: ConnectOptions;
}

/** Longer than `journalctl` and the socket of the runtime may take together. */
const programsTimeoutMs = 5_000;

/** All probes judge the files of one opened host. */
export function createHostProbes(host: HostFiles, ports: HostPorts): HostProbes {
  const { environment, options, nowMs } = ports;
  // Another probe may have read the log already, so the ages of its lines count from here.
  const openedAtMs = nowMs();
  const addNodes = async <T extends { readonly causes: readonly StartCause[] }>(found: T): Promise<T> => ({
    ...found,
    causes: await Promise.all(found.causes.map((cause) => addKubeletNode(host, cause))),
  });
  return {
    examineHost: (evidence, configured) => examineHost(host, { ...evidence, ...configured }, ports),
    readDisks: (etcd) => readDisks(host, etcd),
    async findDefragmentationFile(etcd) {
      const { findDefragmentationFile } = await import('../disk/defragmentation-file.js');
      const gap = { probe: 'the search for a defragmentation', hides: 'member' } as const;
      return observeOrDefault(gap, findDefragmentationFile(host, etcd), undefined);
    },
    readLog: async (etcd) =>
      (await import('../logs/running-member.js')).readLogEvidence(host, etcd, openedAtMs),
    readMember: (etcd, read) => read(host, etcd, openedAtMs),
    startPeerTraffic: async (...args) => (await import('../load/peer-traffic.js')).startPeerTraffic(...args),
    startHostLoad: async (...args) => (await import('../load/host-load.js')).startHostLoad(host, ...args),
    probePeers: async (...args) => (await import('../peers/probe-peers.js')).probePeers(host, ...args),
    askPeerUrls: async (...args) => (await import('../peers/ask-urls.js')).askPeerUrls(host, ...args),
    async findSplit(evidence, signal) {
      const { findSplit } = await import('../split-brain/find-split.js');
      return findSplit(evidence, { host, options, environment, nowMs, signal });
    },
    async examineSetup(etcd, urls) {
      const { examineSetup } = await import('../configuration/examine-configuration.js');
      return examineSetup(host, etcd, urls, nowMs());
    },
    async compareWithProcess(etcd, task) {
      const { compareWithProcess } = await import('../configuration/process/changed-files.js');
      const gap = { probe: "the comparison of etcd's process with its files", hides: 'member' } as const;
      return observe(gap, compareWithProcess(host, etcd, task, ports), 2 * programsTimeoutMs);
    },
    async examineServices({ installation }) {
      const { examineServices } = await import('../start/supervisor/kubelet.js');
      const examining = examineServices({ host, nowMs: nowMs() }, installation);
      const gap = { probe: 'the examination of the services that start etcd', hides: 'host' } as const;
      const found = await observe(gap, examining, programsTimeoutMs);
      return found.known ? { known: true, value: await addNodes(found.value) } : found;
    },
    async examineStart(etcd, task) {
      const { examineStart } = await import('../start/examine-start.js');
      return addNodes(await examineStart(host, etcd, nowMs(), task));
    },
  };
}

/** The renewal of a kubelet's certificate depends on its node. `kube triage` reads it too, but cannot run without etcd. */
async function addKubeletNode(host: HostFiles, cause: StartCause): Promise<StartCause> {
  if (cause.id !== 'kubelet-certificate') {
    return cause;
  }
  const { readKubernetesHost } = await import('../kubernetes/host/read-host.js');
  const gap = { probe: 'reading the files of Kubernetes', hides: 'host' } as const;
  const node = (await observeOrDefault(gap, readKubernetesHost(host), undefined))?.evidence.node;
  return { ...cause, details: { kind: 'expired-kubelet', node } };
}

/**
 * Finds the kine that serves these endpoints on this host, and the sizes of its SQLite files.
 * @param given the kine that discovery has already found
 */
export async function readSqlStore(
  host: HostFiles,
  given: HostSqlStore | undefined,
  endpoints: readonly string[],
): Promise<HostSqlStoreEvidence | undefined> {
  const store = given ?? (await findSqlStore(host, endpoints));
  if (store?.databaseFile === undefined) {
    return store && { ...store, files: undefined };
  }
  const { readSqliteFiles } = await import('../disk/sqlite-files.js');
  return { ...store, files: await readSqliteFiles(host, store.databaseFile) };
}
