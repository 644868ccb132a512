import type { Event } from '../../../proto/generated/mvccpb.js';
import { formatPastRevision } from '../../base/text/format-past-revision.js';
import { JsonBytes } from '../../base/text/json-bytes.js';
import type { Json } from '../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient, WatchMessage } from '../../etcd/client/api.js';
import { describeDiscontinuity } from '../../etcd/client/continuity/discontinuity.js';
import { EtcdError } from '../../etcd/client/errors.js';
import { admitWatch } from '../../keyspace/history/replay/plan-replay.js';
import { findReachedRevision } from '../../keyspace/history/replay-revisions.js';
import { formatChangeLines } from '../../keyspace/watch/change-json.js';
import {
  explainUnreadChange,
  isFiltering,
  judgeEntry,
  type WatchFilter,
} from '../../keyspace/watch/filter.js';
import { readChange } from '../../keyspace/watch/incremental-filter.js';
import type { LoggedChange } from '../../keyspace/watch/log-entry.js';
import { markReplayed, toLoggedChange } from '../../keyspace/watch/logged-change.js';
import { notePlainChanges } from '../../keyspace/watch/plain-changes.js';
import { formatPlainCreations } from '../../keyspace/watch/plain-creations.js';
import { noiseRules } from '../../kubernetes/codec/noise-rules.js';
import { UnreadableTally } from '../../kubernetes/codec/unreadable-tally.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { type Command, findDashes, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { type KeyRange, parseKeyOperand, prefixRange } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { queueMessages } from '../shared/message-queue.js';
import { findStart, type PastMoment, parseTimeFlag } from '../shared/moment-flags.js';
import {
  explainNoKeys,
  explainWrongPath,
  namesKubernetesKind,
  warnOfUnknownKinds,
} from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag, hasEtcdctlFormat } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type Printer } from '../shared/output/printer.js';
import { linesText, write } from '../shared/output/write.js';
import { CommandPast, pastBackupsFlag } from '../shared/past.js';
import { isCancelled } from '../shared/process-io.js';
import { repeatCommandLine } from '../shared/repeat-command-line.js';
import { eventLine } from './event-line.js';
import { filterFlags, parseFilterFlags } from './watch-flags.js';
import { describeHole, findFatalError } from './watch-messages.js';

const podTailHint = message`following all kinds; ${onExamined('tail', 'pods')} shows only the pods, by workload\n`;
const podsInsteadNote = message`no key begins with "pods", so this runs ${onExamined('kube', 'watch', 'pods')}; add --prefix to wait for such keys\n`;

