/** Compares the kubelet and the container runtime with what the cluster has recorded of them. */

import { minuteMs } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { readFileTimes } from '../../../host/file-times.js';
import { type HostFiles, listNames, readText } from '../../../host/host-files.js';
import { instanceFile } from '../../../host/kubelet/kubeadm-paths.js';
import { readUnitJournal } from '../../../host/logs/journal.js';
import { findRuns } from '../../../host/logs/runs.js';
import { readPackageVersion } from '../../../host/program-version.js';
import { containerdFile, readContainerdFiles } from '../../../host/runtime-files.js';
import {
  isEmpty,
  listDifferences,
  type Schema,
  type YamlDifference,
} from '../../../host/yaml/differences.js';
import { parseValidYaml } from '../../../host/yaml/read-yaml.js';
import { restoreText } from '../../../host/yaml/restore-text.js';
import { loadYamlFile } from '../../../host/yaml/yaml-file.js';
import {
  findYamlValue,
  itemsOf,
  textOf,
  type YamlMap,
  type YamlValue,
} from '../../../host/yaml/yaml-value.js';
import { findLineEdits } from '../../../keyspace/history/line-edits.js';
import { listDiffLines, listSedArguments } from '../../evidence/changes/diff-lines.js';
import type { FileChange, FileFault } from '../../evidence/changes/evidence.js';
import { type Comparison, isShortlyBefore, kubeletConfigKey, nodeKey } from './context.js';
import { type Errors, isNamed, readErrors } from './log-errors.js';

const kubeletSchema: Schema = {
  // kubeadm sets it on each node that runs systemd-resolved.
  isIgnored: (names) => names.join() === 'resolvConf',
  isDefault: () => false,
  mayBeAdded: () => false,
  normalize: (_, text) => text,
  isText: ([first = '']) => /^eviction|Reserved$/u.test(first),
};

/** A longer list of differences says nothing about the failure. */
const linesMax = 8;

const differs = 'it differs from the ConfigMap kubelet-config';

/**
 * kubeadm writes the file from the ConfigMap `kubelet-config` and the node's own `instance-config.yaml`. Its patches and
 * edits by hand give a node further settings, so a difference alone is no mistake.
 */
export async function compareKubeletConfig(
  { host, history }: Comparison,
  change: FileChange,
): Promise<FileChange> {
  const stored = textOf(findYamlValue(await history.readLast(kubeletConfigKey), 'data', 'kubelet')) ?? '';
  const [file, instance] = await Promise.all([
    loadYamlFile(host, change.path),
    loadYamlFile(host, instanceFile),
  ]);
  const ofCluster = parseSettings(stored);
  if (ofCluster === undefined) {
    return { ...change, detail: 'its earlier state is gone: the ConfigMap kubelet-config was not found' };
  }
  if (!(file.document instanceof Map)) {
    return undoSyntaxError(change, file.text, stored);
  }
  const endpoint = 'containerRuntimeEndpoint';
  const ownEndpoint = findYamlValue(instance.document, endpoint) ?? findYamlValue(file.document, endpoint);
  const wanted = new Map<string, YamlValue>([
    ...ofCluster,
    ...(ownEndpoint ? [[endpoint, ownEndpoint] as const] : []),
  ]);
  const faults = await listFaults(host, change, file.document, wanted);
  if (faults.length > 0) {
    return undoFaults(change, file.text, wanted, faults);
  }
  const lines = listDiffLines(restoreText(file.text, wanted, kubeletSchema) ?? file.text, file.text);
  return change.isCause || lines.length === 0 || lines.length > linesMax
    ? change
    : { ...change, lines, detail: `${differs}, perhaps on purpose` };
}

function parseSettings(text: string): YamlMap | undefined {
  const document = parseValidYaml(text);
  return document instanceof Map ? document : undefined;
}

/** Each attempt parses the file again. */
const attemptsMax = 20;

