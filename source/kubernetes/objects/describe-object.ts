import { capitalize } from '../../base/text/sentence.js';
import { maskedName } from '../codec/mask.js';
import { unmaskedMessageAt } from '../codec/message.js';
import { yamlText } from '../codec/print-yaml.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from '../codec/tree.js';
import { explainAwaitedScheduler, findAwaitedScheduler } from './awaited-scheduler.js';
import { apiVersionOf, type ObjectKind } from './kind.js';
import { explainEnd } from './lost-container.js';
import { isOfHelm } from './tables/helm.js';
import { ageSince, isSet, numberAt } from './tables/read-fields.js';
import { tableOf } from './tables/table.js';

export interface DescribedPart {
  /** Empty for the first part. */
  readonly title: string;
  /** A row has a label and a text, or only one of them. */
  readonly rows: readonly (readonly [label: string, text: string])[];
}

/** Describes the identity and the state of an object; the rest of it follows as YAML. */
export function describeObject(
  kind: ObjectKind,
  object: KubeMap,
  nowMs: number,
  showsSecrets = false,
): readonly DescribedPart[] {
  const metadata = mapAt(object, 'metadata');
  const members = [...object].filter(([name]) => !shownMembers.has(name));
  const hasParts = (name: string, value: KubeTree): boolean =>
    isMap(value) || isList(value) || (isOfHelm(kind) && (name === 'notes' || name === 'manifest'));
  const cells = describeCells(kind, object, nowMs, showsSecrets);
  const shown = new Set(cells.map(([name]) => name.replaceAll(' ', '')));
  const texts = members
    .filter(([name, value]) => !hasParts(name, value) && isSet(value) && !shown.has(capitalize(name)))
    .map(([name, value]) => [capitalize(name), String(value)] as const);
  const scheduler = kind.kind === 'Pod' ? findAwaitedScheduler(object) : undefined;
  const waits = scheduler === undefined ? [] : [['Scheduling', explainAwaitedScheduler(scheduler)] as const];
  const parts = [
    { title: '', rows: [...describeIdentity(kind, object, nowMs), ...cells, ...waits, ...texts] },
    { title: 'Containers', rows: describeContainers(object, nowMs) },
    { title: 'Conditions', rows: describeConditions(object, nowMs) },
    // Nodes have screens full of these, and their state matters more.
    { title: 'Labels', rows: describeTexts(mapAt(metadata, 'labels')) },
    { title: 'Annotations', rows: describeTexts(withoutCopy(mapAt(metadata, 'annotations'))) },
    ...members
      .filter(([name, value]) => hasParts(name, value))
      .map(([name, value]) => ({ title: capitalize(name), rows: describeTree(value) })),
    { title: 'Status', rows: describeTree(withoutShownStatus(mapAt(object, 'status'))) },
  ];
  return parts.filter(({ rows }) => rows.length > 0);
}

const shownMembers: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata', 'status']);

function describeIdentity(kind: ObjectKind, object: KubeMap, nowMs: number): DescribedPart['rows'] {
  const metadata = mapAt(object, 'metadata');
  const created = textAt(metadata, 'creationTimestamp');
  const deleted = textAt(metadata, 'deletionTimestamp');
  const owners = listAt(metadata, 'ownerReferences').map(
    (owner) => `${textAt(owner, 'kind')}/${textAt(owner, 'name')}`,
  );
  const rows: readonly (readonly [string, string])[] = [
    ['Name', textAt(metadata, 'name')],
    ['Namespace', textAt(metadata, 'namespace')],
    ['Kind', kind.version === '' ? kind.kind : `${kind.kind} (${apiVersionOf(kind)})`],
    ['Created', created === '' ? '' : `${created}, ${ageSince(created, nowMs)} ago`],
    ['Deletion', deleted === '' ? '' : describeDeletion(deleted, metadata, nowMs)],
    ['Controlled by', owners.join(', ')],
  ];
  return rows.filter(([, text]) => text !== '');
}

/** `kubectl apply` keeps a copy of the whole object in an annotation. Nobody applies a description. */
const withoutCopy = (annotations: KubeMap): KubeMap =>
  new Map(
    [...annotations].filter(
      ([name]) => name !== 'kubectl.kubernetes.io/last-applied-configuration' && name !== maskedName,
    ),
  );

function describeDeletion(deleted: string, metadata: KubeMap, nowMs: number): string {
  const finalizers = listAt(metadata, 'finalizers').map(String).join(', ');
  const age = ageSince(deleted, nowMs);
  const due = age === '<invalid>' ? `due at ${deleted}` : `due since ${age}`;
  return finalizers === '' ? due : `${due}; it waits for the finalizers ${finalizers}`;
}

const describeTexts = (map: KubeMap): DescribedPart['rows'] =>
  [...map].map(([name, value]) => ['', `${name}=${String(value)}`] as const);

const shownCells: ReadonlySet<string> = new Set(['Name', 'Age', 'Created At']);

