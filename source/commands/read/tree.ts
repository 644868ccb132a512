import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { bytesField } from '../../base/text/json-output.js';
import { duration, formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { ignoreDenied } from '../../etcd/client/read-failure.js';
import { toPrefixRanges } from '../../keyspace/history/replay-revisions.js';
import { CandidateReader } from '../../keyspace/leases/candidate-reader.js';
import {
  addLockLeases,
  buildLockQueue,
  candidatesMax,
  describeCandidate,
  type LockQueue,
} from '../../keyspace/leases/locks.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import type { Discovery, FoundKey } from '../../keyspace/tree/discovery.js';
import { DirectoryListing } from '../../keyspace/tree/listing.js';
import { type ListingCost, noCost } from '../../keyspace/tree/listing-cost.js';
import { defaultSeparator, guessSeparator } from '../../keyspace/tree/separator.js';
import { listChildren, readSmall, takeSmall } from '../../keyspace/tree/small-directories.js';
import { registryLayout } from '../../kubernetes/codec/registry-children.js';
import type { Command, CommandIo, Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { momentFlags, withMoment } from '../shared/moment-flags.js';
import { explainNoKeys } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter, type JsonFields } from '../shared/output/printer.js';
import { write } from '../shared/output/write.js';
import { type CommandPast, incompletePast, pastBackupsFlag } from '../shared/past.js';
import { createSeparatorFlag, parseSeparatorFlag } from '../shared/separator-flag.js';

export const treeCommand: Command = withConsistency({
  name: 'tree',
  summary: 'list the keys below a prefix as directories, with counts',
  description: 'It does not need to read every key.',
  operands: '[PREFIX]',
  isListing: () => true,
  flags: [
    { name: 'depth', type: 'string', placeholder: 'N', description: 'number of levels to show (default 1)' },
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: 'show at most N entries of each directory (default 1,000)',
    },
    createSeparatorFlag('/, or a guess from the first keys'),
    ...momentFlags,
    pastBackupsFlag,
    { name: 'hex', type: 'boolean', description: 'PREFIX and TEXT are hexadecimal' },
    formatFlag,
    fileFlag,
    identityFlag,
  ],
  exitCodes: [incompletePast],
  examples: {
    'etcdscope tree /registry/': 'show the kinds, and how many objects each has',
    'etcdscope tree /registry/pods/ --depth 2': 'show the namespaces and their pods',
    'etcdscope tree --separator none --limit 50': 'list the first keys without directories',
    'etcdscope tree /registry/ --rev 28900112': 'show the kinds at an earlier revision',
  },
  run: (invocation) => {
    const options = parseTreeFlags(invocation);
    return withMoment(
      invocation,
      ({ revision, past, target }) => showTree(past, target, { ...options, revision }, invocation),
      { ranges: toPrefixRanges(options.root) },
    );
  },
});

const entriesMaxDefault = 1_000;

function parseTreeFlags({ operands, flags }: Invocation): Omit<TreeOptions, 'revision'> {
  const hex = flags.has('hex');
  return {
    root: fromBytes(parseKeyOperand(operands[0] ?? '', hex)),
    separator: parseSeparatorFlag(flags),
    depth: parseCountFlag(flags, 'depth', 1, 1),
    entriesMax: parseCountFlag(flags, 'limit', entriesMaxDefault, 1),
  };
}

async function showTree(
  past: CommandPast,
  target: ConnectionTarget,
  options: TreeOptions,
  invocation: Invocation,
): Promise<number> {
  const { operands, flags, io } = invocation;
  const reader = new TreeReader(past.client, io, options);
  let entries = await reader.read(options.root, 1);
  const found = options.separator === undefined ? guessOtherSeparator(entries, options.root) : undefined;
  if (found !== undefined) {
    reader.separator = found;
    entries = await reader.read(options.root, 1);
    const text = keyText(toBytes(found));
    await write(io.stderr, `using ${text} as the separator between names; --separator sets another\n`);
  }
  if (reader.denial !== undefined && entries.entries.length === 0) {
    throw reader.denial;
  }
  const history = await past.readJsonFields();
  await createPrinter({ flags, io }).print({
    json: () => ({ ...entriesJson(entries), ...history }),
    text: () => treeLines(entries, options.root, '').join(''),
  });
  if (reader.denial !== undefined) {
    throw reader.denial;
  }
  if (entries.entries.length === 0) {
    const query = {
      key: toBytes(options.root),
      revision: options.revision,
      forKind: ['kube', 'get', ...operands, '-A'],
    };
    await explainNoKeys(past.probes, target, query, invocation);
  }
  await write(io.stderr, costText(reader.cost));
  return 0;
}

