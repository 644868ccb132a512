import { messageAt } from '../codec/message.js';
import { type KubeMap, type KubeTree, listAt, textAt, valueAt } from '../codec/tree.js';

export interface ObjectName {
  /** `Deployment` */
  readonly kind: string;
  readonly name: string;
}

/** The part that the tail keeps of every object. Times in all facts are wall milliseconds. */
export interface ObjectFacts {
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly createdMs: number | undefined;
  readonly owner: ObjectName | undefined;
  readonly labels: KubeMap;
  /** False if the label selector excludes it. */
  readonly isSelected: boolean;
}

export const objectFields = [
  'metadata.uid',
  'metadata.labels',
  'metadata.creationTimestamp',
  'metadata.deletionTimestamp',
  ...['kind', 'name', 'controller'].map((name) => `metadata.ownerReferences.${name}`),
];

/** The images of a pod template by container name. */
export type Images = ReadonlyMap<string, string>;

export function readOwner(object: KubeMap): ObjectName | undefined {
  const owners = listAt(object, 'metadata', 'ownerReferences');
  const owner = owners.find((each) => valueAt(each, 'controller') === true) ?? owners[0];
  return owner === undefined ? undefined : { kind: textAt(owner, 'kind'), name: textAt(owner, 'name') };
}

export function readImages(template: KubeTree | undefined): Images {
  const containers = ['containers', 'initContainers'].flatMap((list) => listAt(template, 'spec', list));
  return new Map(containers.map((each) => [textAt(each, 'name'), textAt(each, 'image')]));
}

export function timeAt(tree: KubeTree | undefined, ...path: readonly string[]): number | undefined {
  const ms = Date.parse(textAt(tree, ...path));
  return Number.isNaN(ms) ? undefined : ms;
}

const messageLengthMax = 400;

/** The wrappers that controllers, the API server and the runtime put before a cause. */
const boilerplate = new RegExp(
  [
    String.raw`\(combined from similar events\)`,
    'Error creating',
    String.raw`[Cc]reate Pod \S+ in StatefulSet \S+ failed error`,
    String.raw`Failed to create new replica set "\S+"`,
    String.raw`(?:pods|replicasets\.apps) "\S+" is forbidden`,
    String.raw`failed to (?:pull and unpack image|resolve reference) "\S+"`,
    'Failed to create pod sandbox',
  ]
    .map((each) => `${each}: `)
    .concat(
      String.raw`rpc error: code = \w+ desc = `,
      String.raw`MountVolume\.SetUp failed for (?:volume "\S+" : (?=configmap|secret))?`,
    )
    .join('|'),
  'gu',
);

/** Returns a masked message on one line, and bounded: a termination message can be 4 kB of log. */
export function briefMessageAt(tree: KubeTree | undefined, ...path: readonly string[]): string {
  const text = messageAt(tree, ...path)
    .slice(0, 4 * messageLengthMax)
    .replaceAll(boilerplate, '');
  const line = text.slice(0, messageLengthMax).replaceAll(/\s+/gu, ' ').trim();
  return text.length > messageLengthMax ? `${line}…` : line;
}