/** The cells of a wide row of `kube get`, one in each line. */
function describeCells(
  kind: ObjectKind,
  object: KubeMap,
  nowMs: number,
  showsSecrets: boolean,
): DescribedPart['rows'] {
  const table = tableOf(kind);
  const cells = table.cells(object, nowMs, showsSecrets);
  return table.columns.flatMap(({ name }, index) => {
    const cell = cells[index];
    return shownCells.has(name) || cell === null || cell === undefined || cell === '' || cell === '<none>'
      ? []
      : [[name, String(cell)] as const];
  });
}

function describeContainers(object: KubeMap, nowMs: number): DescribedPart['rows'] {
  const lists = [
    ['initContainers', 'initContainerStatuses', 'init '],
    ['containers', 'containerStatuses', ''],
    ['ephemeralContainers', 'ephemeralContainerStatuses', 'ephemeral '],
  ] as const;
  return lists.flatMap(([specs, statuses, before]) =>
    listAt(object, 'spec', specs).map((container) => {
      const name = textAt(container, 'name');
      const status = listAt(object, 'status', statuses).find((each) => textAt(each, 'name') === name);
      return [`${before}${name}`, describeContainer(container, status, nowMs)] as const;
    }),
  );
}

/** `running for 9m, ready; restarted 3 times, the last time after exit code 137 (OOMKilled), 5m ago; image …` */
function describeContainer(container: KubeTree, status: KubeTree | undefined, nowMs: number): string {
  const restarts = numberAt(status, 'restartCount');
  const last = valueAt(status, 'lastState', 'terminated');
  const lastEnd = isSet(last) ? `, the last time after ${describeEnd(last, nowMs)}` : '';
  return [
    describeState(status, nowMs),
    ...(restarts === 0 ? [] : [`restarted ${restarts === 1 ? 'once' : `${restarts} times`}${lastEnd}`]),
    `image ${textAt(container, 'image')}`,
  ].join('; ');
}

function describeState(status: KubeTree | undefined, nowMs: number): string {
  const [waiting, running, ended] = ['waiting', 'running', 'terminated'].map((name) =>
    valueAt(status, 'state', name),
  );
  if (isSet(running)) {
    const ready = valueAt(status, 'ready') === true ? 'ready' : 'not ready';
    const start = textAt(running, 'startedAt');
    return start === '' ? `running, ${ready}` : `running for ${ageSince(start, nowMs)}, ${ready}`;
  }
  if (isSet(ended)) {
    return `ended with ${describeEnd(ended, nowMs)}`;
  }
  const reason = [textAt(waiting, 'reason'), unmaskedMessageAt(waiting)].filter((text) => text !== '');
  return reason.length === 0 ? 'has not started' : `waits: ${reason.join(': ')}`;
}

function describeEnd(ended: KubeTree, nowMs: number): string {
  const finished = textAt(ended, 'finishedAt');
  const reason = explainEnd(ended);
  const signal = numberAt(ended, 'signal');
  const code = signal === 0 ? `exit code ${numberAt(ended, 'exitCode')}` : `signal ${signal}`;
  const cause = reason === '' ? code : `${code} (${reason})`;
  return finished === '' ? cause : `${cause}, ${ageSince(finished, nowMs)} ago`;
}

/** `Ready: no, since 5m: containers with unready status: [b] (ContainersNotReady)` */
function describeConditions(object: KubeMap, nowMs: number): DescribedPart['rows'] {
  const statusTexts: Readonly<Record<string, string>> = { True: 'yes', False: 'no' };
  return listAt(object, 'status', 'conditions').map((condition) => {
    const changed = textAt(condition, 'lastTransitionTime');
    const [message, reason] = [unmaskedMessageAt(condition), textAt(condition, 'reason')];
    const statusText = statusTexts[textAt(condition, 'status')] ?? 'not known';
    const since = changed === '' ? '' : `, since ${ageSince(changed, nowMs)}`;
    const why = message === '' ? reason : reason === '' ? message : `${message} (${reason})`;
    return [textAt(condition, 'type'), `${statusText}${since}${why === '' ? '' : `: ${why}`}`] as const;
  });
}

const shownStatus = /^(?:conditions|(?:init|ephemeral)?[cC]ontainerStatuses)$/u;

const withoutShownStatus = (status: KubeMap): KubeMap =>
  new Map([...status].filter(([name]) => !shownStatus.test(name)));

/** A text as it is, all else as YAML. Templates have no time of creation, which is decoded as null. */
function describeTree(value: KubeTree): DescribedPart['rows'] {
  const isEmpty = isMap(value) ? value.size === 0 : isList(value) ? value.length === 0 : value === '';
  const lines = isEmpty ? [] : (typeof value === 'string' ? value : yamlText(value)).trimEnd().split('\n');
  return lines.filter((line) => line.trim() !== 'creationTimestamp: null').map((line) => ['', line] as const);
}