/**
 * Guesses the separator when the default one makes no directories. undefined when the default is the best
 * guess.
 */
function guessOtherSeparator({ entries }: Entries, root: ByteString): ByteString | undefined {
  if (entries.some(({ directory }) => directory)) {
    return undefined;
  }
  const separator = guessSeparator(entries.map(({ path }) => path.slice(root.length)));
  return separator === defaultSeparator ? undefined : separator;
}

interface TreeOptions {
  readonly root: ByteString;
  /** undefined: the default separator, or a guess from the first keys. */
  readonly separator: ByteString | undefined;
  readonly depth: number;
  readonly entriesMax: number;
  /** 0: now. */
  readonly revision: number;
}

interface Entry {
  readonly path: ByteString;
  readonly directory: boolean;
  /** Keys below a directory; undefined while that is not known. */
  count?: number | undefined;
  readonly modRevision?: number | undefined;
  children?: Entries;
}

interface Entries {
  readonly entries: readonly Entry[];
  /** False when there are more entries than the limit. */
  readonly complete: boolean;
  /** True when the directory may have keys that the user may not read. */
  readonly isDenied: boolean;
  /** Undefined unless the directory is a lock or an election. */
  readonly queue: LockQueue | undefined;
}

interface Listed {
  readonly discoveries: readonly Discovery[];
  readonly isDone: boolean;
  readonly isDenied: boolean;
  readonly revision?: number | undefined;
  /** The keys of each child, if all keys of the directory were read. */
  readonly below?: ReadonlyMap<ByteString, readonly FoundKey[]>;
}

class TreeReader {
  readonly #client: EtcdClient;
  readonly #io: CommandIo;
  readonly #options: TreeOptions;
  readonly #reads: ReturnType<typeof createPacedReads>;
  readonly #candidates: CandidateReader;
  cost: ListingCost = noCost;
  /** The first refusal. The command fails with it after it has shown the readable keys. */
  denial: Error | undefined;
  separator: ByteString;

