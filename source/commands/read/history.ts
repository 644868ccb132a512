import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { isLargeRead } from '../../base/large-read.js';
import { suggestHex } from '../../base/text/escape-hint.js';
import { bytesField, type Json, leaseField } from '../../base/text/json-output.js';
import {
  byteSize,
  duration,
  formatCount,
  formatKnown,
  formatNumber,
  hexLease,
  unknownText,
} from '../../base/text/quantities.js';
import { describeEnd } from '../../keyspace/history/describe-end.js';
import { formatRowChange, formatRowTime, type HistoryRow } from '../../keyspace/history/history-row.js';
import { type HistoryEnd, type HistoryStep, KeyHistory } from '../../keyspace/history/key-history.js';
import { GapTally } from '../../keyspace/history/log/gap-tally.js';
import { revisionOf } from '../../keyspace/history/step-revision.js';
import { BypassCheck } from '../../keyspace/history/timeline/bypass-check.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import { describeRevision } from '../../keyspace/values/describe-revision.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { type Command, type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type List } from '../shared/output/printer.js';
import { rightAligned } from '../shared/output/table.js';
import { CommandPast, pastBackupsFlag } from '../shared/past.js';

export const stepsMaxDefault = 100;
/** Revisions that are read before they are printed together. */
const pageSteps = 25;
/**
 * Requests that may be used to find when the key was deleted or did not exist, in addition to one for each
 * revision.
 */
const searchRequests = 300;

export const historyCommand: Command = withConsistency({
  name: 'history',
  summary: 'list the earlier revisions of a key, newest first',
  description:
    'The list reaches as far back as etcd or its write-ahead log (WAL) has the revisions. A time such as >10:32:05 is the last known time before the change. For a Kubernetes object by its name, use kube history.',
  operands: 'KEY',
  isListing: () => true,
  flags: [
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: `show at most N revisions (default ${stepsMaxDefault})`,
    },
    {
      name: 'show-secrets',
      type: 'boolean',
      description: 'also describe changes of values that may be secret',
    },
    { name: 'hex', type: 'boolean', description: 'KEY is hexadecimal' },
    pastBackupsFlag,
    formatFlag,
    fileFlag,
    identityFlag,
    ...keyringFlags,
  ],
  examples: {
    'etcdscope history /registry/configmaps/kube-system/coredns': 'show each revision and what it changed',
    'etcdscope history /config/limits --limit 5 -w json': 'print the last five revisions, for a script',
  },
  run: (invocation) =>
    withClient({ ...invocation, canReadFile: true }, async (client, target) => {
      const { operands, flags, io } = invocation;
      const key = parseKeyOperand(operands[0] ?? '', flags.has('hex'));
      if (key.length === 0) {
        throw new UsageError('etcd has no empty key; usage: etcdscope history KEY');
      }
      const query = { key, isSingle: true, forKind: ['kube', 'history', ...operands] };
      await showHistory(new CommandPast(client, target, io), fromBytes(key), invocation, {
        layout: io.stdout.isTTY === true ? 'terminal' : 'pipe',
        explainAbsence: () => explainWrongPath(client, target, query, invocation),
      });
      return 0;
    }),
});

interface HistoryView {
  /** Scripts read the columns of `pipe` by position, so its time comes last. `object` leaves out etcd's own columns. */
  readonly layout: 'terminal' | 'pipe' | 'object';
  /** Is called for a key without revisions. Resolves to true if it has suggested another key. */
  readonly explainAbsence?: () => Promise<boolean>;
}

export const openKeyHistory = (
  past: CommandPast,
  key: ByteString,
  stepsMax: number,
  io: CommandIo,
): KeyHistory =>
  new KeyHistory(
    { key, requestsMax: stepsMax + searchRequests, expectedSteps: stepsMax + 1 },
    { ...createPacedReads(past.decrypt(), io), past: past.client.past },
  );

/** One line of a history. */
interface DescribedStep extends HistoryRow {
  /** undefined: the key was deleted. */
  readonly state:
    | (Pick<KeyValue, 'version' | 'createRevision' | 'lease'> & { readonly sizeBytes: number })
    | undefined;
}

