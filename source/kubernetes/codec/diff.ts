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
const usualChangesMax = 2_000;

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
function nameItemsBy(items: readonly KubeTree[], members: readonly string[]): KubeMap | undefined {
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

const isSameList = (one: readonly KubeTree[], other: readonly KubeTree[]): boolean =>
  one.length === other.length && one.every((item, index) => Object.is(item, other[index]));

export interface DiffOptions {
  /** Compares all lists index by index, for JSON that does not follow the conventions of Kubernetes. */
  readonly isPositional?: boolean;
  readonly changesMax?: number;
}

class Comparison {
  readonly changes: Change[] = [];
  isWhole = true;
  readonly #options: DiffOptions;
  /** The path of the values being compared. It is copied only for a change. */
  readonly #path: PathPart[] = [];

  constructor(options: DiffOptions) {
    this.#options = options;
  }

  compare(before: KubeTree | undefined, after: KubeTree | undefined): void {
    if (isMap(before) && isMap(after)) {
      this.#compareChildren('member', before, after);
    } else if (isList(before) && isList(after)) {
      this.#compareLists(before, after);
    } else if (!Object.is(before, after)) {
      this.#add(before, after);
    }
  }

  #add(before: KubeTree | undefined, after: KubeTree | undefined, ...more: readonly PathPart[]): void {
    if (this.changes.length < (this.#options.changesMax ?? usualChangesMax)) {
      this.changes.push({ path: [...this.#path, ...more], before, after });
    } else {
      this.isWhole = false;
    }
  }

  #compareChildren(kind: PathPart['kind'], before: KubeMap, after: KubeMap): void {
    for (const name of new Set([...before.keys(), ...after.keys()])) {
      this.#path.push({ kind, name });
      this.compare(before.get(name), after.get(name));
      this.#path.pop();
    }
  }

  #compareLists(before: readonly KubeTree[], after: readonly KubeTree[]): void {
    if (this.#options.isPositional === true) {
      this.#compareChildren('item', nameItemsByIndex(before), nameItemsByIndex(after));
    } else if (!before.every(isScalar) || !after.every(isScalar)) {
      const [old, now] = nameItems(before, after);
      this.#compareChildren('item', old, now);
      this.#compareOrder(old, now);
    } else if (!isSameList(before, after)) {
      this.#add(before, after);
    }
  }

  /** Matching by name hides a new order, which matters for init containers and environment variables. */
  #compareOrder(before: KubeMap, after: KubeMap): void {
    const old = [...before.keys()].filter((name) => after.has(name));
    const now = [...after.keys()].filter((name) => before.has(name));
    if (!isSameList(old, now)) {
      this.#add(old, now, { kind: 'item', name: '(order)' });
    }
  }
}

const nameItemsByIndex = (items: readonly KubeTree[]): KubeMap =>
  new Map(items.map((item, index) => [String(index), item]));

function nameItems(before: readonly KubeTree[], after: readonly KubeTree[]): readonly [KubeMap, KubeMap] {
  for (const members of itemKeys) {
    const old = nameItemsBy(before, members);
    const now = old === undefined ? undefined : nameItemsBy(after, members);
    if (old !== undefined && now !== undefined) {
      return [old, now];
    }
  }
  return [nameItemsByIndex(before), nameItemsByIndex(after)];
}

/**
 * Finds the differences between two trees, in the order of the older tree. By default, the items of a list of
 * objects are matched by name, type or another merge key, so one more container is one change, and lists of
 * scalars are compared as a whole. Equal trees can come from different bytes.
 */
export function diffObjects(before: KubeTree, after: KubeTree, options: DiffOptions = {}): Difference {
  const comparison = new Comparison(options);
  comparison.compare(before, after);
  return { changes: comparison.changes, isWhole: comparison.isWhole };
}

/** Returns a path such as `spec.containers[app].image`. */
export function pathText(path: readonly PathPart[]): string {
  return path
    .map((part, index) => {
      if (part.kind === 'item' || !/^[\w-]+$/.test(part.name)) {
        return `[${part.name}]`;
      }
      return index === 0 ? part.name : `.${part.name}`;
    })
    .join('');
}
