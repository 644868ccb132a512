/** Compares a manifest with the record of its pod's last run, in the data of this host's member. */

import { duration } from '../../../base/text/quantities.js';
import type { HostEtcd } from '../../../etcd/distributions/installation.js';
import type { HostFiles } from '../../../host/host-files.js';
import {
  type ManifestProof,
  proveLastRun,
  type RecordSource,
  type StaticPodFile,
} from '../../../host/last-run/last-run.js';
import { readManifest } from '../../../host/manifests/manifest.js';
import { listMovedManifests, type MovedManifest } from '../../../host/manifests/moved-copies.js';
import { findDataPaths } from '../../../host/member-data/member-data.js';
import { noteGap, scaleTimeout } from '../../../host/probe-budget.js';
import type { YamlValue } from '../../../host/yaml/yaml-value.js';
import { describeValue } from '../../../kubernetes/codec/describe.js';
import { isList, isMap, type KubeTree } from '../../../kubernetes/codec/tree.js';

export interface ProofTask {
  readonly host: HostFiles;
  readonly etcd: HostEtcd | undefined;
  readonly signal: AbortSignal;
  readonly readMaxMs?: number;
}

/** The time for finding the mirror pod. The whole database is read if the WAL does not have that pod. */
const usualMaxMs = 60_000;
/** The shorter time for triage, which refers to `repair` if the search does not finish. */
export const adviceMaxMs = 1_500;

function toYaml(tree: KubeTree): YamlValue {
  if (isMap(tree)) {
    return new Map([...tree].map(([key, value]) => [key, toYaml(value)]));
  }
  return isList(tree) ? tree.map(toYaml) : tree === null ? null : String(tree);
}

/** Undefined for a value that is no object of Kubernetes, for example an encrypted value. */
export function decodeObject(value: Uint8Array): YamlValue | undefined {
  const described = describeValue(value);
  return described.kind === 'object' ? toYaml(described.tree) : undefined;
}

/** @throws the reason of the signal */
export async function proveManifest(
  { host, etcd, signal, readMaxMs = usualMaxMs }: ProofTask,
  file: StaticPodFile,
  prove: (source: RecordSource, file: StaticPodFile) => Promise<ManifestProof> = proveLastRun,
): Promise<ManifestProof> {
  const limit = AbortSignal.timeout(scaleTimeout(readMaxMs));
  const data =
    etcd?.dataDirectory === undefined
      ? undefined
      : await findDataPaths(host, etcd.dataDirectory, etcd.walDirectory);
  return prove({ host, data, decodePod: decodeObject, signal: AbortSignal.any([signal, limit]) }, file).catch(
    (error: unknown) => {
      if (!limit.aborted) {
        throw error;
      }
      noteGap({ probe: 'the search for the mirror pod', hides: 'member', isTentative: true });
      return {
        kind: 'unread',
        reason: `its mirror pod was not found within ${duration(scaleTimeout(readMaxMs))}`,
      };
    },
  );
}

/** Undefined unless the manifest of this host's member is parked. Never rejects. */
export async function proveParkedManifest(task: ProofTask): Promise<ManifestProof | undefined> {
  const path = task.etcd?.parkedManifest;
  return path === undefined
    ? undefined
    : proveManifest(task, { program: 'etcd', manifest: await readManifest(task.host, path) }).catch(() => ({
        kind: 'unread' as const,
        reason: 'the search for its mirror pod has failed',
      }));
}

/** Returns the copy that ran last, or else the copy that was moved last. An outdated copy counts only if it is proven. */
export async function chooseMovedManifest(
  task: ProofTask,
  program: string,
): Promise<{ readonly manifest: MovedManifest; readonly proof: ManifestProof } | undefined> {
  const copies = await listMovedManifests(task.host, program);
  const judged = [];
  for (const manifest of copies.filter(
    ({ text }, index) => copies.findIndex((each) => each.text === text) === index,
  )) {
    const proof = await proveManifest(task, { program, manifest });
    if (proof.kind === 'proven') {
      return { manifest, proof };
    }
    judged.push({ manifest, proof });
    if (proof.kind !== 'differs') {
      break;
    }
  }
  return judged.find(({ manifest }) => !manifest.isOutdated);
}
