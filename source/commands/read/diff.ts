import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { KeyValue } from '../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { explainError } from '../../base/errors/explain-error.js';
import { suggestHex } from '../../base/text/escape-hint.js';
import { bytesField, type Json, leaseField, versionFields } from '../../base/text/json-output.js';
import { byteSize, formatKnown, formatNumber, hexLease } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { BeyondReachError } from '../../keyspace/history/log/past-errors.js';
import { type KeyRanges, toKeyRanges, toPrefixRanges } from '../../keyspace/history/replay-revisions.js';
import {
  diffLines,
  diffStoredValues,
  isAboutEncryption,
  type ValueDiff,
} from '../../keyspace/history/value-diff.js';
import { detectNature } from '../../keyspace/values/document.js';
import { storedBytesOf } from '../../kubernetes/codec/decryption-record.js';
import { describeStorage } from '../../kubernetes/codec/describe-storage.js';
import { renderForCaller } from '../../messages/caller.js';
import { message } from '../../messages/message.js';
import { renderText } from '../../messages/render.js';
import { createKeysCommand, onExamined } from '../../messages/typed-command.js';
import { type Command, type CommandIo, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionRequest, type ConnectionTarget, withClient } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { findRevision, type PastMoment, parseTimeFlag } from '../shared/moment-flags.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter, type JsonFields } from '../shared/output/printer.js';
import { managedFieldsFlag } from '../shared/output/stored-value.js';
import { CommandPast, pastBackupsFlag } from '../shared/past.js';
import { findLostOutput } from '../shared/process-io.js';
import {
  chooseTextDiff,
  type DiffSide,
  type DiffSides,
  diffPrefix,
  readHistoryFields,
} from './diff-prefix.js';

/** The exit codes of diff(1), so that a script cannot take a failure for a difference. */
const same = 0;
const different = 1;
const failed = 2;

export const diffCommand: Command = withConsistency({
  name: 'diff',
  summary: 'show what changed in a key or below a prefix',
  description:
    'Compares two revisions, two backups, or a backup and the live cluster. For a Kubernetes object by its name, use kube diff.',
  operands: 'KEY',
  flags: [
    {
      name: 'from',
      type: 'string',
      placeholder: 'REVISION',
      description:
        'the older revision, or a time such as 2h or 03:00 (default for a single key: before its last change)',
    },
    {
      name: 'to',
      type: 'string',
      placeholder: 'REVISION',
      description: 'the newer revision or time (default: now)',
    },
    {
      name: 'prefix',
      type: 'boolean',
      description: 'list which keys that begin with KEY were added, removed or changed; needs --from',
    },
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: 'with --prefix: compare at most N keys, or 0 for all keys (required above 100,000 keys)',
    },
    {
      name: 'show-secrets',
      type: 'boolean',
      description: 'show Secrets and private keys, and the credentials below a prefix',
    },
    managedFieldsFlag,
    { name: 'hex', type: 'boolean', description: 'KEY is hexadecimal' },
    pastBackupsFlag,
    formatFlag,
    identityFlag,
    ...keyringFlags,
    {
      ...fileFlag,
      isRepeatable: true,
      description: `${fileFlag.description}; give it twice to compare two files`,
    },
    {
      name: 'live',
      type: 'boolean',
      description: 'compare the --file with the cluster as it is now',
    },
  ],
  exitCodes: [
    { code: same, meaning: 'there are no differences' },
    { code: different, meaning: 'there are differences' },
    { code: failed, meaning: 'the comparison failed, or did not cover all keys' },
  ],
  examples: {
    'etcdscope diff /registry/configmaps/kube-system/coredns': "show the key's last change",
    'etcdscope diff /config/limits --from 120 --to 340': 'compare two revisions of one key',
    'etcdscope diff --prefix /registry/ --from 29253440': 'list the keys that changed since that revision',
    'etcdscope diff --prefix /registry/ --file old.db --file new.db':
      'list the keys whose values differ between two backups, with the changed fields',
    'etcdscope diff --prefix /registry/ --file backup.db --live':
      'list the keys whose values differ between a backup and the cluster',
  },
  run: runDiff,
});

