import { type ByteString, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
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
import { safeText } from '../../base/text/safe-text.js';
import { describeEnd } from '../../keyspace/history/describe-end.js';
import { describeStep } from '../../keyspace/history/describe-step.js';
import { type HistoryEnd, type HistoryStep, KeyHistory } from '../../keyspace/history/key-history.js';
import { GapTally } from '../../keyspace/history/log/gap-tally.js';
import { BypassCheck } from '../../keyspace/history/timeline/bypass-check.js';
import { bypassWords } from '../../keyspace/history/timeline/bypass-user.js';
import { detectNature } from '../../keyspace/values/document.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter } from '../shared/output/printer.js';
import { rightAligned } from '../shared/output/table.js';
import { write } from '../shared/output/write.js';
import { createPacedReads } from '../shared/paced-reads.js';
import { CommandPast, pastBackupsFlag } from '../shared/past.js';

const stepsMaxDefault = 100;
/** Revisions that are read before they are printed together. */
const pageSteps = 25;
/**
 * Requests that may be used to find when the key was deleted or did not exist, in addition to one for each
 * revision.
 */
const searchRequests = 300;

export const historyCommand: Command = {
  name: 'history',
  summary: 'list the earlier revisions of a key, newest first',
  description: 'The list reaches as far back as etcd or its write-ahead log (WAL) has the revisions.',
  operands: 'KEY',
  isListing: () => true,
  flags: [
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: `show at most N revisions; each revision takes one request (default ${stepsMaxDefault})`,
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
      const past = new CommandPast(client, target, invocation.io);
      // The end of the list says what is not known, as it does for a compaction.
      const code = await showHistory(past, invocation);
      await past.announce();
      return code;
    }),
};

/** One line of a history. */
interface DescribedStep {
  readonly revision: number;
  /** undefined: the key was deleted. */
  readonly state:
    | {
        readonly version: number;
        readonly createRevision: number;
        readonly sizeBytes: number;
        readonly lease: bigint;
      }
    | undefined;
  /** A summary of what this revision changed. It quotes values, so it must be escaped for a terminal. */
  readonly change: string;
  /** The client that bypassed the API server to write it, if the WAL names the client. */
  readonly bypassUser?: string | undefined;
}

async function showHistory(past: CommandPast, { operands, flags, io }: Invocation): Promise<number> {
  const key = fromBytes(parseKeyOperand(operands[0] ?? '', flags.has('hex')));
  if (key === '') {
    throw new UsageError('etcd has no empty key; usage: etcdscope history KEY');
  }
  const stepsMax = parseCountFlag(flags, 'limit', stepsMaxDefault, 1);
  const reader = new KeyHistory(
    { key, requestsMax: stepsMax + searchRequests },
    { ...createPacedReads(past.decrypt(), io), past: past.client.past },
  );
  const list = await createPrinter({ flags, io }, 'table').beginList<DescribedStep>({
    name: 'revisions',
    head: bytesField('key', toBytes(key)),
    json: stepJson,
    text: (step) => `${formatCells(step).join('\t')}\n`,
    table: { columns, row: formatCells },
  });
  const bypasses = new BypassCheck(past.client.past, io.signal);
  let count = 0;
  let page: DescribedStep[] = [];
  const print = async (): Promise<void> => {
    await list.add(page);
    count += page.length;
    page = [];
  };
  for await (const step of describeSteps(reader, key, stepsMax, flags.has('show-secrets'), io.signal)) {
    const { revision } = step;
    const users = await bypasses.findUsers(key, { fromRevision: revision, toRevision: revision });
    page.push({ ...step, bypassUser: users.get(revision) });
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
  await list.end({ tail, text: endText(key, count, end) });
  await write(io.stderr, end?.reason === undefined ? '' : `${end.reason}\n`);
  const { requests, bytes, ms } = reader.cost;
  await write(
    io.stderr,
    `${formatCount(requests, 'request')}, ${byteSize(bytes)} of values read, ${duration(ms)}\n`,
  );
  return 0;
}

/** Describes each revision by comparing it with the one before. Keeps at most two values in memory. */
async function* describeSteps(
  reader: KeyHistory,
  key: ByteString,
  stepsMax: number,
  showsSecrets: boolean,
  signal: AbortSignal,
): AsyncGenerator<DescribedStep, void, void> {
  let step = await reader.next(signal);
  for (let count = 0; step !== undefined && count < stepsMax; count += 1) {
    const older = await reader.next(signal);
    const isMasked = !showsSecrets && (isSecret(key, step) || isSecret(key, older));
    yield summarizeStep(step, describeStep(step, older, reader.end, isMasked));
    step = older;
  }
}

const isSecret = (key: ByteString, step: HistoryStep | undefined): boolean =>
  step?.kind === 'written' && detectNature(key, step.kv.value).isSecret;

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

const columns = [...['REVISION', 'VERSION', 'SIZE'].map(rightAligned), 'LEASE', 'CHANGE'];

function formatCells({ revision, state, change, bypassUser }: DescribedStep): readonly string[] {
  const known =
    state === undefined
      ? [unknownText, unknownText, unknownText]
      : [
          formatKnown(state.version),
          byteSize(state.sizeBytes),
          state.lease === 0n ? unknownText : hexLease(state.lease),
        ];
  const bypass = bypassUser === undefined ? '' : `${bypassWords}, by ${bypassUser}: `;
  return [formatNumber(revision), ...known, bypass + safeText(change)];
}

function stepJson({ revision, state, change, bypassUser }: DescribedStep): Json {
  if (state === undefined) {
    return { revision, deleted: true, change, bypassUser };
  }
  const { version, createRevision, sizeBytes, lease } = state;
  return {
    revision,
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