/** The end of the list says what is not known, so gaps of the WAL do not change the exit code. */
export async function showHistory(
  past: CommandPast,
  key: ByteString,
  { flags, io }: Invocation,
  { layout, explainAbsence }: HistoryView,
): Promise<void> {
  const stepsMax = parseCountFlag(flags, 'limit', stepsMaxDefault, 1);
  const reader = openKeyHistory(past, key, stepsMax, io);
  const printer = createPrinter({ flags, io }, 'table');
  const list = await printer.beginList<DescribedStep>({
    name: 'revisions',
    head: bytesField('key', toBytes(key)),
    json: stepJson,
    ...layOutSteps(layout, io.now()),
  });
  const bypasses = new BypassCheck(past.client.past, io.signal);
  let count = 0;
  let page: DescribedStep[] = [];
  const print = async (): Promise<void> => {
    await list.add(page);
    count += page.length;
    page = [];
  };
  const steps = describeSteps(reader, key, stepsMax, flags.has('show-secrets'), io.signal);
  for await (const [step, change] of steps) {
    const revision = revisionOf(step);
    const users = await bypasses.findUsers(key, { fromRevision: revision, toRevision: revision });
    const writtenAfterMs = await past.times.dateStep(step);
    page.push({ ...summarizeStep(step, change), writtenAfterMs, bypassUser: users.get(revision) });
    if (page.length === pageSteps) {
      await print();
    }
  }
  if (page.length > 0) {
    await print();
  }
  const { end } = reader;
  // Gaps that the probes met are not gaps of the list.
  const tail = { end: endJson(end), ...(await past.readJsonFields(new GapTally())) };
  const isMistyped = count === 0 && (await explainAbsence?.()) === true;
  await list.end({ tail, text: isMistyped ? 'the key does not exist\n' : endText(key, count, end) });
  await writeHint(io, end?.reason === undefined ? '' : `${end.reason}\n`);
  const { requests, bytes, ms } = reader.cost;
  if (isLargeRead({ requests, bytes })) {
    await writeHint(
      io,
      `${formatCount(requests, 'request')}, ${byteSize(bytes)} of values read, ${duration(ms)}\n`,
    );
  }
  await past.announce();
}

/** Describes each revision by comparing it with the one before. Keeps at most two values in memory. */
async function* describeSteps(
  reader: KeyHistory,
  key: ByteString,
  stepsMax: number,
  showsSecrets: boolean,
  signal: AbortSignal,
): AsyncGenerator<readonly [step: HistoryStep, change: string], void, void> {
  let step = await reader.next(signal);
  for (let count = 0; step !== undefined && count < stepsMax; count += 1) {
    const older = await reader.next(signal);
    yield [step, describeRevision(key, { step, older, end: reader.end }, showsSecrets)];
    step = older;
  }
}

function summarizeStep(step: HistoryStep, change: string): DescribedStep {
  if (step.kind === 'deleted') {
    return { revision: step.revision, state: undefined, change };
  }
  const { modRevision, version, createRevision, value, lease } = step.kv;
  return {
    revision: modRevision,
    state: { version, createRevision, sizeBytes: storedBytesOf(value).length, lease },
    change,
  };
}

function layOutSteps(
  layout: HistoryView['layout'],
  nowMs: number,
): Pick<List<DescribedStep>, 'text' | 'table'> {
  const pipeRow = (step: DescribedStep) => [
    formatNumber(step.revision),
    ...formatState(step),
    formatRowChange(step),
    ...(step.writtenAfterMs === undefined ? [] : [formatRowTime(step, nowMs)]),
  ];
  const text = (step: DescribedStep) => `${pipeRow(step).join('\t')}\n`;
  const stateColumns = layout === 'object' ? [] : [rightAligned('VERSION'), rightAligned('SIZE'), 'LEASE'];
  if (layout === 'pipe') {
    return {
      text,
      table: { columns: [rightAligned('REVISION'), ...stateColumns, 'CHANGE', 'TIME'], row: pipeRow },
    };
  }
  const row = (step: DescribedStep) => [
    formatNumber(step.revision),
    formatRowTime(step, nowMs),
    ...(layout === 'object' ? [] : formatState(step)),
    formatRowChange(step),
  ];
  return { text, table: { columns: [rightAligned('REVISION'), 'TIME', ...stateColumns, 'CHANGE'], row } };
}

const formatState = ({ state }: DescribedStep): readonly string[] =>
  state === undefined
    ? [unknownText, unknownText, unknownText]
    : [
        formatKnown(state.version),
        byteSize(state.sizeBytes),
        state.lease === 0n ? unknownText : hexLease(state.lease),
      ];

function stepJson({ revision, writtenAfterMs, state, change, bypassUser }: DescribedStep): Json {
  const writtenAfter = writtenAfterMs === undefined ? undefined : new Date(writtenAfterMs).toISOString();
  if (state === undefined) {
    return { revision, writtenAfter, deleted: true, change, bypassUser };
  }
  const { version, createRevision, sizeBytes, lease } = state;
  return {
    revision,
    writtenAfter,
    version: version || undefined,
    createRevision: createRevision || undefined,
    sizeBytes,
    ...leaseField(lease),
    change,
    bypassUser,
  };
}

function endJson(end: HistoryEnd | undefined): Json {
  if (end === undefined) {
    return { kind: 'limit' };
  }
  if (end.kind === 'unknown') {
    return { kind: end.kind, revision: end.revision };
  }
  return end.kind === 'stopped'
    ? { kind: end.kind }
    : {
        kind: end.kind,
        oldestRevision: end.oldest,
        reason: end.reason,
        ...(end.kind === 'created' ? { revisionsNotLookedAt: end.unseen } : {}),
      };
}

function endText(key: ByteString, count: number, end: HistoryEnd | undefined): string {
  if (end === undefined) {
    return 'there are older revisions (--limit N shows more)\n';
  }
  return `${count === 0 ? 'the key does not exist; ' : ''}${describeEnd(end)}${count === 0 ? suggestHex(toBytes(key)) : ''}\n`;
}
