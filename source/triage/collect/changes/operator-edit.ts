/**
 * Separates the operator's edit of a manifest from the differences that defaults and admission have put into its mirror
 * pod, and checks whether that edit explains the failure.
 */

import { formatList } from '../../../base/text/format-list.js';
import { countEdits } from '../../../base/text/nearest-word.js';
import { readFileTimes } from '../../../host/file-times.js';
import { findNamed, isOtherRegistry, listSentFields } from '../../../host/last-run/admission.js';
import { podSchema, toManifest } from '../../../host/last-run/mirror-pod.js';
import { listContainers } from '../../../host/manifests/pod.js';
import {
  listDifferences,
  nameItem,
  type Schema,
  type YamlDifference,
} from '../../../host/yaml/differences.js';
import { findYamlValue, itemsOf, type YamlValue } from '../../../host/yaml/yaml-value.js';
import { omitComment } from '../../evidence/changes/diff-lines.js';
import { describeProgram } from '../kubernetes/host/manifest-program.js';
import type { Comparison, PodFile } from './context.js';
import { findReadTime } from './last-working.js';
import { isNamed } from './log-errors.js';
import { findMutator } from './pod-mutators.js';

export interface Edit {
  /** The manifest that worked. */
  readonly earlier: YamlValue;
  /** The differences to put back. */
  readonly differences: readonly YamlDifference[];
  /** The pod schema, extended to ignore all differences that are not in `differences`. */
  readonly schema: Schema;
  /** Set if defaults or admission may have made a difference that is put back. */
  readonly doubt: string | undefined;
}

/** The scalar fields of kubeadm's manifests. A new Kubernetes version may add a default for any other field. */
const usualKey =
  /^(?:apiVersion|kind|name|namespace|image|host|path|port|scheme|type|cpu|memory|value|mountPath|readOnly|containerPort|hostNetwork|priorityClassName|failureThreshold|\w+Seconds)$/u;
const admitted = /^(?:resources|securityContext|env|initContainers|nodeSelector|affinity)$/u;

/**
 * Says who made a difference between the manifest and its mirror pod. `unsure` is for a key that the kubelet may have
 * dropped, or a value that admission may have replaced.
 */
function findAuthor(difference: YamlDifference, mirror: YamlValue): 'operator' | 'unsure' | 'cluster' {
  const { path, names, own, wanted, wantedKey } = difference;
  if (wantedKey !== undefined || typeof path.at(-1) === 'number') {
    return 'operator';
  }
  if (wanted === undefined) {
    return 'unsure';
  }
  const mayBeAdmitted = names.some((name) => admitted.test(name));
  if (own === undefined) {
    const isNewDefault = typeof wanted === 'string' && !usualKey.test(names.at(-1) ?? '');
    const isAdded = mayBeAdmitted ? listSentFields(mirror).length === 0 : isNewDefault;
    return isAdded ? 'cluster' : 'operator';
  }
  // Since Kubernetes 1.33, the status has the resources with which the container ran.
  const status = findNamed(findYamlValue(mirror, 'status', 'containerStatuses'), names[2]);
  const isReplaced =
    names.at(-1) === 'image'
      ? isOtherRegistry(String(own), String(wanted))
      : mayBeAdmitted && findYamlValue(status, ...names.slice(3)) !== wanted;
  return isReplaced ? 'unsure' : 'operator';
}

/** A lost file lacks all flags. The plan's diff shows them. */
const namedFlagsMax = 6;

/** @param error the failure of the present file, in the words of its program and of the kubelet */
export async function findEdit(
  { history }: Comparison,
  { manifest }: PodFile,
  mirror: YamlValue,
  error: string,
): Promise<Edit> {
  const { document, text } = manifest;
  const recorded = toManifest(mirror, document, text);
  const edit = selectDifferences(document, recorded, mirror, error);
  const isAtFault = (flag: string): boolean =>
    edit.differences.some(
      (each, _, all) => each.names.at(-1) === flag && (all.length === 1 || isNamed(each, error)),
    );
  const flags = nameArguments(listMirrorOnlyArguments(recorded, manifest, isAtFault));
  const versions = [mirror, recorded, ...(manifest.containers.length > 0 ? [document] : [])];
  const mutator = flags.length === 0 ? undefined : await findMutator(history, versions);
  if (mutator === undefined) {
    return edit;
  }
  const more = flags.length - namedFlagsMax;
  const named = formatList(more > 0 ? [...flags.slice(0, namedFlagsMax), `${more} more`] : flags);
  return { ...edit, doubt: `${mutator} may have added or changed ${named} in the mirror pod` };
}

function selectDifferences(document: YamlValue, earlier: YamlValue, mirror: YamlValue, error: string): Edit {
  const all = listDifferences(document, earlier, podSchema);
  const certain = all.filter((each) => findAuthor(each, mirror) === 'operator' || isNamed(each, error));
  // An error that names a difference explains the failure, unless a key is missing too: that key may have moved to
  // another place.
  const isExplained =
    certain.some((each) => isNamed(each, error)) &&
    !certain.some(({ own, path }) => own === undefined && typeof path.at(-1) === 'string');
  const unsure = all.filter(
    (each) =>
      findAuthor(each, mirror) === 'unsure' &&
      (each.wanted === undefined ? !isExplained : certain.length === 0),
  );
  const written = all.filter((each) => certain.includes(each) || unsure.includes(each));
  const differences = written.length > 0 ? written : all;
  const left = new Set(
    all.filter((each) => !differences.includes(each)).map(({ names }) => names.join('\n')),
  );
  return {
    earlier,
    differences,
    schema: { ...podSchema, isIgnored: (names) => left.has(names.join('\n')) || podSchema.isIgnored(names) },
    doubt:
      written.length === 0
        ? 'only the mirror pod has these fields, so they may come from defaults or admission'
        : undefined,
  };
}