async function runDiff(invocation: Invocation): Promise<number> {
  const { operands, flags, io } = invocation;
  const key = parseKeyOperand(operands[0] ?? '', flags.has('hex'));
  const isPrefix = flags.has('prefix');
  const sides = { from: parseTimeFlag(flags, 'from', io.now()), to: parseTimeFlag(flags, 'to', io.now()) };
  const sources = parseSources(invocation);
  const areApart = sources.length > 1;
  if (isPrefix && !areApart && sides.from === undefined) {
    throw new UsageError(
      `--prefix needs --from REVISION; ${renderForCaller(onExamined('status', '-w', 'json'))} shows the current revision`,
    );
  }
  if (!isPrefix && key.length === 0) {
    throw new UsageError(
      `etcd has no empty key; to compare all keys: ${renderForCaller(onExamined('diff', '--prefix', '', '--from', 'REVISION'))}`,
    );
  }
  if (!isPrefix && flags.has('limit')) {
    throw new UsageError('--limit goes with --prefix');
  }
  return exitAsDiff(io, async () => {
    const isPlain = !(
      isPrefix ||
      areApart ||
      flags.has(fileFlag.name) ||
      flags.has('from') ||
      flags.has('to')
    );
    const file = isPlain ? await findMeantSnapshot(key, invocation) : undefined;
    return file !== undefined
      ? diffWithCluster(file, invocation)
      : withSources(sources, { ...invocation, canReadFile: !areApart }, async (before, after) => {
          const ranges = (isPrefix ? toPrefixRanges : toKeyRanges)(fromBytes(key));
          const nameSource = (at: number) => (areApart ? (sources[at] ?? 'the cluster') : undefined);
          const from = { ...(await before(sides.from, { side: 'from', ranges })), source: nameSource(0) };
          const to = { ...(await after(sides.to, { side: 'to', ranges })), source: nameSource(1) };
          const query = {
            key,
            isSingle: !isPrefix,
            forKind: isPrefix ? undefined : ['kube', 'diff', ...operands],
          };
          await explainWrongPath(to.past.probes, to.target, query, invocation);
          const compare = isPrefix ? diffPrefix : diffKey;
          return (await compare({ from, to, areApart }, key, invocation)) ? different : same;
        });
  });
}

/** Returns the operand if it names a snapshot on this host, and no key. */
async function findMeantSnapshot(key: Uint8Array, invocation: Invocation): Promise<string | undefined> {
  const [path = ''] = invocation.operands;
  // `existsSync` spares the usual operand the code that reads snapshots.
  const file = existsSync(path)
    ? await (await import('../../etcd/snapshots/listed-file.js')).inspectFile(path, basename(path))
    : undefined;
  if (file === undefined || file.kind === 'foreign') {
    return undefined;
  }
  const request = { key, countOnly: true, serializable: true };
  const { count } = await withClient(invocation, (client) =>
    client.kv.range(request, { signal: invocation.io.signal }),
  );
  return count === 0 ? path : undefined;
}

async function diffWithCluster(file: string, invocation: Invocation): Promise<number> {
  await writeHint(
    invocation.io,
    message`running ${onExamined('diff', '--prefix', '', '--file', file, '--live')}\n`,
  );
  const flags = new Map(invocation.flags).set('prefix', true).set('live', true).set(fileFlag.name, file);
  return runDiff({ ...invocation, operands: [''], flags, repeated: new Map([[fileFlag.name, [file]]]) });
}

/** Gives a failure the exit code that diff(1) has for it. */
export async function exitAsDiff(io: CommandIo, compare: () => Promise<number>): Promise<number> {
  try {
    return await compare();
  } catch (error) {
    if (error instanceof UsageError || findLostOutput(io) !== undefined) {
      throw error;
    }
    await writeHint(io, `etcdscope: could not compare: ${explainError(error)}\n`);
    return failed;
  }
}

