import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { explainError } from '../../base/errors/explain-error.js';
import { boundHeap } from '../../base/heap-bounds.js';
import { bytesField } from '../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { BeyondReachError, UnknownPastError } from '../../keyspace/history/log/past-errors.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import {
  describeNotSearched,
  describeSearched,
  summarizeSearch,
} from '../../keyspace/search/describe-search.js';
import {
  type KeyMatch,
  KeySearch,
  type SearchOptions,
  type SearchReport,
} from '../../keyspace/search/key-search.js';
import { DamageFinder } from '../../kubernetes/codec/damage.js';
import { findFailure } from '../../kubernetes/codec/decryption-record.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { commandText } from '../../messages/command-text.js';
import { describeKubectlTarget } from '../../messages/kubectl.js';
import { onExamined } from '../../messages/typed-command.js';
import { nextText } from '../../triage/result/finding.js';
import type { Command, Invocation } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { writeHint } from '../shared/output/hint.js';
import { createPrinter } from '../shared/output/printer.js';
import { CommandPast } from '../shared/past.js';
import { ProgressLine } from '../shared/progress.js';
import { backupsFlag } from '../shared/salvage-flags.js';
import { confirmExtent, reportSearchFailure, searchToEnd, unfinishedExitCode } from './run-key-search.js';
import { prepareTypeCheck, type UnreadableType } from './unreadable-types.js';

const limitDefault = 100;

const damagedExitCode = 1;

export const damagedCommand: Command = withConsistency({
  name: 'damaged',
  summary: 'find values that the Kubernetes API server cannot read',
  description: 'A single damaged value makes kubectl fail for all objects of its kind.',
  operands: '[PREFIX]',
  flags: [
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: `show at most N keys (default ${limitDefault}); the count includes all keys`,
    },
    { name: 'yes', type: 'boolean', description: 'accept the cost of reading all values without asking' },
    { name: 'hex', type: 'boolean', description: 'PREFIX is hexadecimal' },
    formatFlag,
    fileFlag,
    backupsFlag,
    identityFlag,
    ...keyringFlags,
  ],
  exitCodes: [
    { code: 0, meaning: 'no value is damaged' },
    { code: damagedExitCode, meaning: 'a value is damaged, or the search could not start' },
    {
      code: unfinishedExitCode,
      meaning: 'not all keys were searched, or no value is damaged but some values could not be decrypted',
    },
  ],
  examples: {
    'etcdscope damaged /registry/secrets/': 'find out why "kubectl get secrets -A" fails',
    'etcdscope damaged --yes -w json': 'check every value, for a script',
  },
  run: (invocation) =>
    withClient({ ...invocation, canReadFile: true }, (client, target) =>
      findDamaged(client, target, invocation),
    ).catch((error: unknown) => reportSearchFailure(error, invocation.io)),
});

type DamagedValue = KeyMatch & {
  readonly soundRevision: number | undefined;
  readonly remedy: UnreadableType | undefined;
};

async function findDamaged(
  storedClient: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { operands, flags, io } = invocation;
  const past = new CommandPast(storedClient, target, io);
  const [client, pastClient] = [past.decrypt(storedClient), past.decrypt(past.probes)];
  const roots = likelyRoots(target.registryRoot);
  const kept = parseCountFlag(flags, 'limit', limitDefault, 1);
  const reads = createPacedReads(client, io);
  const findUnreadableType = await prepareTypeCheck(client, reads, target, io);
  // The remedies of the matches of one page.
  const unreadableTypes = new Map<string, UnreadableType>();
  const findMore = (key: string, value: Uint8Array): string | undefined => {
    const found = findUnreadableType(key, value);
    if (found !== undefined) {
      unreadableTypes.set(key, found);
    }
    return found?.problem;
  };
  const options: SearchOptions = {
    prefix: fromBytes(parseKeyOperand(operands[0] ?? '', flags.has('hex'))),
    mode: 'exact',
    pattern: '',
    value: undefined,
    damage: { roots, findMore },
    revision: undefined,
    kept,
  };
  await explainWrongPath(client, target, { key: toBytes(options.prefix) }, invocation);
  const search = new KeySearch(options, await confirmExtent(options, reads, invocation), reads);
  boundHeap();
  const line = new ProgressLine(io);
  const finder = new DamageFinder(roots);
  const list = await createPrinter(invocation).beginList<DamagedValue>({
    name: 'damaged',
    json: ({ path, damage, modRevision, soundRevision }) => ({
      ...bytesField('key', toBytes(path)),
      damage,
      modRevision,
      soundRevision,
    }),
    text: (value) => matchText(value, target),
  });
  let shown = 0;
  const printMatches = async (matches: readonly KeyMatch[], report: SearchReport): Promise<void> => {
    for (const match of matches.slice(0, kept - shown)) {
      const remedy = unreadableTypes.get(match.path);
      const soundRevision =
        remedy === undefined ? await findSoundRevision(pastClient, match, finder, io.signal) : undefined;
      line.end();
      await list.add([{ ...match, soundRevision, remedy }]);
      shown += 1;
    }
    unreadableTypes.clear();
    line.show(`${describeSearched(report)}, ${formatNumber(report.matchCount)} damaged`);
  };
  const failure = await searchToEnd(search, printMatches, io.signal);
  line.end();
  const { matchCount, searched, isDone, unreadable } = search.report;
  await list.end({
    tail: {
      count: matchCount,
      searched,
      complete: isDone && unreadable === undefined,
      unreadable: unreadable?.count,
    },
  });
  if (io.signal.aborted) {
    throw failure;
  }
  await writeHint(io, summaryText(search.report, shown, failure));
  if (failure !== undefined) {
    return unfinishedExitCode;
  }
  if (matchCount > 0) {
    return damagedExitCode;
  }
  return unreadable === undefined ? 0 : unfinishedExitCode;
}

