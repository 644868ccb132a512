import { selectKey, selectPrefix } from '../../actions/edit/selection.js';
import { prepareTransfer, type TransferRequest } from '../../actions/keys/transfer-plan.js';
import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { allKeysFlag, requireNamedKeys } from './all-keys.js';
import { bypassFlag, withKeysPorts } from './many-keys.js';
import { gateFlags, planAndRun, showSecretsFlag } from './run-maintenance.js';

const shared = {
  operands: 'KEY NEW_KEY',
  flags: [
    {
      name: 'prefix',
      type: 'boolean',
      description: 'select all keys that begin with KEY, and replace that prefix with NEW_KEY',
    },
    { name: 'overwrite', type: 'boolean', description: 'replace existing keys that have a different value' },
    { ...allKeysFlag, description: 'with --prefix, accept / as KEY or NEW_KEY, although it names nothing' },
    bypassFlag,
    { name: 'hex', type: 'boolean', description: 'KEY and NEW_KEY are hexadecimal' },
    showSecretsFlag,
    ...gateFlags,
  ],
} satisfies Partial<Command>;

export const cpCommand: Command = {
  ...shared,
  name: 'cp',
  summary: 'copy a key or a prefix inside the cluster',
  description: 'To copy keys to another cluster, use copy.',
  examples: {
    'etcdscope cp /app/one/two /app/one/three': 'copy a key, after a confirmation',
    'etcdscope cp /app/ /staging/app/ --prefix': 'copy a directory as it is at a single revision',
  },
  run: (invocation) => transfer('copy', invocation),
};

export const mvCommand: Command = {
  ...shared,
  name: 'mv',
  aliases: ['rename'],
  summary: 'rename or move a key or a prefix inside the cluster',
  description: 'Each key is moved in a single transaction.',
  examples: {
    'etcdscope mv /app/one/three /app/one/four': 'rename a key, after a confirmation',
    'etcdscope mv /staging/ /test/ --prefix':
      'move a directory; run it again to resume after an interruption',
  },
  run: (invocation) => transfer('move', invocation),
};

export function parseTransfer(
  change: TransferRequest['change'],
  { operands, flags }: Invocation,
): TransferRequest {
  const [from = '', to = ''] = operands.map((text) => fromBytes(parseKeyOperand(text, flags.has('hex'))));
  if (from === '' || to === '') {
    throw new UsageError('KEY and NEW_KEY must not be empty');
  }
  return {
    change,
    source: flags.has('prefix') ? selectPrefix(from) : selectKey(from),
    target: to,
    overwrites: flags.has('overwrite'),
    bypasses: flags.has(bypassFlag.name),
  };
}

function transfer(change: TransferRequest['change'], invocation: Invocation): Promise<number> {
  const request = parseTransfer(change, invocation);
  if (request.source.kind === 'prefix') {
    requireNamedKeys([request.source.from, request.target], invocation);
  }
  return planAndRun(invocation, async (client, target) => {
    const { kind, from } = request.source;
    await explainWrongPath(client, target, { key: toBytes(from), isSingle: kind === 'key' }, invocation);
    return withKeysPorts(client, target, invocation.io, (ports) =>
      prepareTransfer(ports, request, target.contextName),
    );
  });
}
