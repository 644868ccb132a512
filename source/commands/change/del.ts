import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { describeSelection, selectPrefix } from '../../actions/edit/selection.js';
import {
  type CountedDeletion,
  countDeletion,
  manyKeys,
  planDeletion,
} from '../../actions/keys/delete-plan.js';
import type { KeySelection } from '../../actions/plans/undoable.js';
import { endOfKeys, fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { askLine } from '../shared/ask-line.js';
import { type Command, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import { parseKeyOperand, parseKeyRange } from '../shared/key-range.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { allKeysFlag, requireNamedKeys } from './all-keys.js';
import { changeKey, parseWriteFlags } from './change-key.js';
import { withKeysPorts } from './many-keys.js';
import { changeFlags, planAndRun } from './run-maintenance.js';

/** The deleted values wait in memory until the result is printed. */
const prevKeysMax = 10_000;

export const delCommand: Command = {
  name: 'del',
  summary: 'delete a key, a prefix or a range',
  description:
    'Counts the keys, shows a plan and asks for confirmation. Keys that change after the plan was made are not deleted.',
  operands: 'KEY [RANGE_END]',
  flags: [
    {
      name: 'prefix',
      type: 'boolean',
      description: 'delete all keys that begin with KEY',
    },
    { name: 'from-key', type: 'boolean', description: 'delete KEY and all later keys, in byte order' },
    allKeysFlag,
    {
      name: 'range',
      type: 'boolean',
      description:
        'accepted for compatibility with etcdctl; giving RANGE_END is enough to select the keys from KEY up to, but excluding, RANGE_END',
    },
    {
      name: 'prev-kv',
      type: 'boolean',
      description: `print the deleted keys with their values, ${formatNumber(prevKeysMax)} at most`,
    },
    {
      name: 'snapshot',
      type: 'string',
      placeholder: 'FILE',
      description:
        'first save a snapshot in this new file; if an interrupted run saved the file less than an hour ago, it is kept',
    },
    {
      name: 'no-snapshot',
      type: 'boolean',
      description: `do not offer to save a snapshot; a terminal offers one for ${formatNumber(manyKeys)} keys or more`,
    },
    ...changeFlags,
  ],
  examples: {
    'etcdscope del /config/limits --dry-run': 'show what would be deleted',
    'etcdscope del /config/limits': 'delete the key after a confirmation',
    'etcdscope del /config/limits --if-revision 41 --yes':
      'delete the key only if its last change was at revision 41',
    'etcdscope del /jobs/done/ --prefix': 'delete a directory; run it again to resume after an interruption',
    'etcdscope del /registry/events/ --prefix --bypass-kubernetes --snapshot events.db':
      'remove a flood of events from a full database, when kubectl cannot',
  },
  run: (invocation) => {
    const selection = parseSelection(invocation);
    if (selection !== undefined) {
      requireNamedKeys([selection.from], invocation);
      return deleteSelection(selection, invocation);
    }
    const requested = parseWriteFlags(invocation.operands[0], invocation.flags);
    return changeKey({ ...requested, change: 'delete', value: undefined, lease: 'keep' }, invocation);
  },
};

/** Returns undefined for a single key. @throws UsageError */
export function parseSelection({ operands, flags }: Invocation): KeySelection | undefined {
  const isOne = operands.length === 1 && !flags.has('prefix') && !flags.has('from-key');
  if (flags.has('snapshot') && (isOne || flags.has('no-snapshot') || flags.get('snapshot') === '')) {
    throw new UsageError('--snapshot takes a file, needs a prefix or a range, and excludes --no-snapshot');
  }
  if (isOne) {
    return undefined;
  }
  if (flags.has('if-revision')) {
    throw new UsageError(
      '--if-revision is for one key; a prefix or a range keeps each key that changes after the plan',
    );
  }
  const end = fromBytes(parseKeyRange('del', operands, flags).rangeEnd);
  const from = fromBytes(parseKeyOperand(operands[0] ?? '', flags.has('hex')));
  if (flags.has('prefix')) {
    return selectPrefix(from);
  }
  const to = end === '\0' ? endOfKeys : end;
  if (to <= from) {
    throw new UsageError('RANGE_END must come after KEY; the range ends before it');
  }
  return { kind: 'range', from, to };
}

function deleteSelection(selection: KeySelection, invocation: Invocation): Promise<number> {
  const { flags, io } = invocation;
  return planAndRun(invocation, async (client, target) => {
    if (selection.kind === 'prefix') {
      await explainWrongPath(client, target, { key: toBytes(selection.from) }, invocation);
    }
    const counted = await withKeysPorts(client, target, io, (ports) =>
      countDeletion(ports, selection, flags.has('bypass-kubernetes')),
    );
    if (counted.kind !== 'counted') {
      return counted;
    }
    const keepsDeleted = flags.has('prev-kv');
    if (keepsDeleted && counted.count > prevKeysMax) {
      throw new ExpectedError(
        `--prev-kv prints ${formatNumber(prevKeysMax)} keys at most, not ${formatNumber(counted.count)}; save them with ${renderForCaller(onExamined('export', 'PREFIX', 'FILE'))}, then delete without it`,
      );
    }
    const options = {
      ...target,
      keepsDeleted,
      snapshotPath: await offerSnapshot(counted, client, invocation),
    };
    return withKeysPorts(client, target, io, (ports) => planDeletion(ports, counted, options));
  });
}

async function offerSnapshot(
  { count, selection, revision }: CountedDeletion,
  { auth }: EtcdClient,
  { flags, io }: Invocation,
): Promise<string | undefined> {
  const isDecided = (['snapshot', 'no-snapshot', 'yes', 'dry-run'] as const).some((name) => flags.has(name));
  if (isDecided || count < manyKeys || io.stdin.isTTY !== true || (await auth.limits()) !== undefined) {
    return parseTextFlag(flags, 'snapshot');
  }
  const file = `before-${revision}.db`;
  const question = `There are ${formatCount(count, 'key')} ${describeSelection(selection)}.\nSave a snapshot as ${file} first? [Y/n, or another file] `;
  const answer = (await askLine(question, 'nothing was done', io)).trim();
  if (/^(?:n|no|none)$/iu.test(answer)) {
    return undefined;
  }
  return /^(?:y|yes)?$/iu.test(answer) ? file : answer;
}