export const watchCommand: Command = {
  name: 'watch',
  isOpenEnded: () => true,
  aliases: ['tail'],
  summary: 'stream the changes below a prefix, with a summary of each change',
  description:
    'tail pods runs kube watch pods, unless a key begins with pods or you add --prefix. On a terminal, so do other Kubernetes kinds. In a pipe, other kinds are key prefixes, and so is pods with --rev or --since.',
  operands: '[PREFIX] [RANGE_END] [-- COMMAND...]',
  isListing: () => true,
  flags: [
    ...filterFlags,
    {
      name: 'prefix',
      type: 'boolean',
      description: 'follow every key that begins with PREFIX; this is the default',
    },
    { name: 'exact', type: 'boolean', description: 'follow only the key PREFIX itself' },
    {
      name: 'rev',
      type: 'string',
      placeholder: 'REVISION',
      description:
        'start with the changes at this revision (default: start with the next change); past changes show an estimated time, such as >03:00:12, or "earlier"',
    },
    {
      name: 'since',
      type: 'string',
      placeholder: 'TIME',
      description: 'start with the changes after this time, such as 20m or 03:00',
    },
    {
      name: 'prev-kv',
      type: 'boolean',
      description: 'also show the value before each change; JSON always includes it',
    },
    {
      name: 'progress-notify',
      type: 'boolean',
      description: 'periodically print the revision up to which all changes have been shown',
    },
    {
      name: 'interactive',
      short: 'i',
      type: 'boolean',
      description: "read etcdctl's watch requests from standard input, and print as etcdctl does",
    },
    { name: 'max-events', type: 'string', placeholder: 'N', description: 'exit after N events' },
    { name: 'hex', type: 'boolean', description: 'PREFIX is hexadecimal' },
    {
      name: 'show-secrets',
      type: 'boolean',
      description: 'do not mask credentials; with -w json, also print Secrets and private keys',
    },
    pastBackupsFlag,
    formatFlag,
    {
      ...fileFlag,
      description: `with --rev or --since: ${fileFlag.description}, and exit at its last change`,
    },
    identityFlag,
    ...keyringFlags,
  ],
  examples: {
    'etcdscope tail pods': 'follow the pods of Kubernetes by workload, also into a pipe',
    'etcdscope watch /registry/pods/': 'print each change of a pod; kube watch pods groups them by workload',
    'etcdscope tail --fold --kind pods,deploy --by kubelet /registry/':
      'follow what kubelets change in pods and deployments',
    'etcdscope watch --since 03:00 --fold /registry/':
      'show what has happened since 03:00, and keep following',
    'etcdscope tail --rev 29253440 -w json /registry/ >changes.jsonl':
      'save all changes since a revision, one JSON object per line',
  },
  run: async (invocation) => {
    const { operands, flags } = invocation;
    const dashAt = findDashes(invocation) ?? 0;
    if (flags.has('interactive') || hasEtcdctlFormat(flags) || (dashAt > 0 && dashAt < operands.length)) {
      return watchAsEtcdctl(invocation);
    }
    if (operands.length > 2) {
      throw new UsageError(`too many operands; usage: etcdscope watch ${watchCommand.operands}`);
    }
    const options = parseWatchFlags(invocation);
    const since = parseSince(invocation);
    const canReadFile = since !== undefined || invocation.flags.has('rev');
    const { io, runInstead, rest } = invocation;
    const code = await withClient({ ...invocation, canReadFile }, async (client, target) => {
      if (await meansKubeWatch(client, target, invocation, options.range)) {
        return undefined;
      }
      const startRevision =
        since === undefined
          ? options.startRevision
          : (await findSince(since, client, target, invocation)) + 1;
      const key = parseKeyOperand(operands[0] ?? '', flags.has('hex'));
      const namespace = flags.has('namespace') ? ['-n', String(flags.get('namespace'))] : [];
      const query = { key, forKind: ['kube', 'watch', ...operands, ...namespace] };
      const ended = new AbortController();
      const [code] = await Promise.all([
        printChanges(client, target, invocation, { ...options, startRevision }).finally(() => ended.abort()),
        operands.length === 1 && explainNoKeys(client, target, query, invocation, ended.signal),
        operands.length === 2 && explainWrongPath(client, target, query, invocation),
        operands.length === 0 &&
          namespace.length > 0 &&
          io.stdout.isTTY === true &&
          fitsKubeWatch(invocation) &&
          createPrinter(invocation).hint(podTailHint),
        warnOfUnknownKinds(client, target, invocation, ended.signal),
      ]);
      return code;
    });
    return code ?? (await runInstead?.(['kube', 'watch', ...rest])) ?? 0;
  },
};

/**
 * True if the operand means a Kubernetes kind, and not keys. A script may wait for the first key below `jobs`, or read
 * deleted keys. So in a pipe only `pods` counts, without a past, and only once etcd has confirmed that it has no such keys.
 */
async function meansKubeWatch(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  range: KeyRange,
): Promise<boolean> {
  const { operands, flags, io } = invocation;
  const [word = ''] = operands;
  if (!fitsKubeWatch(invocation)) {
    return false;
  }
  if (io.stdout.isTTY === true) {
    // A busy master may not respond in time, and `kube watch` waits for it.
    return (await namesKubernetesKind(client, target, word, [], io.signal)) !== false;
  }
  const isMeant =
    word === 'pods' &&
    !flags.has('rev') &&
    !flags.has('since') &&
    (await namesKubernetesKind(client, target, word, [range], io.signal)) === true;
  await writeHint(io, isMeant ? podsInsteadNote : '');
  return isMeant;
}