/** A file, or undefined for the live cluster. */
type Source = string | undefined;

/** Returns one source, whose revisions are compared, or two. */
function parseSources({ flags, repeated }: Invocation): readonly Source[] {
  const files = repeated?.get(fileFlag.name) ?? [];
  const isWithLive = flags.has('live');
  if (isWithLive && files.length !== 1) {
    throw new UsageError('--live compares one --file with the cluster');
  }
  if (files.length > 2) {
    throw new UsageError('--file can be given once or twice');
  }
  return isWithLive ? [files[0], undefined] : files.length === 0 ? [undefined] : files;
}

/** Finds a state of one source. */
type OpenSide = (
  wanted: PastMoment | undefined,
  reader: { readonly side: 'from' | 'to'; readonly ranges: KeyRanges },
) => Promise<DiffSide & { readonly target: ConnectionTarget }>;

function withSources(
  [first, ...others]: readonly Source[],
  invocation: ConnectionRequest,
  use: (before: OpenSide, after: OpenSide) => Promise<number>,
): Promise<number> {
  return withSource(connectTo(first, invocation), (before) =>
    others.length === 0
      ? use(before, before)
      : withSource(connectTo(others[0], invocation), (after) => use(before, after)),
  );
}

function withSource(
  invocation: ConnectionRequest,
  use: (open: OpenSide) => Promise<number>,
): Promise<number> {
  const { io } = invocation;
  return withClient(invocation, (client, target) => {
    const past = new CommandPast(client, target, io);
    return past.run(() =>
      use(async (wanted, reader) => ({
        past,
        target,
        client: past.decrypt(),
        revision: (await findRevision(wanted, client, io, target, reader)) || undefined,
      })),
    );
  });
}

/** With a file, the connection flags apply to the other side. */
function connectTo(source: Source, invocation: ConnectionRequest): ConnectionRequest {
  const flags = new Map(invocation.flags);
  flags.delete(fileFlag.name);
  if (source !== undefined) {
    flags.set(fileFlag.name, source);
  }
  if (source !== undefined && flags.has('live')) {
    flags.delete('endpoints');
    flags.delete('context');
  }
  return { ...invocation, flags };
}

/** A key as it was at a revision. */
interface KeyAt {
  readonly revision: number;
  readonly kv: KeyValue | undefined;
  readonly source: string | undefined;
}

/** Prints the difference of one key. @returns true when there is a difference */
export async function diffKey(
  { from, to, areApart }: DiffSides,
  key: Uint8Array,
  { flags, io }: Invocation,
): Promise<boolean> {
  const after = await readAt(to, key, to.revision ?? 0, io.signal);
  const earlier = from.revision ?? (areApart ? 0 : revisionBefore(after, key));
  const before = await readAt(from, key, earlier, io.signal);
  const compare = flags.get(formatFlag.name) === 'json' ? diffStoredValues : chooseTextDiff(flags);
  const diff = compare(before.kv?.value, after.kv?.value);
  const isDifferent =
    diff.kind !== 'same' ||
    diff.reencryption !== undefined ||
    before.kv?.lease !== after.kv?.lease ||
    (before.kv === undefined) !== (after.kv === undefined);
  const isMasked = !flags.has('show-secrets') && (isSecret(key, before.kv) || isSecret(key, after.kv));
  const shown = isMasked && !isAboutEncryption(diff) ? undefined : diff;
  const history = await readHistoryFields(from, to);
  await createPrinter({ flags, io }).print({
    json: () => ({ ...diffJson(key, before, after, isDifferent, shown), ...history }),
    text: () => (isDifferent ? diffText(key, before, after, shown) : ''),
    notes: () =>
      isDifferent || after.kv !== undefined
        ? ''
        : `${keyText(key)} exists neither at revision ${formatNumber(before.revision)} nor at ${formatNumber(after.revision)}\n`,
  });
  return isDifferent;
}

