/**
 * Finds out from `managedFields` which program has changed an object. The API server gives each field that a request
 * adds or changes to its manager, and sets the time of that entry, in whole seconds. It records nothing for a field
 * that is removed, for a deletion, an eviction or a binding.
 */

import { diffObjects, type PathPart } from './diff.js';
import { tryParseJson } from './json.js';
import { isList, isMap, type KubeMap, type KubeTree, listAt, mapAt, textAt, valueAt } from './tree.js';

/** An entry of an object's managedFields. A manager has one entry for each way in which it writes. */
export interface ManagerEntry {
  readonly manager: string;
  readonly operation: string;
  readonly subresource: string;
  /** RFC 3339, so that texts sort like times. Empty when there is none, as after `kubectl scale`. */
  readonly time: string;
}

interface DecodedEntry extends ManagerEntry {
  readonly fields: KubeMap;
}

function readEntries(tree: KubeTree | undefined): readonly DecodedEntry[] {
  return listAt(tree, 'metadata', 'managedFields')
    .filter(isMap)
    .map((entry) => ({
      manager: textAt(entry, 'manager'),
      operation: textAt(entry, 'operation'),
      subresource: textAt(entry, 'subresource'),
      time: textAt(entry, 'time'),
      fields: mapAt(entry, 'fieldsV1'),
    }));
}

const findNewestTime = (entries: readonly ManagerEntry[]): string =>
  entries
    .map(({ time }) => time)
    .toSorted()
    .at(-1) ?? '';

function findStamped(old: readonly ManagerEntry[], now: readonly ManagerEntry[]): readonly ManagerEntry[] {
  const identify = ({ manager, operation, subresource, time }: ManagerEntry): string =>
    [manager, operation, subresource, time].join(' ');
  const known = new Set(old.map(identify));
  return now.filter((entry) => !known.has(identify(entry)));
}

/**
 * Returns the manager whose entry is new or has a new time; undefined if there is none. It returns an empty text
 * if that time is in the past, as when an older value was put back into etcd.
 */
export function findLatestManager(
  old: readonly ManagerEntry[],
  now: readonly ManagerEntry[],
): string | undefined {
  const stamped = findStamped(old, now);
  const newest = findNewestTime(stamped);
  const manager = stamped.find(({ time }) => time === newest)?.manager;
  return newest !== '' && newest < findNewestTime(old) ? '' : manager;
}

/**
 * Returns the manager that wrote again within the second of its last write: the only owner of the new values.
 * A put straight into etcd would look the same, so there has to be a sign of an API server or a controller.
 */
function findRepeatingManager(before: KubeMap, after: KubeMap): string {
  const entries = readEntries(after);
  const all = [...readEntries(before), ...entries].map(({ fields }) => fields);
  const newest = findNewestTime(entries);
  const owners = entries.filter(({ fields }) => ownsNewValue(fields, all, before, after));
  const [owner] = owners;
  if (owner === undefined || owners.length > 1 || (owner.time !== '' && owner.time !== newest)) {
    return '';
  }
  const isServed =
    owner.subresource !== '' ||
    hasChanged(before, after, 'metadata', 'generation') ||
    after.get('kind') === 'Endpoints';
  return isServed ? owner.manager : '';
}

const hasChanged = (before: KubeMap, after: KubeMap, ...path: readonly string[]): boolean =>
  valueAt(before, ...path) !== valueAt(after, ...path);

export const evictionReason = 'EvictionByEvictionAPI';

export const isEvicted = (pod: KubeMap): boolean =>
  listAt(pod, 'status', 'conditions').some((each) => textAt(each, 'reason') === evictionReason);

/** The program that binds a pod to a node acts as its scheduler. The name of that program is not stored. */
export const bindingWriter = 'scheduler';

/** Finds the writer of an update that stamped no entry. */
function inferWriter(before: KubeMap, after: KubeMap): string {
  const isPod = after.get('kind') === 'Pod' && after.get('apiVersion') === 'v1';
  // Only a binding gives an existing pod its node.
  if (isPod && textAt(before, 'spec', 'nodeName') === '' && textAt(after, 'spec', 'nodeName') !== '') {
    return bindingWriter;
  }
  // These requests may change fields that others own.
  const isUnrecorded =
    hasChanged(before, after, 'metadata', 'deletionTimestamp') ||
    (isPod && isEvicted(after) && !isEvicted(before));
  return isUnrecorded ? '' : findRepeatingManager(before, after);
}

/** Returns the writer of `after`, or undefined if the two objects do not show it. */
export function findWriter(before: KubeMap | undefined, after: KubeMap): string | undefined {
  const entries = readEntries(after);
  const manager =
    findLatestManager(readEntries(before), entries) ??
    (before === undefined || entries.length === 0 ? '' : inferWriter(before, after));
  const name = manager || eventSource(after);
  return name === '' ? undefined : name;
}

/** Returns the newest time in managedFields, in milliseconds. NaN if there is none. */
export const findLastWriteMs = (tree: KubeTree | undefined): number =>
  Date.parse(findNewestTime(readEntries(tree)));

/** Returns the only manager that owns the field. For a field in a list, it must be the only owner in that list. */
export function findOwner(tree: KubeMap, path: readonly PathPart[]): string | undefined {
  const itemAt = path.findIndex(({ kind }) => kind === 'item');
  const steps = (itemAt < 0 ? path : path.slice(0, itemAt)).map(({ name }) => `f:${name}`);
  const [owner, another] = readEntries(tree).filter(({ fields }) => valueAt(fields, ...steps) !== undefined);
  return another === undefined ? owner?.manager : undefined;
}

function eventSource(tree: KubeMap): string {
  if (tree.get('kind') !== 'Event') {
    return '';
  }
  return textAt(tree, 'reportingComponent') || textAt(tree, 'source', 'component');
}

/** Follows a step of `fieldsV1`: the member `f:NAME`, or the item `k:{"KEY":VALUE}`. Items of sets are not looked up. */
function selectChild(value: KubeTree | undefined, step: string): KubeTree | undefined {
  if (step.startsWith('f:')) {
    return isMap(value) ? value.get(step.slice(2)) : undefined;
  }
  const keys = step.startsWith('k:') ? tryParseJson(step.slice(2)) : undefined;
  return isMap(keys) && isList(value)
    ? value.find((item) => isMap(item) && [...keys].every(([name, key]) => item.get(name) === key))
    : undefined;
}

/**
 * True for a scalar or a list that was added or replaced. Maps and removals do not count, because they can
 * happen without the field's owner.
 */
function isSet(before: KubeTree | undefined, after: KubeTree | undefined): boolean {
  if (after === undefined || after === null || isMap(after)) {
    return false;
  }
  return isList(before) && isList(after)
    ? diffObjects(before, after, { isPositional: true, changesMax: 1 }).changes.length > 0
    : before !== after;
}

/**
 * True if `fields` has a field that got a new value.
 * @param all the same place in all field sets, before and after. A list that any of them reaches into has an owner
 * for each item, so the owner of the list itself has not set it.
 */
function ownsNewValue(
  fields: KubeMap,
  all: readonly KubeMap[],
  before: KubeTree | undefined,
  after: KubeTree | undefined,
): boolean {
  if (fields.size === 0) {
    return all.every(({ size }) => size === 0) && isSet(before, after);
  }
  for (const [step, inner] of fields) {
    const child = selectChild(after, step);
    if (child !== undefined && isMap(inner)) {
      const allInner = all.map((each) => each.get(step)).filter(isMap);
      if (ownsNewValue(inner, allInner, selectChild(before, step), child)) {
        return true;
      }
    }
  }
  return false;
}
