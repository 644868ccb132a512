/** Finds out from `managedFields` which program has changed an object. */

import { isMap, type KubeMap, type KubeTree, listAt, textAt } from './tree.js';

/** An entry of an object's managedFields: a program that wrote some of its fields. */
interface Manager {
  readonly manager: string;
  /** RFC 3339, so that texts sort like times. Empty when there is none. */
  readonly time: string;
}

/** An entry with the parts that identify it. A manager has one entry for each way in which it writes. */
interface ManagerEntry extends Manager {
  readonly operation: string;
  readonly subresource: string;
}

type Managers = ReadonlyMap<string, Manager>;

export function managersOf(entries: readonly ManagerEntry[]): Managers {
  return new Map(
    entries.map(({ manager, operation, subresource, time }) => [
      [manager, operation, subresource].join(' '),
      { manager, time },
    ]),
  );
}

function managersIn(tree: KubeTree | undefined): Managers {
  const entries = listAt(tree, 'metadata', 'managedFields').filter(isMap);
  return managersOf(
    entries.map((entry) => ({
      manager: textAt(entry, 'manager'),
      operation: textAt(entry, 'operation'),
      subresource: textAt(entry, 'subresource'),
      time: textAt(entry, 'time'),
    })),
  );
}

/** Returns the manager whose entry is new or has a new time. Empty when there is none. */
export function findLatestManager(old: Managers | undefined, now: Managers): string {
  const changed = [...now].filter(([id, { time }]) => old?.get(id)?.time !== time);
  const latest = changed.reduce<Manager | undefined>(
    (best, [, each]) => (best === undefined || each.time > best.time ? each : best),
    undefined,
  );
  return latest?.manager ?? '';
}

/**
 * Returns the probable writer of `after`: the manager whose entry is new or has another time than in
 * `before`. The API server changes the time only when the fields of an entry change, so the writer is often
 * not known.
 */
export function findWriter(before: KubeMap | undefined, after: KubeMap): string | undefined {
  const name = findLatestManager(managersIn(before), managersIn(after)) || eventSource(after);
  return name === '' ? undefined : name;
}

/** The source that an Event names itself. */
function eventSource(tree: KubeMap): string {
  if (tree.get('kind') !== 'Event') {
    return '';
  }
  return textAt(tree, 'reportingComponent') || textAt(tree, 'source', 'component');
}
