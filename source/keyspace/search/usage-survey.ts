/** Counts the keys of each group for `du`. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { RangeResponse } from '../../../proto/generated/etcdserverpb.js';
import {
  type ByteString,
  keyAfter,
  prefixEnd,
  rangeEnd,
  rangeStart,
  toBytes,
} from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import { isRevisionGone } from '../../etcd/client/read-failure.js';
import { layoutAt, registrySign } from '../../kubernetes/codec/registry-children.js';
import { countKindParts, resourceName } from '../../kubernetes/codec/registry-key.js';
import { openShiftKubernetesRoot, openShiftRoot, usualRoots } from '../../kubernetes/codec/resources.js';
import { DirectoryListing, type ListingPorts } from '../tree/listing.js';
import { listGaps, type Span } from '../tree/partition.js';
import { noSeparator } from '../tree/separator.js';
import { findRegistry } from './find-registry.js';
import {
  type CountedSpan,
  Thinned,
  type UsageBy,
  type UsageGroup,
  type UsageSurvey,
} from './usage-groups.js';

export interface UsageQuery {
  readonly by: UsageBy;
  /** The prefix to survey. For kinds and namespaces, the root of the registry; empty: find it. */
  readonly prefix: ByteString;
  readonly separator: ByteString;
  /** Levels of directories below the prefix. Only for `by: 'prefix'`. */
  readonly depth: number;
  /** Only objects of this kind. */
  readonly kind?: ByteString | undefined;
  /** Only objects in this namespace. */
  readonly namespace?: ByteString | undefined;
  readonly revision?: number | undefined;
  readonly isPast?: boolean;
}

export class UsageError extends ExpectedError {
  override readonly name = 'UsageError';
}

/** Number of keys in no directory that are kept as a sample of all such keys. */
const restMost = 64;

interface Directory {
  readonly name: ByteString;
  readonly path: ByteString;
  readonly keys: number;
  readonly firstKey?: ByteString | undefined;
}

interface Listed {
  readonly directories: readonly Directory[];
  readonly leaves: Thinned;
}

export interface SurveyPorts extends ListingPorts {
  readonly signal?: AbortSignal | undefined;
  /** Called with the number of keys counted so far. */
  readonly progress?: (progress: { readonly kind: 'counting'; readonly keys: number }) => void;
  /** Possible roots of the Kubernetes registry; the usual ones when left out. */
  readonly registryRoots?: readonly ByteString[];
}

/** Counts keys with bounded requests, all at one revision as long as the server keeps it. */
export class UsageSurveyor {
  readonly #query: UsageQuery;
  readonly #ports: SurveyPorts;
  /** Possible roots of the registry; once it is found, its actual roots. */
  #roots: readonly ByteString[];
  #revision: number | undefined;
  #counted = 0;
  #isShifted = false;
  #restKeys = 0;
  readonly #rest = new Thinned(restMost);
  readonly #restSpans: CountedSpan[] = [];

  constructor(query: UsageQuery, ports: SurveyPorts) {
    this.#query = query;
    this.#ports = ports;
    this.#roots = ports.registryRoots ?? usualRoots;
    this.#revision = query.revision;
  }

  async survey(): Promise<UsageSurvey> {
    const { by, prefix, depth } = this.#query;
    if (by === 'prefix') {
      return this.#surveyOf(prefix, await this.#byPrefix(prefix, depth));
    }
    const root = await this.#root();
    const otherPrefixes = await this.#findOtherPrefixes(root);
    this.#roots = [root, ...otherPrefixes];
    const kinds = await this.#kinds();
    const groups = by === 'kind' ? await this.#byKind(kinds) : await this.#byNamespace(kinds);
    return this.#surveyOf(root, groups, otherPrefixes);
  }