/** The errors of Go's crypto/tls and of client-go about the contents of a file. They do not name the file. */
const keyError = /PEM (?:data|block|inputs)|(?:parse|tls:) private key|x509: malformed|valid RSA or ECDSA/u;
/** Flags that name a key or certificate file, or make the program load such a file. */
const tlsFlag = /tls|cert|key|file|config|urls|server|controllers/u;

/** Returns a sign that the failure has another cause, and that the edit only triggered the restart. */
export async function findOtherCause(
  { host }: Comparison,
  { program, manifest }: PodFile,
  { earlier, differences }: Edit,
  mirror: YamlValue,
  error: string,
): Promise<string | undefined> {
  // An error cannot name a flag that is gone, and a wrong mount or user also makes a file unreadable.
  const isUnnamedFlag = (each: YamlDifference): boolean =>
    each.own !== undefined && each.names.at(-1)?.startsWith('--') === true && !isNamed(each, error);
  if (!differences.every(isUnnamedFlag)) {
    return undefined;
  }
  const flags = differences.map(({ names }) => names.at(-1)).join();
  if (error.includes('error creating storage factory') && !/etcd|storage|egress/u.test(flags)) {
    return 'the API server cannot reach etcd, and no changed line concerns etcd';
  }
  const [before, now] = [
    { ...manifest, document: earlier, containers: listContainers(earlier) },
    manifest,
  ].map((each) => describeProgram(each, program));
  for (const { path, namedBy } of before?.neededFiles ?? []) {
    const inside = now?.settings.get(namedBy.slice(2));
    if (
      inside !== undefined &&
      now?.hostPath(inside) === path &&
      error.includes(inside) &&
      ((await readFileTimes(host, path))?.changedAtMs ?? Infinity) > findReadTime(mirror)
    ) {
      return `the error names ${path}, and no changed line`;
    }
  }
  return keyError.test(error) && !tlsFlag.test(flags)
    ? 'the error is about a key or a certificate, and no changed line concerns TLS'
    : undefined;
}

const listArguments = (pod: YamlValue): readonly string[] =>
  ['initContainers', 'containers']
    .flatMap((key) => itemsOf(findYamlValue(pod, 'spec', key)))
    .flatMap((container) => ['command', 'args'].flatMap((key) => itemsOf(findYamlValue(container, key))))
    .map(String);

/**
 * Compares the arguments of a mirror pod with a manifest. `managedFields` treats a command as one field, and an
 * argument's position proves nothing, because both kubeadm and webhooks append arguments.
 */
export function listMissingArguments(recorded: YamlValue, manifest: YamlValue): readonly string[] {
  const present = new Set(listArguments(manifest));
  return listArguments(recorded).filter((argument) => !present.has(argument));
}

/** Returns only the flags, because a value may be a secret. */
export const nameArguments = (list: readonly string[]): readonly string[] => [
  ...new Set(list.map((each) => nameItem(each) ?? 'an argument')),
];

const typoEditsMax = 2;
/** The time to count edits is quadratic in the length. */
const typoLengthMax = 500;

const isTypo = (typed: string, meant: string): boolean =>
  meant.length <= typoLengthMax &&
  Math.abs(typed.length - meant.length) <= typoEditsMax &&
  countEdits(typed, meant) <= Math.min(typoEditsMax, meant.length / 3);

const findValue = (argument: string): string => /[=: ]+(.*)/su.exec(argument)?.[1] ?? '';

/**
 * Lists the recorded arguments that the file has neither exactly nor with a typo. The file need not be valid.
 * @param isAtFault true if the failure comes from this flag. A similar value of another flag may be a webhook's work
 */
function listMirrorOnlyArguments(
  recorded: YamlValue,
  { document, text }: { readonly document: YamlValue; readonly text: string },
  isAtFault: (flag: string) => boolean,
): readonly string[] {
  const all = listArguments(recorded);
  const lines = text.split('\n').map((line) =>
    omitComment(line)
      .trimEnd()
      .replaceAll(/^[\s#]*(?:-\s+)?["']?|["'],?$/gu, ''),
  );
  const written = new Set([...listArguments(document), ...lines]);
  const edited = [...written].filter((each) => !all.includes(each));
  const hasTypo = (argument: string): boolean => {
    const [flag = '', value] = [nameItem(argument), findValue(argument)];
    // A webhook overrides a flag by repeating it, and one line of the file cannot stand for both values.
    const mayDiffer = isAtFault(flag) && all.filter((each) => nameItem(each) === flag).length === 1;
    return edited.some(
      (own) =>
        (findValue(own) === value || (mayDiffer && isTypo(findValue(own), value))) && isTypo(own, argument),
    );
  };
  return all.filter((argument) => !written.has(argument) && !hasTypo(argument));
}