/** Puts back the indentation and punctuation of one place, if the file is then valid. All keys and values stay. */
function undoSyntaxError(change: FileChange, text: string, stored: string): FileChange {
  const [own, ofCluster] = [text.split('\n'), stored.split('\n')];
  const omitSyntax = (line: string): string => line.replaceAll(/[\s:"'[\]{}]/gu, '');
  const restored = findLineEdits(own, ofCluster)
    .filter(({ beforeFrom, beforeTo, afterFrom, afterTo }) => beforeTo > beforeFrom && afterTo > afterFrom)
    .slice(0, attemptsMax)
    .map(({ beforeFrom, beforeTo, afterFrom, afterTo }) => {
      const earlier = new Map(ofCluster.slice(afterFrom, afterTo).map((line) => [omitSyntax(line), line]));
      const place = own.slice(beforeFrom, beforeTo).map((line) => earlier.get(omitSyntax(line)) ?? line);
      return [...own.slice(0, beforeFrom), ...place, ...own.slice(beforeTo)].join('\n');
    })
    .find((each) => parseSettings(each) !== undefined);
  return restored === undefined
    ? change
    : {
        ...change,
        lines: listDiffLines(restored, text),
        detail: differs,
        fault: blameLines(text, restored, 'kubelet'),
      };
}

/** Lists the differences that explain the failure. */
async function listFaults(
  host: HostFiles,
  { changedAtMs = 0 }: FileChange,
  own: YamlValue,
  wanted: YamlMap,
): Promise<readonly YamlDifference[]> {
  const differences = listDifferences(own, wanted, kubeletSchema);
  const errors = (await readErrors(host, 'kubelet')).fatal
    .filter(({ atMs = 0 }) => atMs >= changedAtMs - 1_000)
    // The error for a missing `kind` continues with the whole file.
    .map(({ message }) => message.replace(/ is missing in .*/su, ''));
  if (errors.length > 0) {
    return differences.filter((each) => errors.some((error) => isNamed(each, error)));
  }
  // The kubelet logs no error if it looks for the static pods in the wrong place.
  const hasPods = async (settings: YamlValue): Promise<boolean> => {
    const path = textOf(findYamlValue(settings, 'staticPodPath'));
    return (
      path !== undefined && ((await listNames(host, path)).length > 0 || (await readText(host, path)) !== '')
    );
  };
  return !(await hasPods(own)) && (await hasPods(wanted))
    ? differences.filter(({ names, wantedKey }) => (wantedKey ?? names.join()) === 'staticPodPath')
    : [];
}

function undoFaults(
  change: FileChange,
  text: string,
  wanted: YamlMap,
  faults: readonly YamlDifference[],
): FileChange {
  const keys = faults.flatMap(({ names, wantedKey }) =>
    wantedKey === undefined ? [names] : [names, names.with(-1, wantedKey)],
  );
  const isIgnored = (names: readonly string[]): boolean =>
    !keys.some((key) => key.every((name, depth) => name === (names[depth] ?? name)));
  const restored = restoreText(text, wanted, { ...kubeletSchema, isIgnored }) ?? text;
  const lines = listDiffLines(restored, text);
  // A setting that the ConfigMap lacks cannot be undone, because its earlier value is unknown, and the node may need it.
  const canUndo = faults.every(
    (each) =>
      each.wantedKey !== undefined ||
      (each.wanted !== undefined && (typeof each.own === 'string' || isEmpty(each.own))),
  );
  return lines.length === 0
    ? { ...change, isCause: true }
    : {
        ...change,
        lines,
        isCause: true,
        detail: differs,
        fault: canUndo ? blameLines(text, restored, 'kubelet') : undefined,
      };
}

const blameLines = (text: string, restored: string, unit: 'kubelet' | 'containerd'): FileFault => ({
  kind: 'wrong-settings',
  unit,
  reverseDiff: listSedArguments(text, restored),
});

/** Compares the installed kubelet with the version in the Node, which is the last version that reported. */
export async function compareKubeletVersion(
  { host, history, node }: Comparison,
  change: FileChange,
): Promise<FileChange> {
  const earlier = textOf(
    findYamlValue(await history.readLast(nodeKey(node)), 'status', 'nodeInfo', 'kubeletVersion'),
  );
  // A kubelet that rejects a flag ends before it logs its version.
  const logged = findRuns(await readUnitJournal(host, 'kubelet'))
    .flatMap(({ entries }) => entries)
    .filter(({ atMs = 0 }) => atMs >= (change.changedAtMs ?? 0))
    .map(({ message }) => /kubeletVersion="(v[\w.+-]{1,40})"/u.exec(message)?.[1]);
  const packaged = await readPackageVersion(host, 'kubelet');
  const present = logged.findLast(Boolean) ?? (packaged && `v${packaged}`);
  return earlier === undefined || present === undefined || earlier === present
    ? change
    : {
        ...change,
        detail: safeText(`the kubelet has version ${present} now, and last worked as ${earlier}`),
      };
}

export const listUnread = (path: string | undefined): readonly string[] =>
  path === undefined ? [] : [`${safeText(path)} cannot be read, so its settings and imports are unknown`];

/** The kubelet retries a sandbox every few seconds. */
const sandboxErrorAgeMaxMs = 2 * minuteMs;

/** containerd 2.3 reports a plain failed pull, so only the request shows that the image is the sandbox's. */
const sandboxImageError =
  /(?:failed to get sandbox|(?:Run|Create)PodSandbox.{0,1000}?failed to pull) image \\*"([\w./:@-]{1,200})/u;

/** Compares the sandbox image that containerd asks for with the images that the Node has reported. */
export async function findMissingSandbox(
  comparison: Comparison,
  errors: readonly Errors[],
): Promise<FileChange | undefined> {
  const { host, history, node, nowMs } = comparison;
  const image = errors
    .flatMap(({ others }) => others)
    .filter(({ atMs = 0 }) => nowMs - atMs < sandboxErrorAgeMaxMs)
    .map(({ message }) => sandboxImageError.exec(message)?.[1])
    .find(Boolean);
  if (image === undefined) {
    return undefined;
  }
  const [present] = itemsOf(findYamlValue(await history.readLast(nodeKey(node)), 'status', 'images'))
    .flatMap((each) => itemsOf(findYamlValue(each, 'names')).map(String))
    .filter((name) => /^[\w./:-]*\bpause:[\w.-]+$/u.test(name) && name !== image);
  const { files, unread } = await readContainerdFiles(host);
  const { path, text } = files.findLast((file) =>
    [`"${image}"`, `'${image}'`].some((quoted) => file.text.includes(quoted)),
  ) ?? { path: unread ?? containerdFile, text: '' };
  const restored =
    present === undefined
      ? text
      : text.replace(`"${image}"`, `"${present}"`).replace(`'${image}'`, `'${present}'`);
  const lines = listDiffLines(restored, text);
  const editedAtMs = (await readFileTimes(host, path))?.editedAtMs ?? 0;
  const has = present === undefined ? [] : [`its Node lists ${present}`];
  return {
    kind: 'file',
    part: 'runtime',
    path,
    changedAtMs: isShortlyBefore(editedAtMs, comparison) ? editedAtMs : undefined,
    lines,
    isCause: true,
    detail: [
      `containerd needs the sandbox image ${image}, which this host lacks and cannot pull`,
      ...has,
      ...listUnread(unread),
    ],
    fault: lines.length > 0 ? blameLines(text, restored, 'containerd') : { kind: 'missing-image', image },
  };
}