const isSecret = (key: Uint8Array, kv: KeyValue | undefined): boolean =>
  kv !== undefined && detectNature(fromBytes(key), kv.value).isSecret;

async function readAt(
  { client, source, past }: DiffSide,
  key: Uint8Array,
  revision: number,
  signal: AbortSignal,
): Promise<KeyAt> {
  try {
    const { kvs, header } = await client.kv.range({ key, revision, serializable: true }, { signal });
    return { revision: revision || (header?.revision ?? 0), kv: kvs[0], source };
  } catch (error) {
    if (!(error instanceof BeyondReachError)) {
      throw error;
    }
    throw new ExpectedError(
      `revision ${formatNumber(revision)} of ${keyText(key)} is compacted; ${renderText(createKeysCommand('history', [fromBytes(key)]), past.commandFlags)} shows which revisions are left. ${error.reason}`,
    );
  }
}

/** The revision before the last change of the key. */
function revisionBefore({ kv, revision }: KeyAt, key: Uint8Array): number {
  if (kv !== undefined) {
    return kv.modRevision - 1;
  }
  throw new ExpectedError(
    `${keyText(key)} does not exist at revision ${formatNumber(revision)}; choose --from and --to from ${renderForCaller(createKeysCommand('history', [fromBytes(key)]))}${suggestHex(key)}`,
  );
}

/** Longer lines are cut to the part that changed. `-w json` prints them whole. */
const lineCharactersMax = 240;

function diffText(key: Uint8Array, before: KeyAt, after: KeyAt, diff: ValueDiff | undefined): string {
  const lines =
    diff === undefined
      ? ['The value may be a secret and is masked; --show-secrets shows what changed.']
      : diffLines(diff, lineCharactersMax).map((line) => safeText(line));
  return [
    `--- ${sideText(key, before)}`,
    `+++ ${sideText(key, after)}`,
    ...leaseLines(before.kv, after.kv),
    ...lines,
    '',
  ].join('\n');
}

function sideText(key: Uint8Array, { revision, kv, source }: KeyAt): string {
  const storage = kv && describeStorage(kv.value);
  const state =
    kv === undefined
      ? `does not exist at rev ${formatNumber(revision)}`
      : `rev ${formatNumber(kv.modRevision)}  version ${formatKnown(kv.version)}  ${byteSize(storedBytesOf(kv.value).length)}${storage === undefined ? '' : `  ${safeText(storage)}`}`;
  return `${keyText(key)}  ${state}${source === undefined ? '' : `  in ${safeText(source)}`}`;
}

function leaseLines(before: KeyValue | undefined, after: KeyValue | undefined): readonly string[] {
  if (before === undefined || after === undefined || before.lease === after.lease) {
    return [];
  }
  const name = (lease: bigint): string => (lease === 0n ? 'none' : hexLease(lease));
  return [`~ lease: ${name(before.lease)} → ${name(after.lease)}`];
}

function diffJson(
  key: Uint8Array,
  before: KeyAt,
  after: KeyAt,
  isDifferent: boolean,
  diff: ValueDiff | undefined,
): JsonFields {
  return {
    ...bytesField('key', key),
    from: sideJson(before),
    to: sideJson(after),
    different: isDifferent,
    ...(diff === undefined ? { masked: true } : { kind: diff.kind, lines: diffLines(diff) }),
    ...(diff?.kind === 'json' || diff?.kind === 'object'
      ? { changes: diff.changes.map(({ path, before, after }) => ({ path, before, after })) }
      : {}),
  };
}

function sideJson({ revision, kv, source }: KeyAt): Json {
  const from = source === undefined ? {} : { source };
  if (kv === undefined) {
    return { ...from, revision, exists: false };
  }
  const { value, lease } = kv;
  return {
    ...from,
    revision,
    exists: true,
    ...versionFields(kv),
    sizeBytes: storedBytesOf(value).length,
    ...leaseField(lease),
  };
}
