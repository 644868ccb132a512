import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { keyText } from '../../../base/text/safe-text.js';
import { EtcdError } from '../../../etcd/client/errors.js';
import { toPrefixRanges } from '../../../keyspace/history/replay-revisions.js';
import type { UsageBy } from '../../../keyspace/search/usage-groups.js';
import type { UsageQuery } from '../../../keyspace/search/usage-survey.js';
import { defaultSeparator } from '../../../keyspace/tree/separator.js';
import {
  type Command,
  type FlagValues,
  type Invocation,
  parseTextFlag,
  UsageError,
} from '../../shared/command.js';
import { withClient } from '../../shared/connection.js';
import { withConsistency } from '../../shared/consistency.js';
import { fileFlag, identityFlag } from '../../shared/file-flag.js';
import { parseKeyOperand } from '../../shared/key-range.js';
import { momentFlags, withMoment } from '../../shared/moment-flags.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { formatFlag } from '../../shared/output/format.js';
import { incompletePast, pastBackupsFlag } from '../../shared/past.js';
import { createSeparatorFlag, parseSeparatorFlag } from '../../shared/separator-flag.js';
import { showUsage } from './by-group.js';
import { showLargestKeys } from './by-key.js';

export const duCommand: Command = withConsistency({
  name: 'du',
  summary: 'show what takes the space, by prefix, kind, namespace or key',
  operands: '[PREFIX]',
  isListing: () => true,
  flags: [
    {
      name: 'by',
      type: 'string',
      choices: ['prefix', 'kind', 'namespace', 'key'],
      description:
        'group by prefix (default), kind or namespace; kind and namespace need Kubernetes data. key lists the 20 largest keys, including their old revisions',
    },
    {
      name: 'depth',
      type: 'string',
      placeholder: 'N',
      description: 'number of levels of prefixes (default 1)',
    },
    {
      name: 'kind',
      type: 'string',
      placeholder: 'KIND',
      description: 'group the objects of this kind by namespace, such as pods or widgets.acme.io',
    },
    {
      name: 'namespace',
      type: 'string',
      placeholder: 'NAME',
      description: 'group the objects of this namespace by kind',
    },
    { name: 'count-only', type: 'boolean', description: 'count only keys, and read no values' },
    {
      name: 'exact',
      type: 'boolean',
      description:
        'read every value, and list the damaged values; shows the cost and asks for confirmation. With --by key, read the whole history',
    },
    { name: 'yes', type: 'boolean', description: 'accept the cost of --exact or --by key without asking' },
    {
      name: 'sort',
      type: 'string',
      choices: ['bytes', 'keys', 'name'],
      description: 'sort by most bytes (default), most keys, or name',
    },
    createSeparatorFlag(defaultSeparator),
    ...momentFlags,
    pastBackupsFlag,
    { name: 'hex', type: 'boolean', description: 'PREFIX and TEXT are hexadecimal' },
    formatFlag,
    fileFlag,
    identityFlag,
  ],
  exitCodes: [incompletePast],
  examples: {
    'etcdscope du --by kind': 'find the kind that fills the database',
    'etcdscope du --by key': 'find the keys that fill the database with their values or their history',
    'etcdscope du --by namespace --kind events': 'find the namespaces that have the most events',
    'etcdscope du --by kind --namespace shop --count-only': 'count the objects of each kind in a namespace',
    'etcdscope du /app/ --depth 2 --exact --yes': 'read every value, for exact sizes',
  },
  run: (invocation) => {
    if (invocation.flags.get('by') === 'key') {
      refuseGroupFlags(invocation.flags);
      const prefix = parsePrefix(invocation);
      return withClient({ ...invocation, canReadFile: true }, (client) =>
        showLargestKeys(client, prefix, invocation).catch(suggestPrefix),
      );
    }
    const query = parseUsageFlags(invocation);
    return withMoment(
      invocation,
      ({ revision, past, target }) => {
        const moment = revision === 0 ? {} : { revision, isPast: true };
        return showUsage(past, { ...query, ...moment }, target, invocation).catch(suggestPrefix);
      },
      { ranges: toPrefixRanges(query.prefix) },
    );
  },
});

/** etcd refuses a range as a whole if it reaches beyond the user's permissions. */
function suggestPrefix(error: unknown): never {
  const grants = error instanceof EtcdError ? error.grants : undefined;
  const prefix = grants?.find((grant) => grant.mayRead && grant.prefix !== undefined)?.prefix;
  if (!(error instanceof EtcdError) || prefix === undefined) {
    throw error;
  }
  throw new ExpectedError(
    `${error.message} Give du a PREFIX that the user may read, such as ${keyText(prefix)}`,
    { cause: error },
  );
}

function refuseGroupFlags(flags: FlagValues): void {
  const names = ['depth', 'kind', 'namespace', 'count-only', 'sort', 'separator', 'rev', 'at'] as const;
  const given = names.find((name) => flags.has(name));
  if (given !== undefined) {
    throw new UsageError(
      `--${given} does not go with --by key, which lists the largest keys below PREFIX as they are stored now`,
    );
  }
}

const parsePrefix = ({ operands, flags }: Invocation): ByteString =>
  fromBytes(parseKeyOperand(operands[0] ?? '', flags.has('hex')));

function parseUsageFlags(invocation: Invocation): UsageQuery {
  const { flags } = invocation;
  const kind = parseTextFlag(flags, 'kind');
  const namespace = parseTextFlag(flags, 'namespace');
  const by = parseUsageBy(flags, kind, namespace);
  if (flags.has('exact') && flags.has('count-only')) {
    throw new UsageError('use only one of --exact and --count-only');
  }
  return {
    by,
    prefix: parsePrefix(invocation),
    separator: parseSeparatorFlag(flags) ?? defaultSeparator,
    depth: parseCountFlag(flags, 'depth', 1, 1),
    kind: kind === undefined ? undefined : fromBytes(Buffer.from(kind)),
    namespace: namespace === undefined ? undefined : fromBytes(Buffer.from(namespace)),
  };
}

function parseUsageBy(flags: FlagValues, kind: string | undefined, namespace: string | undefined): UsageBy {
  const by = parseTextFlag(flags, 'by');
  if (kind !== undefined && namespace !== undefined) {
    throw new UsageError('use only one of --kind and --namespace');
  }
  const implied = kind !== undefined ? 'namespace' : namespace !== undefined ? 'kind' : undefined;
  if (implied !== undefined && by !== undefined && by !== implied) {
    throw new UsageError(`--${kind === undefined ? 'namespace' : 'kind'} goes with --by ${implied}`);
  }
  const chosen = implied ?? (by === 'kind' || by === 'namespace' ? by : 'prefix');
  if (chosen !== 'prefix' && (flags.has('depth') || flags.has('separator'))) {
    throw new UsageError(`--depth and --separator go with --by prefix, not with --by ${chosen}`);
  }
  return chosen;
}
