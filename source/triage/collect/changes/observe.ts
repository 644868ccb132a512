/** Compares the parts of this host that fail with their last working state. */

import { duration, hourMs } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { type HostFiles, readText } from '../../../host/host-files.js';
import { manifestDirectory } from '../../../host/manifests/directory.js';
import { listOperatorProcesses } from '../../../host/operator-processes.js';
import { scaleTimeout } from '../../../host/probe-budget.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../../kubernetes/encryption/decrypting-client.js';
import type { OpenKeyring } from '../../../kubernetes/encryption/keyring.js';
import { findObjectsRoot } from '../../../kubernetes/objects/find-root.js';
import {
  type Change,
  type Changes,
  isStaticPod,
  type Part,
  type StaticPod,
  staticPods,
} from '../../evidence/changes/evidence.js';
import { findLastRenewal, isReady, type Observed } from '../../evidence/changes/parts.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { readKubernetesHost } from '../kubernetes/host/read-host.js';
import { findChangedFile, findUnloadedFile } from './changed-file.js';
import { type Comparison, listKeys, type PodFile } from './context.js';
import { findKubeletError } from './log-errors.js';
import { compareManifest, findPodFile, reportUncompared } from './manifests.js';
import { listDataDirectories, ObjectHistory } from './object-history.js';

export interface ChangePorts {
  readonly host: HostFiles;
  readonly client: EtcdClient;
  readonly openKeyring?: OpenKeyring | undefined;
  /** The `--etcd-prefix` of this host's API server, if it has one. */
  readonly registryRoot?: string | undefined;
  readonly signal: AbortSignal;
  readonly nowMs: () => number;
}

/** Without etcd, a mirror pod that is older than the WAL is only found by reading the whole database. */
export const searchMaxMs = 40_000;

/**
 * Undefined while kubeadm changes the manifests, because it then replaces pods on purpose and rolls back by itself.
 * @param partLists for each problem, the failing part and the parts that it depends on. The headline's list comes first
 * @throws the reason of the signal
 */
export async function observeChanges(
  observed: Observed,
  partLists: readonly (readonly Part[])[],
  ports: ChangePorts,
): Promise<Changes | undefined> {
  const { host, nowMs } = ports;
  const [first = []] = partLists;
  const own = await readKubernetesHost(host);
  if (
    own === undefined ||
    (await listOperatorProcesses(host)).some(({ command }) => command.startsWith('kubeadm '))
  ) {
    return undefined;
  }
  const limit = AbortSignal.timeout(scaleTimeout(searchMaxMs));
  const signal = AbortSignal.any([ports.signal, limit]);
  const { etcd, kubernetes } = observed;
  const isResponding = findRespondingMembers(etcd).length > 0;
  const manifest = own.evidence.staticPods.find(({ program }) => program === 'etcd')?.path;
  const dataDirectories = await listDataDirectories(
    host,
    etcd,
    await readText(host, manifest ?? `${manifestDirectory}/etcd.yaml`),
  );
  const node =
    own.evidence.node?.name ?? (await readText(host, '/proc/sys/kernel/hostname')).trim().toLowerCase();
  const root = isResponding
    ? await findObjectsRoot(ports.client, likelyRoots(ports.registryRoot), signal).catch(() => undefined)
    : undefined;
  const registry =
    root === undefined
      ? undefined
      : { root, client: createDecryptingClient(ports.client, ports.openKeyring) };
  const keys = listKeys(node);
  const history = new ObjectHistory({ host, etcd, registry, dataDirectories, keys, signal, nowMs });
  const failedAtMs = isResponding
    ? findLastRenewal(first[0] ?? 'etcd', kubernetes)
    : dataDirectories[0]?.writtenAtMs;
  const comparison = { ...observed, host, own, node, history, dataDirectories, failedAtMs, nowMs: nowMs() };
  const withTimeoutFallback = <T>(reading: Promise<T>, fallback: () => T): Promise<T> =>
    reading.catch((error: unknown) =>
      limit.aborted && !ports.signal.aborted ? fallback() : Promise.reject(error),
    );
  const failing = new Set(partLists.flatMap(([part]) => part ?? []));
  const complaints: Partial<Record<StaticPod, string>> = {};
  const changes: (Change | undefined)[] = [];
  for (const file of await listPodFiles(comparison, new Set(partLists.flat()))) {
    const kubeletError =
      isReady(file.program, comparison) && !failing.has(file.program)
        ? undefined
        : await findKubeletError(comparison, file);
    Object.assign(complaints, kubeletError && { [file.program]: kubeletError.text });
    if (isLongUnchanged(comparison, file, failing)) {
      continue;
    }
    const late = `its mirror pod was not found within ${duration(searchMaxMs)}`;
    changes.push(
      await withTimeoutFallback(compareManifest(comparison, file, kubeletError), () =>
        reportUncompared(comparison, file, late),
      ),
    );
  }
  changes.push(...(await Promise.all([...failing].map((part) => findUnloadedFile(comparison, part)))));
  // Other files are searched only for the headline, and only if no manifest explains it. The time of the first failure
  // does not apply to the other findings.
  if (
    !changes.some(
      (each) =>
        each?.kind === 'manifest' && each.state !== 'became-ready' && !each.doubt && each.part === first[0],
    )
  ) {
    const parts = first.filter((part, index) => index === 0 || !isStaticPod(part));
    changes.push(await withTimeoutFallback(findChangedFile(comparison, parts), () => undefined));
  }
  return { changes: changes.filter((each) => each !== undefined), failedAtMs, complaints };
}

async function listPodFiles(comparison: Comparison, parts: ReadonlySet<Part>): Promise<readonly PodFile[]> {
  const files = await Promise.all(
    staticPods.filter((each) => parts.has(each)).map((each) => findPodFile(comparison, each)),
  );
  return files.filter((file) => file !== undefined);
}

/** The kubelet applies a manifest at once, so a file that is much older than the failure has worked. */
function isLongUnchanged(
  { failedAtMs, nowMs }: Comparison,
  { program, changedAtMs = nowMs }: PodFile,
  failing: ReadonlySet<Part>,
): boolean {
  return (failedAtMs ?? nowMs) - changedAtMs >= (failing.has(program) ? 30 * 24 : 1) * hourMs;
}