  #surveyOf(
    prefix: ByteString,
    groups: readonly UsageGroup[],
    otherPrefixes: readonly ByteString[] = [],
  ): UsageSurvey {
    const rest = {
      name: '',
      path: undefined,
      spans: [...this.#restSpans, ...listSingleSpans(this.#rest)],
      keys: this.#restKeys,
    };
    const keys = groups.reduce((sum, group) => sum + group.keys, this.#restKeys);
    const { by, separator, kind, namespace } = this.#query;
    const isPart = kind !== undefined || namespace !== undefined;
    const revision = this.#revision ?? 0;
    return {
      by,
      separator,
      prefix,
      otherPrefixes,
      isPart,
      groups,
      rest,
      keys,
      revision,
      isShifted: this.#isShifted,
    };
  }

  async #byPrefix(prefix: ByteString, depth: number): Promise<readonly UsageGroup[]> {
    if (this.#query.separator === noSeparator) {
      return this.#undivided(prefix);
    }
    const { directories, leaves } = await this.#list(prefix, undefined);
    this.#addRest(prefix, directories, leaves);
    return this.#descend(directories, depth);
  }

  async #descend(directories: readonly Directory[], depth: number): Promise<readonly UsageGroup[]> {
    if (depth <= 1) {
      return directories.map(buildDirectoryGroup);
    }
    const groups: (readonly UsageGroup[])[] = [];
    for (const directory of directories) {
      const listed = await this.#list(directory.path, directory.keys);
      if (listed.leaves.count > 0) {
        groups.push([buildLeavesGroup(directory, listed)]);
      }
      groups.push(await this.#descend(listed.directories, depth - 1));
    }
    return groups.flat();
  }

  /** Counts all keys at once when there is no separator, and so no directory. */
  async #undivided(prefix: ByteString): Promise<readonly UsageGroup[]> {
    const span = { from: prefix, to: prefixEnd(prefix) };
    const [keys = 0] = await this.#countSpans([span]);
    this.#restKeys += keys;
    if (keys > 0) {
      this.#restSpans.push({ ...span, keys });
    }
    return [];
  }

  /** Adds the keys that are in no directory at this level. */
  #addRest(prefix: ByteString, directories: readonly Directory[], leaves: Thinned): void {
    this.#restKeys += leaves.count;
    if (leaves.count > 0 && directories.length === 0) {
      this.#restSpans.push({ from: prefix, to: prefixEnd(prefix), keys: leaves.count });
    } else {
      for (const key of leaves.keys) {
        this.#rest.add(key);
      }
    }
  }

  async #root(): Promise<ByteString> {
    const { prefix } = this.#query;
    if (prefix !== '') {
      return prefix.endsWith('/') ? prefix : `${prefix}/`;
    }
    for (const root of this.#roots) {
      const sign = registrySign(root);
      const [keys = 0] = await this.#countSpans([{ from: sign, to: prefixEnd(sign) }]);
      if (keys > 0) {
        return root;
      }
    }
    const found = await findRegistry(this.#revision, this.#ports, this.#ports.signal);
    if (found !== undefined) {
      return found;
    }
    const roots = this.#roots.map((root) => keyText(toBytes(root))).join(' or ');
    throw new UsageError(
      `No Kubernetes registry was found, neither at ${roots} nor in another directory; give its prefix, or count by prefix instead.`,
    );
  }

  /**
   * Finds the root of OpenShift's own kinds, which is next to the Kubernetes root. Empty on other clusters.
   */
  async #findOtherPrefixes(root: ByteString): Promise<readonly ByteString[]> {
    if (this.#query.prefix !== '' || root !== openShiftKubernetesRoot) {
      return [];
    }
    const [keys = 0] = await this.#countSpans([{ from: openShiftRoot, to: prefixEnd(openShiftRoot) }]);
    return keys === 0 ? [] : [openShiftRoot];
  }

  /** Lists the directories of all kinds, or of the wanted kind. */
  async #kinds(): Promise<readonly Directory[]> {
    const { kind, namespace } = this.#query;
    const kinds: Directory[] = [];
    for (const root of this.#roots) {
      const { directories, leaves } = await this.#list(root, undefined);
      for (const directory of directories) {
        kinds.push(...(await this.#kindsIn(directory)));
      }
      if (kind === undefined && namespace === undefined) {
        this.#addRest(root, directories, leaves);
      }
    }
    if (kind === undefined) {
      return kinds;
    }
    const found = kinds.filter(({ name }) => name === kind);
    if (found.length === 0) {
      throw new UsageError(`No objects of the kind ${JSON.stringify(kind)} were found.`);
    }
    return found;
  }

  /**
   * Lists the kinds in a directory. Most directories are one kind; the directory of an API group contains
   * several kinds.
   */
  async #kindsIn(directory: Directory): Promise<readonly Directory[]> {
    const first = directory.name;
    if (countKindParts(first) === 1) {
      return [{ ...directory, name: resourceName([first]) }];
    }
    const { directories, leaves } = await this.#list(directory.path, directory.keys);
    if (this.#query.kind === undefined && this.#query.namespace === undefined) {
      this.#addRest(directory.path, directories, leaves);
    }
    return directories.map((each) => ({ ...each, name: resourceName([first, each.name]) }));
  }

  async #byKind(kinds: readonly Directory[]): Promise<readonly UsageGroup[]> {
    const { namespace } = this.#query;
    if (namespace === undefined) {
      return kinds.map(buildDirectoryGroup);
    }
    const inside = kinds.map(({ name, path }) => ({ name, path: `${path}${namespace}/` }));
    const counts = await this.#countSpans(inside.map(({ path }) => ({ from: path, to: prefixEnd(path) })));
    return inside.flatMap((each, index) => {
      const keys = counts[index] ?? 0;
      return keys === 0 ? [] : [buildDirectoryGroup({ ...each, keys })];
    });
  }

  async #byNamespace(kinds: readonly Directory[]): Promise<readonly UsageGroup[]> {
    const namespaces = new Map<ByteString, Directory[]>();
    for (const kind of kinds) {
      const { directories, leaves } = await this.#list(kind.path, kind.keys);
      this.#addRest(kind.path, directories, leaves);
      for (const each of directories) {
        const known = namespaces.get(each.name) ?? [];
        known.push(each);
        namespaces.set(each.name, known);
      }
    }
    return [...namespaces].map(([name, directories]) => buildGroup(name, directories));
  }

  async #list(prefix: ByteString, total: number | undefined): Promise<Listed> {
    const { separator, isPast = false } = this.#query;
    const revision = this.#revision;
    const layout = layoutAt(prefix, this.#roots, revision);
    const listing = new DirectoryListing(
      {
        prefix,
        separator,
        total: revision === undefined ? undefined : total,
        revision,
        isPast,
        layout,
        withFirstKeys: true,
      },
      this.#ports,
    );
    const counts = new Map<ByteString, number>();
    const firstKeys = new Map<ByteString, ByteString>();
    const leaves = new Thinned(restMost);
    while (!listing.done) {
      for (const discovery of await listing.readDiscoveries(this.#ports.signal)) {
        if (discovery.kind === 'leaf') {
          leaves.add(discovery.found.key);
        } else {
          counts.set(discovery.path, discovery.count ?? 0);
        }
        if (discovery.kind === 'directory' && discovery.firstKey !== undefined) {
          firstKeys.set(discovery.path, discovery.firstKey);
        }
      }
      this.#note(listing.revision ?? this.#revision);
      this.#ports.progress?.({ kind: 'counting', keys: Math.max(this.#counted, listing.cost.keysVisited) });
    }
    this.#counted = Math.max(this.#counted, listing.cost.keysVisited);
    const directories = [...counts].map(([path, keys]) => ({
      name: path.slice(prefix.length, path.length - separator.length),
      path,
      keys,
      firstKey: firstKeys.get(path),
    }));
    return { directories, leaves };
  }

  #note(revision: number | undefined): void {
    if (this.#revision !== undefined && this.#revision !== revision) {
      this.#isShifted = true;
    }
    this.#revision = revision;
  }

  async #countSpans(spans: readonly Span[]): Promise<readonly number[]> {
    const { batch, budget } = this.#ports;
    const counts: number[] = [];
    while (counts.length < spans.length) {
      await budget.waitForRequest(this.#ports.signal);
      const asked = spans.slice(counts.length, counts.length + (batch?.most ?? 1));
      for (const { count, header } of await this.#readCounts(asked)) {
        if (this.#revision === undefined) {
          this.#note(header?.revision);
        }
        counts.push(count);
        budget.countKeysVisited(count);
      }
    }
    return counts;
  }

  async #readCounts(spans: readonly Span[]): Promise<readonly RangeResponse[]> {
    const { batch, range } = this.#ports;
    const options = { signal: this.#ports.signal };
    const requests = spans.map(({ from, to }) => ({
      key: rangeStart(from),
      rangeEnd: rangeEnd(to),
      countOnly: true,
      serializable: true,
      revision: this.#revision ?? 0,
    }));
    try {
      if (batch !== undefined) {
        return await batch.readRanges(requests, options);
      }
      return await Promise.all(requests.map((request) => range(request, options)));
    } catch (error) {
      if (!isRevisionGone(error) || this.#query.isPast === true) {
        throw error;
      }
      this.#note(undefined);
      return this.#readCounts(spans);
    }
  }
}

