/**
 * The record of a static pod's last run. The kubelet stores the spec that it has accepted in etcd, as a mirror pod, whose
 * annotation `kubernetes.io/config.hash` is the uid of the pod on this host.
 */

import { stat } from 'node:fs/promises';
import { type HostFiles, readText } from '../host-files.js';
import { readKubeletSettings } from '../kubelet/settings.js';
import { searchUnitJournal } from '../logs/journal.js';
import { findFiles, findRoot, isOfStaticPod, listPods } from '../logs/pod-log.js';
import type { Manifest } from '../manifests/manifest.js';
import type { YamlValue } from '../yaml/yaml-value.js';
import { comparePod, type Difference } from './compare-pod.js';
import { type MirrorPod, parseMirrorPod } from './mirror-pod.js';
import { type DataPaths, listDataFiles, StoredValues } from './stored-values.js';

export type ManifestProof =
  | { readonly kind: 'proven' }
  | { readonly kind: 'differs'; readonly differences: readonly Difference[] }
  /** The version that ran last is not in this data, so it may have run on other data. */
  | { readonly kind: 'superseded' }
  /** There is no record. */
  | { readonly kind: 'unknown'; readonly reason: string }
  /** The search for the record has timed out. */
  | { readonly kind: 'unread'; readonly reason: string };

export interface RecordSource {
  readonly host: HostFiles;
  /** The files of this host's member. Undefined if it has none. */
  readonly data: DataPaths | undefined;
  /** Returns undefined for a value that is no pod, for example an encrypted value. */
  readonly decodePod: (value: Uint8Array) => YamlValue | undefined;
  readonly signal: AbortSignal;
}

export interface StaticPodFile {
  readonly program: string;
  readonly manifest: Manifest;
}

/** `pod` is the name of the mirror pod, such as `etcd-m1`. */
async function namePod(host: HostFiles, { program, manifest }: StaticPodFile) {
  const [namespace = '', name] = (manifest.id ?? '').split('/');
  const override = (await readKubeletSettings(host)).get('hostnameOverride').value;
  const node = (override ?? (await readText(host, '/proc/sys/kernel/hostname'))).trim().toLowerCase();
  return { namespace, pod: `${name}-${node}`, program };
}

/** Yields the stored versions of the mirror pod, the newest first. */
async function* readMirrorPods(source: RecordSource, file: StaticPodFile): AsyncGenerator<MirrorPod> {
  const { host, data, decodePod, signal } = source;
  const { namespace, pod: name } = await namePod(host, file);
  const keyEnd = `/pods/${namespace}/${name}`;
  const files = data === undefined ? [] : await listDataFiles(data);
  for await (const value of new StoredValues([keyEnd], signal).read(files, keyEnd)) {
    const pod = decodePod(value);
    if (pod !== undefined) {
      yield parseMirrorPod(pod);
    }
  }
}

function judge({ manifest }: StaticPodFile, { pod }: MirrorPod): ManifestProof {
  const differences = comparePod(manifest.document, pod);
  return differences.length === 0 ? { kind: 'proven' } : { kind: 'differs', differences };
}

const noMirrorPod: ManifestProof = {
  kind: 'unknown',
  reason: 'the data on this host has no readable mirror pod of it',
};

/** Proves that a file is the version that ran last. @throws the reason of the signal */
export async function proveLastRun(source: RecordSource, file: StaticPodFile): Promise<ManifestProof> {
  const start = await readLastStart(source.host, file);
  let hasMirrorPod = false;
  for await (const mirror of readMirrorPods(source, file)) {
    hasMirrorPod = true;
    if (start === undefined || mirror.uid === start.uid) {
      const proof = judge(file, mirror);
      // An old data directory has the mirror pod of the old manifest that names it.
      return proof.kind === 'proven' && start === undefined && file.program === 'etcd'
        ? {
            kind: 'unknown',
            reason: 'it fits its data directory, but no log shows that it was the last to run',
          }
        : proof;
    }
  }
  return hasMirrorPod ? { kind: 'superseded' } : noMirrorPod;
}

/**
 * Proves that a file is the version that worked last, while another file runs in its place.
 * @throws the reason of the signal
 */
export async function proveLastWorking(source: RecordSource, file: StaticPodFile): Promise<ManifestProof> {
  let proof = noMirrorPod;
  for await (const mirror of readMirrorPods(source, file)) {
    proof = judge(file, mirror);
    if (proof.kind === 'proven' || mirror.isReady) {
      break;
    }
  }
  return proof;
}

export interface LastStart {
  readonly uid: string;
  /** Wall time at which this version first ran. Undefined if only the journal names it. */
  readonly sinceMs: number | undefined;
}

const journalTimeoutMs = 10_000;

/** Finds the version of a static pod that the kubelet has started last. Its uid is a hash of the manifest. */
export async function readLastStart(host: HostFiles, file: StaticPodFile): Promise<LastStart | undefined> {
  const { namespace, pod, program } = await namePod(host, file);
  const root = await findRoot(host);
  const names = (await listPods(host, root).catch(() => [])).filter(
    (name) => name.startsWith(`${namespace}_${pod}_`) && isOfStaticPod(name),
  );
  const runs = await Promise.all(names.map((name) => readRun(host, `${root}/${name}`, program)));
  const [last] = runs.flat().toSorted((one, other) => other.seenAtMs - one.seenAtMs);
  return last ?? (program === 'etcd' ? findInJournal(host) : undefined);
}

/**
 * The kubelet deletes the log files with the container, and leaves their directory for a while. The files of an
 * earlier version can last longer. A pod that never had a container has no directory for it.
 */
async function readRun(host: HostFiles, directory: string, program: string) {
  const readChangeTime = async (path: string): Promise<number | undefined> =>
    (await stat(await host.actualPath(path)).catch(() => undefined))?.mtimeMs;
  const sinceMs = await readChangeTime(directory);
  if (sinceMs === undefined || (await readChangeTime(`${directory}/${program}`)) === undefined) {
    return [];
  }
  const { files, writtenAtMs } = await findFiles(host, `${directory}/${program}`);
  return [{ uid: directory.slice(-32), sinceMs, seenAtMs: files.length > 0 ? writtenAtMs : sinceMs }];
}

/**
 * The kubelet removes the logs of a pod about a minute after its manifest. Its own log still names each volume that it
 * has mounted or unmounted as `host-path/UID-VOLUME`, and only the volumes of etcd are named after their pod.
 */
async function findInJournal(host: HostFiles): Promise<LastStart | undefined> {
  const pattern = /host-path\/([0-9a-f]{32})-etcd-data\b/u;
  const { parts } = await searchUnitJournal(host, 'kubelet', journalTimeoutMs, pattern.source);
  const uid = parts
    .flatMap(({ lines }) => lines)
    .flatMap(({ text }) => pattern.exec(text)?.[1] ?? [])
    .at(-1);
  return uid === undefined ? undefined : { uid, sinceMs: undefined };
}
