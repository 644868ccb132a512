/** Compares the manifest of a static pod with the last mirror pod that was ready. */

import { formatList } from '../../../base/text/format-list.js';
import { minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { readFileTimes } from '../../../host/file-times.js';
import { podSchema } from '../../../host/last-run/mirror-pod.js';
import { readComponentRuns } from '../../../host/logs/component-log.js';
import { findFailedRun, hasListened, type Run } from '../../../host/logs/runs.js';
import { findManifestDirectory } from '../../../host/manifests/directory.js';
import { type Manifest, readManifest } from '../../../host/manifests/manifest.js';
import { listMovedManifests } from '../../../host/manifests/moved-copies.js';
import { parseYaml } from '../../../host/yaml/read-yaml.js';
import { formatYaml, restoreText } from '../../../host/yaml/restore-text.js';
import { findYamlValue, type YamlValue } from '../../../host/yaml/yaml-value.js';
import {
  type DiffLine,
  listDiffLines,
  omitComment,
  quoteFileLine,
} from '../../evidence/changes/diff-lines.js';
import {
  type Change,
  isController,
  type ManifestChange,
  type StaticPod,
} from '../../evidence/changes/evidence.js';
import { findLastRenewal, isReady } from '../../evidence/changes/parts.js';
import { findRespondingMembers } from '../../evidence/cluster/responding-members.js';
import { listFacts, mapObservations } from '../../evidence/facts.js';
import { findHostEtcd } from '../../evidence/host/own-member.js';
import { findComponent, leaseTakeoverMs } from '../../evidence/kubernetes/host-state.js';
import { type Comparison, isShortlyBefore, type PodFile } from './context.js';
import { findEditFault } from './edit-fault.js';
import { findLastWorking } from './last-working.js';
import type { KubeletError } from './log-errors.js';
import { type Edit, findEdit, findOtherCause, listMissingArguments, nameArguments } from './operator-edit.js';
import { assessRevert } from './revert-risks.js';

/**
 * Reads the program's manifest. Undefined if the file was moved or has copies next to it, because other rules report
 * that.
 */
export async function findPodFile(
  { host, own, etcd }: Comparison,
  program: StaticPod,
): Promise<PodFile | undefined> {
  const pod = own.evidence.staticPods.find((each) => each.program === program);
  if (pod !== undefined && pod.state.kind !== 'missing') {
    const changedAtMs = (await readFileTimes(host, pod.path))?.changedAtMs;
    const manifest = await readManifest(host, pod.path);
    return pod.ignored?.length || manifest.readError !== undefined
      ? undefined
      : { program, manifest, changedAtMs };
  }
  const isLost =
    program === 'etcd'
      ? findHostEtcd(etcd) === undefined && findRespondingMembers(etcd).length === 0
      : pod !== undefined;
  const path = `${await findManifestDirectory(host)}/${program}.yaml`;
  return isLost && (await listMovedManifests(host, program)).every(({ isOutdated }) => isOutdated)
    ? { program, manifest: await readManifest(host, path), changedAtMs: undefined }
    : undefined;
}

/** @throws the abort reason of the search */
export async function compareManifest(
  comparison: Comparison,
  file: PodFile,
  kubeletError: KubeletError | undefined,
): Promise<Change | undefined> {
  const { program: part, manifest, changedAtMs } = file;
  const common = { part, path: manifest.path, changedAtMs };
  // The kubelet keeps two runs of each version, until it collects the version's containers.
  const log = await readComponentRuns(comparison.host, part, 6);
  const last = await findLastWorking(comparison, file, log);
  if (last === undefined) {
    return undefined;
  }
  if (last === 'gone') {
    return reportUncompared(comparison, file, 'its earlier state is gone from etcd and its backups');
  }
  const runs = log.runs.slice(-2).filter(({ startMs = 0 }) => startMs >= (changedAtMs ?? 0) - 1_000);
  const error = [findFailedRun(runs)?.fatal?.message, kubeletError?.text].join(' ');
  const edit = await findEdit(comparison, file, last.object, error);
  const written = buildEarlierText(manifest, edit);
  const assessment = await assessRevert(comparison, file, written.restored, last, runs);
  if (assessment === undefined) {
    return undefined;
  }
  const { isOtherMinor, otherData, ...rest } = assessment;
  const hasServed = last.hasWorked || runs.some((run) => part === 'etcd' && run.hasServed);
  // A controller is called ready as soon as it listens, so its lease shows whether it has worked.
  const hasWorked =
    (last.hasWorked && !(isController(part) && isIdleSince(comparison, file))) || (isOtherMinor && hasServed);
  const state = hasWorked ? 'became-ready' : await judgeStart(comparison, file, runs, kubeletError);
  if (state === 'became-ready' && !isShortlyBefore(changedAtMs ?? 0, comparison)) {
    return undefined;
  }
  const otherCause = await findOtherCause(comparison, file, edit, last.object, error);
  // After a switch of the data directory, the doubt that the mirror pod is older than the data always holds. It adds
  // nothing to the risk of the switch.
  const recordDoubt = assessment.data?.present === undefined ? (otherData ?? last.doubt) : undefined;
  const doubts = listFacts(recordDoubt, edit.doubt, describeOmitted(edit, written.restored), otherCause);
  return {
    kind: 'manifest',
    ...common,
    ...written,
    ...rest,
    state,
    text: manifest.text,
    hasForcedCluster: listMissingArguments(edit.earlier, omitForcedCluster(edit.earlier)).length > 0,
    editFault: await findEditFault(comparison, file, { ...written, error, hasOtherData: Boolean(otherData) }),
    doubt: doubts.length === 0 ? undefined : mapObservations(doubts, safeText),
    isOutranked: otherCause !== undefined,
    isUpgraded:
      isOtherMinor && (state === 'became-ready' || last.isSuperseded || hasResponded(comparison, file, runs)),
  };
}

/**
 * True if the new API server has listened, because it accepts writes even while it is not ready.
 * @param runs the runs since the change
 */
function hasResponded({ kubernetes }: Comparison, { program }: PodFile, runs: readonly Run[]): boolean {
  const readiness = kubernetes?.hostApiServer?.readiness;
  const isResponding = readiness?.kind === 'not-ready' && !readiness.checks.includes('shutdown');
  return program === 'kube-apiserver' && runs.some((run) => isResponding || hasListened(run));
}

/** Says that the file cannot be compared, if it may have been changed. */
export function reportUncompared(
  comparison: Comparison,
  { program, manifest, changedAtMs }: PodFile,
  reason: string,
): Change | undefined {
  const isDoubtful =
    changedAtMs === undefined || manifest.rejection !== undefined || isShortlyBefore(changedAtMs, comparison);
  return isDoubtful && !isReady(program, comparison)
    ? {
        kind: 'file',
        part: program,
        path: manifest.path,
        changedAtMs,
        lines: [],
        isCause: false,
        isUncompared: true,
        detail: safeText(reason),
      }
    : undefined;
}

/** Removes `--force-new-cluster`. A revert must never restore that flag, even if the version with it has worked. */
function omitForcedCluster(value: YamlValue): YamlValue {
  if (value instanceof Map) {
    return new Map([...value].map(([key, inner]) => [key, omitForcedCluster(inner)]));
  }
  return Array.isArray(value)
    ? value.filter((item) => !String(item).startsWith('--force-new-cluster')).map(omitForcedCluster)
    : value;
}

/** Checks the text that a revert writes, so that no step before it can drop an argument unnoticed. */
function describeOmitted({ earlier }: Edit, restored: string): string | undefined {
  const flags = nameArguments(listMissingArguments(omitForcedCluster(earlier), parseYaml(restored)));
  return flags.length === 0
    ? undefined
    : `going back leaves out ${formatList(flags)}, which the mirror pod has`;
}

function buildEarlierText(
  { text, problemLine }: Manifest,
  { earlier, schema }: Edit,
): Pick<ManifestChange, 'restored' | 'isRebuilt' | 'lines'> {
  const wanted = omitForcedCluster(earlier);
  const edited = restoreText(text, wanted, schema);
  if (edited !== undefined) {
    return { restored: edited, isRebuilt: false, lines: listDiffLines(edited, text) };
  }
  // A default that the file has spelled out is kept, so that only the damaged lines differ.
  const written = new Set(text.split('\n').map((line) => line.replace(/^[ -]+/u, '').trimEnd()));
  const restored = formatYaml(wanted, {
    ...podSchema,
    isDefault: (key, parent) =>
      podSchema.isDefault(key, parent) && !written.has(`${key}: ${String(parent.get(key))}`),
  });
  return {
    restored,
    isRebuilt: true,
    lines: text.trim() === '' ? [] : listDamagedLines(restored, text, problemLine),
  };
}

/** More differing lines than this mean that the file has another layout than kubeadm's. */
const damagedMax = 12;

function listDamagedLines(
  restored: string,
  text: string,
  problemLine: number | undefined,
): readonly DiffLine[] {
  const lines = text.split('\n');
  const damaged = listDiffLines(restored, lines.map(omitComment).join('\n')).filter(
    ({ sign, number }) =>
      sign === '-' || !/^\s*(?:#|$|status: \{\}|creationTimestamp: null)/u.test(lines[number - 1] ?? ''),
  );
  if (damaged.length > damagedMax) {
    return problemLine === undefined ? [] : [quoteFileLine(text, problemLine)];
  }
  // The lines next to the syntax error come first, because the screen may have room for only a few.
  const isNear = (line: DiffLine): boolean =>
    problemLine !== undefined && Math.abs(line.number - problemLine) <= 1;
  return [...damaged.filter(isNear), ...damaged.filter((line) => !isNear(line))];
}

/**
 * True if the renewals of the program's lease, or of the leases that depend on it, stopped around the time of the
 * change.
 */
function isIdleSince({ kubernetes }: Comparison, { program, changedAtMs = 0 }: PodFile): boolean {
  const sinceChangeMs = (findLastRenewal(program, kubernetes) ?? Number.NaN) - changedAtMs;
  return sinceChangeMs > -20_000 && sinceChangeMs < minuteMs;
}

/** The kubelet has needed up to two minutes to replace a pod. */
const startMaxMs = 3 * minuteMs;

/** Returns the time after which the kubelet gives up on a container that has not started. 0 without a startup probe. */
function findStartupTime({ containers }: Manifest, program: StaticPod): number {
  const { spec } =
    containers.find((each) => findYamlValue(each.spec, 'name') === program) ?? containers[0] ?? {};
  const probe = findYamlValue(spec, 'startupProbe');
  const read = (key: string, usual: number): number => Number(findYamlValue(probe, key)) || usual;
  return probe
    ? (read('initialDelaySeconds', 0) + read('failureThreshold', 3) * read('periodSeconds', 10)) * 1_000
    : 0;
}

/**
 * Says whether the changed pod has failed. A new pod gets a grace period, because the old pod must end, and an image
 * may be pulled.
 * @param runs the runs since the change
 */
async function judgeStart(
  comparison: Comparison,
  file: PodFile,
  runs: readonly Run[],
  kubeletError: KubeletError | undefined,
): Promise<ManifestChange['state']> {
  const { host, own, nowMs, kubernetes } = comparison;
  const { program, manifest, changedAtMs = 0 } = file;
  const hasFault = own.evidence.staticPods.some(
    (pod) => pod.program === program && pod.state.kind !== 'there',
  );
  if (kubeletError?.isFinal || hasFault || changedAtMs === 0) {
    return 'failed';
  }
  const failed = findFailedRun(runs);
  const ranMs = nowMs - (runs[0]?.startMs ?? nowMs);
  const isOfController = isController(program);
  // A controller passes its health check before it has reached the API server.
  if (
    runs.length > 0 &&
    failed === undefined &&
    isReady(program, comparison) &&
    !isIdleSince(comparison, file)
  ) {
    return isOfController && ranMs < leaseTakeoverMs ? 'starting' : 'became-ready';
  }
  // A program also fails while another program that it needs is being replaced, or its predecessor holds its port.
  const needed = own.evidence.staticPods.filter(
    (pod) =>
      pod.path !== manifest.path &&
      (pod.program === 'etcd' || (isOfController && pod.program === 'kube-apiserver')),
  );
  const times = await Promise.all(needed.map(({ path }) => readFileTimes(host, path)));
  const isAlone = times.every((each) => nowMs - (each?.editedAtMs ?? 0) > startMaxMs);
  const message = failed?.fatal?.message ?? '';
  const mayPass =
    /connection refused|deadline exceeded|timeout|forbidden|leaderelection|PostStartHook/iu.test(message);
  const hasFailed = message !== '' && !message.includes('address already in use') && (isAlone || !mayPass);
  // A controller that passes its health check has started, and only waits for its lease.
  const hasStarted = isOfController && kubernetes && findComponent(kubernetes, program)?.state === 'healthy';
  // An earlier run without a fatal log line was killed, for example for lack of memory or by its probe.
  const hasEnded = failed !== undefined || runs.slice(0, -1).some(({ fatal }) => fatal === undefined);
  const startupMs = hasStarted || hasEnded || runs.length === 0 ? 0 : findStartupTime(manifest, program);
  const isOverdue = isAlone && ranMs > Math.max(startupMs, (isOfController ? 1 : 2) * leaseTakeoverMs);
  return hasFailed || isOverdue || nowMs - changedAtMs > startMaxMs + startupMs ? 'failed' : 'starting';
}