/** True if `kube watch` has the same meaning for all flags. */
function fitsKubeWatch({ flags, runInstead }: Invocation): boolean {
  const shared = ['namespace', 'since', 'rev', 'max-events', ...keyringFlags.map(({ name }) => name)];
  return (
    runInstead !== undefined &&
    !String(flags.get('namespace')).includes(',') &&
    watchCommand.flags.every(({ name }) => !flags.has(name) || shared.includes(name))
  );
}

/** The forms that only etcdctl has keep its output, and its meaning: KEY is one key without `--prefix`. */
async function watchAsEtcdctl(invocation: Invocation): Promise<number> {
  const { describeEntry, runAsEtcdctl } = await import('../aliases/run-as-etcdctl.js');
  const shared = [
    formatFlag.name,
    'exact',
    'show-secrets',
    ...describeEntry('watch').flags.map(({ name }) => name),
  ];
  const other = watchCommand.flags.find(({ name }) => invocation.flags.has(name) && !shared.includes(name));
  if (other !== undefined) {
    throw new UsageError(
      `--${other.name} does not go with -i, a COMMAND, or the formats fields and protobuf`,
    );
  }
  return runAsEtcdctl('watch', invocation);
}

export interface TailOptions {
  readonly range: KeyRange;
  readonly startRevision: number;
  readonly eventsMax: number;
  readonly filter: WatchFilter;
  readonly showsSecrets: boolean;
  /** The command's own selection, before the filter. It returns the change to print, or undefined. */
  readonly select?: (change: LoggedChange) => Promise<LoggedChange | undefined>;
  /** The name of the command, for the suggested command that resumes the watch. */
  readonly command: string;
  readonly printer: Printer;
}

/** Prints changes until the signal is aborted, or enough were printed. Returns the exit code. */
export function printChanges(
  storedClient: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  options: TailOptions,
): Promise<number> {
  const past = new CommandPast(storedClient, target, invocation.io);
  const tail = new Tail(invocation, options, past);
  // Holes are records of the output, so they do not change the exit code.
  return past.run(
    () => tail.run(target.file !== undefined),
    (code) => code,
  );
}

async function findSince(
  since: PastMoment,
  client: EtcdClient,
  target: ConnectionTarget,
  { io }: Invocation,
): Promise<number> {
  if (since.kind === 'revision') {
    return since.revision;
  }
  const { moment } = await findStart(since, new CommandPast(client, target, io), io, target);
  await writeHint(io, `since ${formatPastRevision(moment, io.now())}\n`);
  return moment.revision;
}

function parseSince({ flags, io }: Invocation): PastMoment | undefined {
  const since = parseTimeFlag(flags, 'since', io.now());
  if (flags.has('since') && flags.has('rev')) {
    throw new UsageError('use only one of --rev and --since');
  }
  if (flags.has(fileFlag.name) && since === undefined && !flags.has('rev')) {
    throw new UsageError(
      'nothing changes in a file: add --since TIME or --rev REVISION to list its past changes',
    );
  }
  return since;
}

function parseWatchFlags(invocation: Invocation): TailOptions {
  const { operands, flags } = invocation;
  const key = parseKeyOperand(operands[0] ?? '', flags.has('hex'));
  const [, end] = operands;
  if ([flags.has('prefix'), flags.has('exact'), end !== undefined].filter(Boolean).length > 1) {
    throw new UsageError('use only one of --prefix, --exact and RANGE_END');
  }
  const rangeEnd = parseKeyOperand(end ?? '', flags.has('hex'));
  return {
    range: flags.has('exact') || end !== undefined ? { key, rangeEnd } : prefixRange(key),
    startRevision: parseCountFlag(flags, 'rev', 0),
    eventsMax: parseCountFlag(flags, 'max-events', Number.POSITIVE_INFINITY, 1),
    filter: parseFilterFlags(flags, key),
    showsSecrets: flags.has('show-secrets'),
    command: 'watch',
    printer: createPrinter(invocation),
  };
}

/**
 * When more events than this wait, they are printed without decoding until none is behind. None is left out.
 */
const decodedBehindMax = 20_000;

/** All but the refusal, which ends the command. */
type PrintedMessage = Exclude<WatchMessage, { kind: 'refused' }>;