/** The maximum number of earlier revisions of a key that are read to find a sound value. */
const revisionsMax = 20;

/** True if the API server's keys are known, and none of them decrypts the value. Restoring it would repair nothing. */
function lacksKey(value: Uint8Array): boolean {
  const reason = findFailure(value)?.reason;
  return reason === 'no-such-key' || reason === 'wrong-key';
}

/** Finds the last revision with a sound value. undefined when there is none, or neither etcd nor the WAL has it. */
async function findSoundRevision(
  client: EtcdClient,
  { path, modRevision = 0 }: KeyMatch,
  finder: DamageFinder,
  signal: AbortSignal,
): Promise<number | undefined> {
  let revision = modRevision - 1;
  for (let tried = 0; tried < revisionsMax && revision > 0; tried += 1) {
    try {
      const request = { key: toBytes(path), revision, serializable: true };
      const kv = (await client.kv.range(request, { signal })).kvs[0];
      if (kv === undefined) {
        return undefined;
      }
      if (finder.find(path, kv.value) === undefined && !lacksKey(kv.value)) {
        return kv.modRevision;
      }
      revision = kv.modRevision - 1;
    } catch (error) {
      if (error instanceof BeyondReachError || error instanceof UnknownPastError) {
        return undefined;
      }
      throw error;
    }
  }
  return undefined;
}

function matchText(
  { path, damage = '', modRevision = 0, soundRevision: sound, remedy }: DamagedValue,
  { commandFlags }: ConnectionTarget,
): string {
  const key = toBytes(path);
  const name = keyText(key);
  const isTyped = name === Buffer.from(key).toString();
  const operand = isTyped ? [name] : [Buffer.from(key).toString('hex'), '--hex'];
  const formatCommand = (...words: readonly string[]): string =>
    commandText(onExamined(...words, '--bypass-kubernetes'), commandFlags);
  const repair =
    sound === undefined
      ? `no intact earlier revision was found: restore the key from a backup, or delete it so that it is created again: ${formatCommand('del', ...operand)}`
      : `restore the value of rev ${formatNumber(sound)}: ${formatCommand('put', ...operand, '--from-revision', String(sound))}`;
  const next =
    remedy === undefined
      ? repair
      : [
          ...(remedy.commands?.some(({ needsKubeconfig }) => needsKubeconfig)
            ? [describeKubectlTarget(commandFlags)]
            : []),
          nextText({ next: remedy.next }, commandFlags),
          ...remedy.commands.map((command) => commandText(command, commandFlags)),
        ].join('\n    ');
  return `${name}\n  ${safeText(damage)}; written at rev ${formatNumber(modRevision)}\n  ${next}\n`;
}

function summaryText(report: SearchReport, shown: number, failure: unknown): string {
  const { matchCount, isDone, unreadable } = report;
  const hidden = matchCount > shown ? `, ${formatNumber(shown)} shown` : '';
  const found =
    matchCount === 0 ? 'no damaged value' : `${formatCount(matchCount, 'damaged value')}${hidden}`;
  const reason = failure === undefined ? '' : `: ${safeText(explainError(failure))}`;
  return [
    `${found}: ${summarizeSearch(report)}`,
    ...(unreadable === undefined ? [] : [`Not checked, because ${safeText(unreadable.text)}`]),
    ...(isDone ? [] : [`${describeNotSearched(report)}${reason}`]),
    '',
  ].join('\n');
}
