import { isList, isMap, type KubeMap, type KubeTree } from './tree.js';

/** A step of a path into an object: a member, or an item of a list. */
export type PathPart =
  | { readonly kind: 'member'; readonly name: string }
  /** `name` tells the item from the others: its name, its type, or its index. */
  | { readonly kind: 'item'; readonly name: string };

/** A difference between two objects. */
export interface Change {
  readonly path: readonly PathPart[];
  /** Undefined when it did not exist. */
  readonly before: KubeTree | undefined;
  /** Undefined when it no longer exists. */
  readonly after: KubeTree | undefined;
}

export interface Difference {
  readonly changes: readonly Change[];
  /** False when there are more changes than are listed. */
  readonly isWhole: boolean;
}

/** More changes would help no reader, and a list can have a hundred thousand endpoints. */
const changesMax = 2_000;

/**
 * Members that tell the items of a list apart, like the merge keys of the Kubernetes API. The first set that
 * fits is used.
 */
const itemKeys: readonly (readonly string[])[] = [
  ['name'],
  ['type'],
  ['uid'],
  ['containerPort', 'protocol'],
  ['port', 'protocol'],
  ['mountPath'],
  ['devicePath'],
  ['key', 'effect'],
  ['key'],
  ['ip'],
  ['addresses'],
  ['manager', 'operation', 'subresource'],
];

const isScalar = (value: KubeTree): boolean => !isMap(value) && !isList(value);

function keyText(value: KubeTree | undefined): string | undefined {
  if (typeof value === 'string' || typeof value === 'number') {
    return String(value);
  }
  const isPlain = isList(value) && value.length > 0 && value.every(isScalar);
  return isPlain ? value.map((item) => String(item)).join(',') : undefined;
}

/** Names the items by these members. Undefined when an item has no name, or two have the same. */
function nameItemsBy(
  items: readonly KubeTree[],
  members: readonly string[],
): ReadonlyMap<string, KubeTree> | undefined {
  const named = new Map<string, KubeTree>();
  for (const item of items) {
    if (!isMap(item)) {
      return undefined;
    }
    const parts = members.map((member) => keyText(item.get(member)));
    if (parts[0] === undefined) {
      return undefined;
    }
    const name = parts.filter((part) => part !== undefined && part !== '').join('/');
    if (named.has(name)) {
      return undefined;
    }
    named.set(name, item);
  }
  return named;
}

function isSame(one: KubeTree, other: KubeTree): boolean {
  if (isMap(one) && isMap(other)) {
    return (
      one.size === other.size && [...one].every(([name, value]) => isSameOrAbsent(value, other.get(name)))
    );
  }
  if (isList(one) && isList(other)) {
    return one.length === other.length && one.every((item, index) => isSameOrAbsent(item, other[index]));
  }
  return Object.is(one, other);
}

function isSameOrAbsent(one: KubeTree, other: KubeTree | undefined): boolean {
  return other !== undefined && isSame(one, other);
}

class Comparison {
  readonly changes: Change[] = [];
  isWhole = true;

  compare(before: KubeTree | undefined, after: KubeTree | undefined, path: readonly PathPart[]): void {
    if (isMap(before) && isMap(after)) {
      this.#members(before, after, path);
    } else if (isList(before) && isList(after)) {
      this.#items(before, after, path);
    } else if (before === undefined || after === undefined || !isSame(before, after)) {
      this.#add({ path, before, after });
    }
  }

  #add(change: Change): void {
    if (this.changes.length < changesMax) {
      this.changes.push(change);
    } else {
      this.isWhole = false;
    }
  }

  #members(before: KubeMap, after: KubeMap, path: readonly PathPart[]): void {
    for (const name of new Set([...before.keys(), ...after.keys()])) {
      this.compare(before.get(name), after.get(name), [...path, { kind: 'member', name }]);
    }
  }

  #items(before: readonly KubeTree[], after: readonly KubeTree[], path: readonly PathPart[]): void {
    if (before.every(isScalar) && after.every(isScalar)) {
      if (!isSame(before, after)) {
        this.#add({ path, before, after });
      }
      return;
    }
    const [old, now] = nameItems(before, after);
    for (const name of new Set([...old.keys(), ...now.keys()])) {
      this.compare(old.get(name), now.get(name), [...path, { kind: 'item', name }]);
    }
  }
}

type NamedItems = ReadonlyMap<string, KubeTree>;

function nameItems(
  before: readonly KubeTree[],
  after: readonly KubeTree[],
): readonly [NamedItems, NamedItems] {
  for (const members of itemKeys) {
    const old = nameItemsBy(before, members);
    const now = old === undefined ? undefined : nameItemsBy(after, members);
    if (old !== undefined && now !== undefined) {
      return [old, now];
    }
  }
  const nameItemsByIndex = (items: readonly KubeTree[]): NamedItems =>
    new Map(items.map((item, index) => [String(index), item]));
  return [nameItemsByIndex(before), nameItemsByIndex(after)];
}

/**
 * Finds the differences between two objects, in the order of the older one. Lists of objects are compared
 * item by item, matched by name, type or another member that tells them apart, so one more container is one
 * change. Lists of plain values are compared as a whole.
 */
export function diffObjects(before: KubeTree, after: KubeTree): Difference {
  const comparison = new Comparison();
  comparison.compare(before, after, []);
  return { changes: comparison.changes, isWhole: comparison.isWhole };
}

/** Returns a path such as `spec.containers[app].image`. Not safe text. */
export function pathText(path: readonly PathPart[]): string {
  return path
    .map((part, index) => {
      if (part.kind === 'item') {
        return `[${part.name}]`;
      }
      if (!/^[\w-]+$/.test(part.name)) {
        return `[${part.name}]`;
      }
      return index === 0 ? part.name : `.${part.name}`;
    })
    .join('');
}