  constructor(client: EtcdClient, io: CommandIo, options: TreeOptions) {
    this.separator = options.separator ?? defaultSeparator;
    this.#client = client;
    this.#io = io;
    this.#options = options;
    this.#reads = createPacedReads(client, io);
    this.#candidates = new CandidateReader(this.#reads, io.signal, (keysRead) =>
      this.#addCost({ ...noCost, requests: 1, keysRead }),
    );
  }

  /** @param keys all keys of the directory, if they were read already */
  async read(
    prefix: ByteString,
    level: number,
    total?: number,
    keys?: readonly FoundKey[],
  ): Promise<Entries> {
    const { entriesMax, depth } = this.#options;
    const listed: Listed =
      keys === undefined
        ? await this.#list(prefix, total)
        : { ...listChildren(prefix, keys, this.separator), isDone: true, isDenied: false };
    const { discoveries, isDone, isDenied, below, revision = this.#options.revision } = listed;
    const entries = new Map<ByteString, Entry>();
    for (const discovery of discoveries) {
      addEntry(entries, discovery);
    }
    const shown = [...entries.values()].slice(0, entriesMax);
    const directories = shown.filter(({ directory }) => directory && level < depth);
    await (below === undefined
      ? this.#readDirectories(directories, level + 1)
      : Promise.all(directories.map((entry) => this.#fill(entry, level + 1, below.get(entry.path)))));
    const complete = isDone && entries.size <= entriesMax;
    const mayBeLock =
      complete && !isDenied && shown.length <= candidatesMax && !shown.some(({ directory }) => directory);
    const queue = mayBeLock ? await this.#readQueue(discoveries, revision) : undefined;
    return { entries: shown, complete, isDenied, queue };
  }

  async #list(prefix: ByteString, total: number | undefined): Promise<Listed> {
    const listing = this.#listing(prefix, total);
    const discoveries: Discovery[] = [];
    for (let children = 0; !listing.done && children < this.#options.entriesMax;) {
      for (const discovery of await listing.readDiscoveries(this.#io.signal)) {
        discoveries.push(discovery);
        children += Number(discovery.kind !== 'counted');
      }
    }
    this.#addCost(listing.cost);
    this.denial ??= listing.denial;
    const { done: isDone, revision } = listing;
    return { discoveries, isDone, isDenied: listing.denial !== undefined, revision };
  }

  async #readDirectories(directories: readonly Entry[], level: number): Promise<void> {
    for (let at = 0; at < directories.length;) {
      const { most } = this.#reads.batch;
      // Only a listing can leave out the keys that the user may not read.
      const small = this.denial === undefined ? takeSmall(directories.slice(at, at + most)) : [];
      const some = directories.slice(at, at + Math.max(1, small.length));
      const keys = small.length === 0 ? [] : await this.#readSmall(small);
      await Promise.all(
        some.flatMap((entry, index) => (keys[index] ? this.#fill(entry, level, keys[index]) : [])),
      );
      for (const entry of some.filter(({ children }) => children === undefined)) {
        await this.#fill(entry, level, undefined);
      }
      at += some.length;
    }
  }

  async #readSmall(directories: readonly Entry[]): Promise<readonly (readonly FoundKey[] | undefined)[]> {
    const { revision } = this.#options;
    const read = await readSmall(directories, revision, this.#reads, this.#io.signal).catch(ignoreDenied);
    this.#addCost(read?.cost ?? noCost);
    return read?.keys ?? [];
  }

  async #fill(entry: Entry, level: number, keys: readonly FoundKey[] | undefined): Promise<void> {
    entry.children = await this.read(entry.path, level, entry.count, keys);
  }

  async #readQueue(listed: readonly Discovery[], revision: number): Promise<LockQueue | undefined> {
    const discoveries = await addLockLeases(listed, (key) => this.#candidates.read(key, revision));
    return buildLockQueue(discoveries.flatMap((each) => (each.kind === 'leaf' ? each.found : [])));
  }

  #listing(prefix: ByteString, total: number | undefined): DirectoryListing {
    const { revision } = this.#options;
    const { separator } = this;
    const past = revision === 0 ? {} : { revision, isPast: true };
    return new DirectoryListing(
      { prefix, separator, total, layout: registryLayout(prefix), skipsDenied: true, ...past },
      {
        range: (request, { signal }) => this.#client.kv.range(request, { signal }),
        batch: this.#reads.batch,
        budget: this.#reads.budget,
        nowMs: this.#io.now,
      },
    );
  }

  #addCost(cost: ListingCost): void {
    this.cost = {
      requests: this.cost.requests + cost.requests,
      keysVisited: this.cost.keysVisited + cost.keysVisited,
      keysRead: this.cost.keysRead + cost.keysRead,
      ms: this.cost.ms + cost.ms,
    };
  }
}

function addEntry(entries: Map<ByteString, Entry>, discovery: Discovery): void {
  switch (discovery.kind) {
    case 'leaf': {
      const { key, modRevision } = discovery.found;
      entries.set(key, { path: key, directory: false, modRevision: modRevision || undefined });
      break;
    }
    case 'directory': {
      const { path, count } = discovery;
      entries.set(path, { path, directory: true, count });
      break;
    }
    case 'counted': {
      const entry = entries.get(discovery.path);
      if (entry !== undefined) {
        entry.count = discovery.count;
      }
    }
  }
}

function entriesJson({ entries, complete, isDenied, queue }: Entries): JsonFields {
  return {
    entries: entries.map((entry) => ({
      ...bytesField('path', toBytes(entry.path)),
      kind: entry.directory ? 'directory' : 'key',
      ...(entry.count === undefined ? {} : { keys: entry.count }),
      ...(entry.modRevision === undefined ? {} : { modRevision: entry.modRevision }),
      ...(queue === undefined ? {} : { lock: { ...queue.get(entry.path) } }),
      ...(entry.children === undefined ? {} : { children: entriesJson(entry.children) }),
    })),
    complete: complete && !isDenied,
  };
}

function treeLines({ entries, complete, queue }: Entries, prefix: ByteString, indent: string): string[] {
  const own = entries.flatMap((entry) => {
    const name = `${indent}${keyText(toBytes(entry.path.slice(prefix.length))) || '(the directory’s own key)'}`;
    const candidate = queue?.get(entry.path);
    const note = entry.directory ? countText(entry.count) : candidate && describeCandidate(candidate);
    return [
      note === undefined ? `${name}\n` : `${name}  ${note}\n`,
      ...(entry.children === undefined ? [] : treeLines(entry.children, entry.path, `${indent}  `)),
    ];
  });
  return complete ? own : [...own, `${indent}… more (--limit shows more)\n`];
}

const countText = (count: number | undefined): string =>
  count === undefined ? '–' : formatCount(count, 'key');

function costText({ requests, keysVisited, keysRead, ms }: ListingCost): string {
  return isLargeRead({ requests, keys: keysVisited })
    ? `${formatCount(requests, 'request')}, ${formatCount(keysRead, 'key')} read, ${formatNumber(keysVisited)} counted by the member, ${duration(ms)}\n`
    : '';
}