type EventsMessage = Extract<WatchMessage, { kind: 'events' }>;

/** One run of the command. Keeps count of the printed events, and of the revision to resume from. */
class Tail {
  readonly #invocation: Invocation;
  readonly #options: TailOptions;
  readonly #past: CommandPast;
  readonly #folded = new Map<string, number>();
  readonly #unchecked = new UnreadableTally();
  readonly #json = new JsonBytes();
  #left: number;
  #nextRevision: number | undefined;
  #isDecoded = true;
  #wasSetUp = false;
  #isAnnounced = false;
  /** Changes up to this revision happened before the command started. */
  #replayedTo = 0;

  constructor(invocation: Invocation, options: TailOptions, past: CommandPast) {
    this.#past = past;
    this.#invocation = invocation;
    this.#options = options;
    this.#left = options.eventsMax;
  }

  /** @param isFile true to end at the newest revision, because a file gets no more revisions */
  async run(isFile: boolean): Promise<number> {
    const { io } = this.#invocation;
    await this.#follow(isFile).catch((error: unknown) => {
      // Control-C also cancels the reads that a batch needs. The command to resume begins at that batch.
      if (isFile || !this.#wasSetUp || !isCancelled(error, io)) {
        throw error;
      }
    });
    await this.#end();
    return 0;
  }

  async #follow(isFile: boolean): Promise<void> {
    const client = this.#past.decrypt();
    const { range } = this.#options;
    const { signal } = this.#invocation.io;
    if (this.#options.startRevision > 0) {
      await this.#printWait(client, isFile);
    }
    const startRevision = await admitWatch('requested', this.#options.startRevision, { client, signal });
    const messages = queueMessages<WatchMessage>(
      (listener, pace) => {
        const options = { ...range, startRevision, prevKv: true, isReplay: isFile, withTimes: true, pace };
        const subscription = client.watch(options, listener);
        return () => subscription.cancel();
      },
      (message) => (message.kind === 'events' ? message.events.length : 0),
      signal,
    );
    for await (const { message, behind } of messages) {
      if (message.kind === 'refused') {
        throw message.error;
      }
      const end = findFatalError(message, this.#wasSetUp);
      if (end !== undefined) {
        throw end;
      }
      this.#wasSetUp ||= message.kind === 'created';
      await this.#switchDecoding(behind <= decodedBehindMax);
      const wasChecked = this.#unchecked.count === 0;
      await this.#announceLog();
      await this.#print(message);
      if (message.kind === 'reset') {
        await writeHint(this.#invocation.io, `warning: ${describeDiscontinuity(message.discontinuity)}\n`);
        this.#replayedTo = message.discontinuity.kind === 'broken' ? 0 : this.#replayedTo;
      }
      await writeHint(this.#invocation.io, wasChecked ? linesText(this.#describeUnchecked()) : '');
      this.#nextRevision = nextRevisionAfter(message) ?? this.#nextRevision;
      if (this.#left <= 0 || (isFile && findReachedRevision(message) >= this.#replayedTo)) {
        break;
      }
    }
  }

  /** Names the WAL before the first change that comes from it. */
  async #announceLog(): Promise<void> {
    if (this.#isAnnounced || this.#past.client.past.reach === undefined) {
      return;
    }
    this.#isAnnounced = true;
    const fields = await this.#past.readJsonFields();
    await this.#options.printer.printRecords([{ json: () => ({ type: 'history', ...fields }) }]);
    await this.#past.announce();
  }

  /**
   * Says that the start revision is in the future. etcd waits for it in silence, as after a restore or a
   * typing error.
   */
  async #printWait(client: EtcdClient, isFile: boolean): Promise<void> {
    const { range, startRevision } = this.#options;
    const { signal, stderr } = this.#invocation.io;
    const { header } = await client.kv.range(
      { key: range.key, countOnly: true, serializable: true },
      { signal },
    );
    const newest = header?.revision ?? 0;
    this.#replayedTo = newest;
    if (startRevision <= newest + 1) {
      return;
    }
    await write(
      stderr,
      `revision ${formatNumber(startRevision)} does not exist yet, the newest is ${formatNumber(newest)}${isFile ? '' : ': waiting for it'}\n`,
    );
  }

  /** Switches decoding on or off, and prints a message about it. */
  async #switchDecoding(isDecoded: boolean): Promise<void> {
    if (isDecoded === this.#isDecoded) {
      return;
    }
    this.#isDecoded = isDecoded;
    const text = isDecoded
      ? 'caught up: decoding again'
      : `more than ${formatNumber(decodedBehindMax)} events wait: printing without decoding until they are written`;
    await writeHint(this.#invocation.io, `${text}\n`);
  }

  /** Events go to stdout; what happened to the connection goes to stderr, or into the JSON Lines. */
  async #print(message: PrintedMessage): Promise<void> {
    const { flags } = this.#invocation;
    if (message.kind !== 'events') {
      return this.#options.printer.printRecords([
        {
          json: () => connectionJson(message),
          notes: () =>
            message.kind === 'progress' && !flags.has('progress-notify') ? '' : connectionLine(message),
        },
      ]);
    }
    const { showsSecrets, range } = this.#options;
    const view = {
      showsSecrets,
      // Whoever names one key has asked for its value.
      showsCredentials: showsSecrets || range.rangeEnd.length === 0,
      isDecoded: this.#isDecoded,
      withPrevious: flags.has('prev-kv'),
    };
    return this.#options.printer.printLines({
      json: async () =>
        (await this.#formatPlainCreations(message)) ??
        formatChangeLines(await this.#readChanges(message), view),
      text: async () => (await this.#readChanges(message)).map((change) => eventLine(change, view)).join(''),
    });
  }

  /** The fast path of a replay. Returns undefined unless all events are printed, and none has a time. */
  async #formatPlainCreations(message: EventsMessage): Promise<Uint8Array | undefined> {
    const { events, revision, receivedMs, writtenAfterMs } = message;
    const { filter, select } = this.#options;
    const isComplete = select === undefined && !isFiltering(filter) && events.length <= this.#left;
    if (!isComplete || revision > this.#replayedTo || writtenAfterMs !== undefined) {
      return undefined;
    }
    const times = await this.#dateRevisions([events[0]?.kv?.modRevision ?? revision, revision]);
    const lines = times.some((time) => time !== undefined)
      ? undefined
      : formatPlainCreations(events, receivedMs, this.#json);
    this.#left -= lines === undefined ? 0 : events.length;
    return lines;
  }

  async #readChanges(message: EventsMessage): Promise<readonly LoggedChange[]> {
    const changes = await this.#addTimes(await this.#selectChanges(message));
    notePlainChanges(changes);
    return changes;
  }

  /** Past changes that come from etcd arrive without a time. They keep none during an outage, which the watch outlasts. */
  #dateRevisions(revisions: readonly number[]): Promise<readonly (number | undefined)[]> {
    return this.#past.times
      .dateRevisions(revisions)
      .catch((error: unknown) =>
        error instanceof EtcdError && error.kind !== 'cancelled' ? [] : Promise.reject(error),
      );
  }

  async #addTimes(changes: readonly LoggedChange[]): Promise<readonly LoggedChange[]> {
    const undated = changes.filter(({ isReplayed, writtenAfterMs }) => isReplayed && !writtenAfterMs);
    const times = await this.#dateRevisions(undated.map(({ revision }) => revision));
    if (times.every((time) => time === undefined)) {
      return changes;
    }
    const dated = new Map(undated.map((change, index) => [change, markReplayed(change, times[index])]));
    return changes.map((change) => dated.get(change) ?? change);
  }

  async #selectChanges({
    events,
    receivedMs,
    writtenAfterMs,
  }: EventsMessage): Promise<readonly LoggedChange[]> {
    const { select } = this.#options;
    const shown: LoggedChange[] = [];
    for (const event of events) {
      const logged = this.#change(event, receivedMs, writtenAfterMs);
      const change = logged && select ? await select(logged) : logged;
      if (change !== undefined && this.#left > 0 && this.#passes(change)) {
        shown.push(change);
        this.#left -= 1;
      }
    }
    return shown;
  }

  #change(event: Event, receivedMs: number, writtenAfterMs: number | undefined): LoggedChange | undefined {
    const change = toLoggedChange(event, receivedMs, Number.POSITIVE_INFINITY);
    const isReplayed = change !== undefined && change.revision <= this.#replayedTo;
    return isReplayed ? markReplayed(change, writtenAfterMs) : change;
  }

  #passes(change: LoggedChange): boolean {
    const verdict = judgeEntry(change, this.#options.filter, readChange);
    if (verdict === 'folded' && change.noise !== undefined) {
      this.#folded.set(change.noise, (this.#folded.get(change.noise) ?? 0) + 1);
    }
    if (verdict === 'unchecked') {
      this.#unchecked.add(explainUnreadChange(change) ?? '');
    }
    return verdict === 'shown';
  }

  #describeUnchecked(): readonly string[] {
    return this.#unchecked.count === 0
      ? []
      : [`The filter may hide matches, because ${safeText(this.#unchecked.describe('change'))}`];
  }

  /** Prints the folded changes and how to resume. Uses stderr, because a program may read stdout. */
  async #end(): Promise<void> {
    const { io, operands, flags } = this.#invocation;
    const changes = { rev: String(this.#nextRevision), since: undefined, 'max-events': undefined };
    const line = { command: { name: this.#options.command }, operands, flags };
    const resume =
      io.signal.aborted && this.#nextRevision !== undefined
        ? [`to resume: ${repeatCommandLine(changes, io.env, line)}`]
        : [];
    await writeHint(
      io,
      linesText([...foldedLines(this.#folded), ...this.#describeUnchecked(), ...resume]),
    ).catch(() => undefined);
  }
}

function foldedLines(folded: ReadonlyMap<string, number>): readonly string[] {
  if (folded.size === 0) {
    return [];
  }
  const all = [...folded.values()].reduce((sum, count) => sum + count, 0);
  const each = noiseRules.flatMap(({ id, name }) => {
    const count = folded.get(id);
    return count === undefined ? [] : [`${name} ${formatNumber(count)}`];
  });
  return [`${formatCount(folded.size, 'kind')} folded · ${formatCount(all, 'change')}: ${each.join(', ')}`];
}

function nextRevisionAfter(message: PrintedMessage): number | undefined {
  switch (message.kind) {
    case 'created':
    case 'events':
    case 'progress':
      return message.revision + 1;
    case 'interrupted':
      return message.nextRevision === 0 ? undefined : message.nextRevision;
    case 'hole':
      return message.toRevision + 1;
    case 'reset':
      return message.discontinuity.kind === 'broken' ? message.discontinuity.revision + 1 : undefined;
  }
}

function connectionJson(message: Exclude<PrintedMessage, { kind: 'events' }>): Json {
  switch (message.kind) {
    case 'created':
      return { type: 'created', revision: message.revision, endpoint: message.endpoint };
    case 'progress':
      return { type: 'progress', revision: message.revision };
    case 'interrupted':
      return { type: 'interrupted', nextRevision: message.nextRevision, error: message.error.message };
    case 'hole':
      return {
        type: 'hole',
        fromRevision: message.fromRevision,
        toRevision: message.toRevision,
        reason: message.reason,
      };
    case 'reset': {
      const { kind: continuity, seenRevision, revision } = message.discontinuity;
      return { type: 'reset', continuity, seenRevision, revision };
    }
  }
}

/** Empty while no revision is known: the watch then starts with the next change. */
const formatResumeRevision = (revision: number): string =>
  revision === 0 ? '' : ` from revision ${formatNumber(revision)}`;

function connectionLine(message: Exclude<PrintedMessage, { kind: 'events' }>): string {
  switch (message.kind) {
    case 'created':
      return `following from revision ${formatNumber(message.revision + 1)} at ${safeText(message.endpoint)}\n`;
    case 'progress':
      return `progress: all changes up to revision ${formatNumber(message.revision)} are shown\n`;
    case 'interrupted':
      return `interrupted: ${message.error.message} Retrying${formatResumeRevision(message.nextRevision)} …\n`;
    case 'hole':
      return `${describeHole(message)}\n`;
    case 'reset':
      // Its warning is printed in every format.
      return '';
  }
}