function buildDirectoryGroup(directory: Directory): UsageGroup {
  const { name, path, keys } = directory;
  return { name, path, spans: [spanOf(directory)], keys };
}

/** Groups the keys that are directly in a directory. */
function buildLeavesGroup(directory: Directory, { directories, leaves }: Listed): UsageGroup {
  const group = buildDirectoryGroup({ ...directory, keys: leaves.count });
  if (directories.length === 0) {
    return group;
  }
  const inner = directories.map(spanOf).sort((one, other) => (one.from < other.from ? -1 : 1));
  const gaps = listGaps(directory.path, inner).filter(({ from, to }) => from < to);
  return { ...group, spans: listSingleSpans(leaves), gaps };
}

const listSingleSpans = ({ keys }: Thinned): readonly CountedSpan[] =>
  keys.map((key) => ({ from: key, to: keyAfter(key), keys: 1 }));

function spanOf({ path, keys, firstKey }: Directory): CountedSpan {
  return { from: path, to: prefixEnd(path), keys, firstKey };
}

function buildGroup(name: ByteString, directories: readonly Directory[]): UsageGroup {
  const [only, another] = directories;
  return {
    name,
    path: another === undefined ? only?.path : undefined,
    spans: directories.map(spanOf),
    keys: directories.reduce((sum, { keys }) => sum + keys, 0),
  };
}
