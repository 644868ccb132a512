/** Finds the errors that a running kubelet logs about the pod of etcd, or about another static pod. */

import { minuteMs } from '../../../../base/text/quantities.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import type { Entry } from '../../../../host/logs/entry.js';
import { readLogFile, readWriteTime } from '../../../../host/logs/log-file.js';
import { findRuns, type Run } from '../../../../host/logs/runs.js';
import { kubeletMessages, podMessages } from '../../../causes/host.js';
import { matchesMessage } from '../../../causes/known-cause.js';
import { findCause, type StartCause } from '../../../evidence/start/cause.js';
import { checkWitnesses, type FactChecks, type PodFact } from '../../../evidence/start/witness.js';
import type { SupervisorContext } from './context.js';

/**
 * The kubelet repeats an error about a pod at least every five minutes, and an error about the runtime every few
 * seconds.
 */
const agesMaxMs = { pod: 10 * minuteMs, runtime: minuteMs / 2 };

/** Returns the name of the control plane's pod that a line is about. Kubelets before 1.21 write `NAME_NAMESPACE(UID)`. */
const findPodName = (message: string): string =>
  /pod="(?:kube-system|openshift-etcd)\/([^"]+)|"([^"\s]+)_(?:kube-system|openshift-etcd)\(/u
    .exec(message)
    ?.slice(1)
    .find(Boolean) ?? '';

const isAboutEtcd = (message: string): boolean =>
  /^etcd-(?!manager-events|guard)/u.test(findPodName(message)) || message.includes('Container etcd ');

/**
 * True for an error about the manifest. An error about an empty file is ignored, because cp and some editors empty a
 * file before they write it.
 */
const isAboutFile = (message: string, manifest: string): boolean =>
  message.includes(manifest) && !/watch event.*missing in 'null'/u.test(message);

/** `kubeletRun` is the last run in the journal of the kubelet's unit. */
export async function findPodErrorCauses(
  context: SupervisorContext,
  kubeletRun: Run | undefined,
): Promise<readonly StartCause[]> {
  const { host, etcd, runs, nowMs } = context;
  const { kubelet, manifest = '/pod-manifests/etcd.yaml' } = supervisorOf(etcd);
  const run =
    kubelet?.childLog === undefined ? kubeletRun : findRuns(await readLogFile(host, kubelet.childLog)).at(-1);
  // An error from before the last edit of the manifest is about another pod.
  const sinceMs = Math.max(nowMs - agesMaxMs.pod, (await readWriteTime(host, manifest)) - 1_000);
  const isCurrent = (id: string, { message, atMs = 0 }: Entry): boolean => {
    if (id === 'runtime-down') {
      return nowMs - atMs < agesMaxMs.runtime;
    }
    const isOfPod = id === 'invalid-manifest' ? isAboutFile(message, manifest) : isAboutEtcd(message);
    return atMs >= sinceMs && isOfPod;
  };
  for (const [id, known] of Object.entries({
    'runtime-down': kubeletMessages['runtime-down'],
    ...podMessages,
  })) {
    const claims = (run?.entries ?? [])
      .filter((entry) => isCurrent(id, entry) && matchesMessage(known, entry.message))
      .flatMap((entry) => {
        const shown = id === 'pod-not-created' || id === 'image-missing' ? shorten(entry) : entry;
        return findCause({ [id]: known }, run?.source ?? '', shown, entry.message) ?? [];
      });
    const { causes } = checkWitnesses(claims, listPodChecks(runs));
    if (causes.length > 0) {
      return causes.slice(-1);
    }
  }
  return [];
}

function listPodChecks(runs: readonly Run[]): FactChecks<PodFact, StartCause> {
  const [last, before] = [runs.at(-1), runs.at(-2)];
  const endMs = last?.endMs ?? 0;
  const objectUnless = (isTrue: boolean, reason: string) => (isTrue ? undefined : { reason });
  return {
    'no-later-run': ({ atMs = 0 }) => objectUnless(atMs > endMs, 'etcd has run since'),
    'stopped-then': ({ atMs = 0 }) =>
      objectUnless(
        last?.isStopped === true && Math.abs(endMs - atMs) < minuteMs,
        'etcd was not stopped then',
      ),
    'stopped-twice': () =>
      objectUnless(
        last?.isStopped === true && before?.isStopped === true && before.pod === last.pod,
        'its last two runs were not stopped',
      ),
  };
}

/** Finds the kubelet's last line that says why it does not start the containers of a static pod. */
export function findStartError(
  entries: readonly Entry[],
  {
    program,
    manifest,
    sinceMs,
  }: { readonly program: string; readonly manifest: string; readonly sinceMs: number },
): Entry | undefined {
  const { 'invalid-manifest': invalid, 'image-missing': image, 'pod-not-created': notCreated } = podMessages;
  const entry = entries.findLast(
    ({ message, atMs = 0 }) =>
      atMs >= sinceMs &&
      (findPodName(message).startsWith(`${program}-`)
        ? matchesMessage(image, message) || matchesMessage(notCreated, message)
        : isAboutFile(message, manifest) && matchesMessage(invalid, message)),
  );
  return entry && shorten(entry);
}

const shortMax = 160;

/** The kubelet nests the errors of the runtime, and escapes their quotes at each level. The first and the last say the most. */
function shorten(entry: Entry): Entry {
  const text = entry.message
    .replaceAll(/\\*"/gu, '')
    .replace(/^Error syncing pod(?: \S+ \S+)?, skipping: failed to \w+ for \S+ with /u, '')
    .replaceAll(/rpc error: code = \w+ desc = /gu, '')
    .replaceAll(/ pod(?:UID)?=\S+/gu, '');
  // A lack of resources ends with a list such as `[(res: cpu, q: 900)]`.
  const parts = text.split(/(?<!\(res|, q): /u);
  const isLong = text.length > shortMax && parts.length > 4;
  return { ...entry, message: isLong ? [...parts.slice(0, 2), '…', ...parts.slice(-2)].join(': ') : text };
}
