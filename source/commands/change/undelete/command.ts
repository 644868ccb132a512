import { ExpectedError } from '../../../../node-core/ports/expected-error.js';
import { describeGap, describeLeftOut } from '../../../actions/undelete/describe-restoration.js';
import { type FoundKeys, findLostKeys } from '../../../actions/undelete/find-lost.js';
import { createUndeletePorts, type UndeletePorts } from '../../../actions/undelete/ports.js';
import { prepareUndelete } from '../../../actions/undelete/prepare-undelete.js';
import { chooseKeys, restoreObjects } from '../../../actions/undelete/restore-objects.js';
import { resolveTarget, type UndeleteTarget } from '../../../actions/undelete/target.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { registryFlag, searchRoot } from '../../kube/open-objects.js';
import { type Command, type FlagSpec, type Invocation, UsageError } from '../../shared/command.js';
import { type ConnectionTarget, withClient } from '../../shared/connection.js';
import { fileFlag } from '../../shared/file-flag.js';
import { parseKeyOperand } from '../../shared/key-range.js';
import { keyringFlags, tokenFlag } from '../../shared/keyring-flags.js';
import { findRevision, momentFlags, parseMomentFlags } from '../../shared/moment-flags.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { formatFlag } from '../../shared/output/format.js';
import { linesText, write } from '../../shared/output/write.js';
import { createPacedReads } from '../../shared/paced-reads.js';
import { withProgress } from '../../shared/progress.js';
import { confirmCost } from '../../shared/read-cost.js';
import { confirmAndRunPlan } from '../run-maintenance.js';
import { listFound, printRestoration } from './print.js';

const momentTexts: Readonly<Record<string, string>> = {
  rev: 'what existed at this revision and is gone, with its values at that revision (default: the last value of each key)',
  at: 'the same for a time: 10m (ago), 10:32 or 2026-11-21T10:32:00Z',
};

const undeleteFlags: readonly FlagSpec[] = [
  { name: 'prefix', type: 'boolean', description: 'all that was deleted below KEY; "" for all keys' },
  {
    name: 'namespace',
    short: 'n',
    type: 'string',
    placeholder: 'NAMESPACE',
    description: 'a namespace of Kubernetes with all that was deleted in it',
  },
  {
    name: 'deleted-at',
    type: 'string',
    placeholder: 'REVISION',
    description: 'only what this revision deleted, below KEY with --prefix, or anywhere',
  },
  {
    ...fileFlag,
    description: 'what this snapshot, or data directory of a stopped member, has and the cluster lacks',
  },
  ...keyringFlags,
  ...momentFlags.map((flag) => ({ ...flag, description: momentTexts[flag.name] ?? flag.description })),
  {
    name: 'save',
    type: 'string',
    placeholder: 'FILE',
    description: 'write the YAML to this new file, which only you can read',
  },
  {
    name: 'keys',
    type: 'boolean',
    description:
      'write the keys of Kubernetes objects directly to etcd, bypassing the API server; other keys are always written, after a confirmation',
  },
  {
    name: 'all',
    type: 'boolean',
    description:
      'also objects that Kubernetes recreates, such as the pods of a Deployment, and finished jobs',
  },
  {
    name: 'show-secrets',
    type: 'boolean',
    description:
      'also print the contents of Secrets on a terminal, and those of encrypted Secrets into a pipe; the file of --save always has them',
  },
  { name: 'hex', type: 'boolean', description: 'KEY is hexadecimal' },
  registryFlag,
  {
    name: 'dry-run',
    type: 'boolean',
    description: 'list what was deleted, or show the plan; change nothing',
  },
  { name: 'yes', type: 'boolean', description: 'do not ask for confirmation; the checks still apply' },
  {
    ...formatFlag,
    choices: ['yaml', 'json', 'simple'],
    description:
      'output format: yaml or json, both for kubectl apply; json also for plans, lists and results',
  },
];

export const undeleteCommand: Command = {
  name: 'undelete',
  summary: 'restore deleted keys: Kubernetes objects as YAML for kubectl apply, other keys directly',
  operands: '[KEY]',
  minOperands: 0,
  maxOperands: 1,
  connects: true,
  flags: undeleteFlags,
  examples: [
    {
      line: 'etcdscope undelete -n shop --save shop.yaml',
      does: 'a deleted namespace with all that was in it, for kubectl apply -f shop.yaml',
    },
    {
      line: 'etcdscope undelete /registry/configmaps/shop/settings | kubectl apply -f -',
      does: 'recreate one object',
    },
    { line: 'etcdscope undelete --prefix /app/ --dry-run', does: 'list what was deleted below /app/' },
    {
      line: 'etcdscope undelete -n shop --file backup.db --save shop.yaml',
      does: 'what the backup has of a namespace, and the cluster lacks',
    },
    {
      line: 'etcdscope undelete --prefix /app/ --at 10m',
      does: 'write back what existed ten minutes ago and is gone, after a confirmation',
    },
  ],
  run: (invocation) => {
    validateArguments(invocation);
    // Only the old values come from the file, and a token opens its keys. All other flags are about the cluster.
    const ofFile = invocation.flags.has(fileFlag.name) ? [fileFlag.name, tokenFlag.name] : [];
    const flags = new Map([...invocation.flags].filter(([name]) => !ofFile.includes(name)));
    return withClient({ ...invocation, flags }, (client, target) => undelete(client, target, invocation));
  },
};

/** @throws UsageError */
function validateArguments({ operands, flags, io }: Invocation): void {
  const [operand] = operands;
  const isDated = parseMomentFlags(flags, io.now()) !== undefined;
  if (flags.has('deleted-at') && (isDated || flags.has('namespace'))) {
    throw new UsageError('--deleted-at names the revision already; leave out --rev, --at and -n');
  }
  if (flags.has('deleted-at') && operand !== undefined && !flags.has('prefix')) {
    throw new UsageError('--deleted-at finds what one revision deleted; leave out KEY, or add --prefix');
  }
  if (flags.has('deleted-at') && flags.has(fileFlag.name)) {
    throw new UsageError('--deleted-at searches the history of the cluster; leave out --file');
  }
  if (flags.has('namespace') && operand !== undefined) {
    throw new UsageError('give either KEY or -n NAMESPACE');
  }
  if (operand === undefined && !flags.has('namespace') && !flags.has('deleted-at')) {
    throw new UsageError(
      'name what was deleted: a KEY, KEY with --prefix, -n NAMESPACE or --deleted-at REVISION',
    );
  }
  if (operand === '' && !flags.has('prefix')) {
    throw new UsageError('etcd has no empty key; for all keys: etcdscope undelete --prefix ""');
  }
  if (flags.has('save') && (flags.has('keys') || flags.has('dry-run'))) {
    throw new UsageError('--save writes YAML; leave out --keys and --dry-run');
  }
}

async function undelete(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { flags, io } = invocation;
  const cluster = openSource(client, target, invocation);
  const found = await findKeys(cluster, invocation);
  const options = { withNeedless: flags.has('all') };
  const restoration = await restoreObjects(found, cluster.ports, options);
  const isDirect = flags.has('keys') || (restoration.objects.length === 0 && restoration.plain.length > 0);
  if (!isDirect) {
    return flags.has('dry-run')
      ? listFound(found, restoration, invocation)
      : printRestoration(found, restoration, invocation);
  }
  const leftOut = options.withNeedless ? [] : describeLeftOut(restoration);
  await write(io.stderr, linesText([...describeGap(found), ...leftOut]));
  const planned = await prepareUndelete(
    { client, signal: io.signal, nowMs: io.now, openKeyring: target.openKeyring },
    chooseKeys(found.lost, restoration, options),
    { revision: found.revision, again: found.again.length, terminating: restoration.terminating },
    target.contextName,
  );
  return confirmAndRunPlan(client, planned, target, invocation);
}

/** A cluster, or a file that is served like one. */
interface Source {
  readonly target: ConnectionTarget;
  /** It delivers the stored bytes. */
  readonly client: EtcdClient;
  readonly ports: UndeletePorts;
}

function openSource(client: EtcdClient, target: ConnectionTarget, { io }: Invocation): Source {
  const stored = { client, reads: createPacedReads(client, io), signal: io.signal };
  return { target, client, ports: createUndeletePorts(stored, target.openKeyring) };
}

/** Compares the cluster with its own history, or with the file of `--file`. */
function findKeys(cluster: Source, invocation: Invocation): Promise<Extract<FoundKeys, { kind: 'found' }>> {
  if (!invocation.flags.has(fileFlag.name)) {
    return searchSource(cluster, cluster, invocation);
  }
  const flags = new Map([...invocation.flags].filter(([name]) => name !== 'endpoints' && name !== 'context'));
  return withClient({ ...invocation, flags }, (client, target) =>
    searchSource(openSource(client, target, invocation), cluster, invocation),
  );
}

async function searchSource(
  { target, client, ports }: Source,
  cluster: Source,
  invocation: Invocation,
): Promise<Extract<FoundKeys, { kind: 'found' }>> {
  const { flags, io } = invocation;
  const chosen = await findRevision(parseMomentFlags(flags, io.now()), client, io, target);
  const revision = chosen || target.file?.revision;
  const wanted = await parseRequest(target, ports.client, revision, invocation);
  const request = await withProgress(io, ({ onProgress }) =>
    resolveTarget(wanted, revision, { ...ports, onProgress }),
  );
  if (revision === undefined && request.past !== undefined && wanted.kind === 'namespace') {
    const before = formatNumber(request.past.revision);
    await write(io.stderr, `as of rev ${before}, before the deletion of the namespace began\n`);
  }
  const find = (isAgreed: boolean) =>
    withProgress(io, ({ onProgress }) =>
      findLostKeys({ ...request, isAgreed }, { ...cluster.ports, onProgress }),
    );
  let found = await find(false);
  if (found.kind === 'costly') {
    await confirmCost(found.cost, flags.has('yes'), io);
    found = await find(true);
  }
  if (found.kind !== 'found') {
    throw new ExpectedError(found.kind === 'refused' ? found.reason : found.cost);
  }
  return found;
}

async function parseRequest(
  target: ConnectionTarget,
  client: EtcdClient,
  revision: number | undefined,
  invocation: Invocation,
): Promise<UndeleteTarget> {
  const { operands, flags } = invocation;
  const namespace = flags.get('namespace');
  if (typeof namespace === 'string') {
    // Nothing is left to find when the whole registry was deleted.
    const [usual = ''] = likelyRoots(target.registryRoot);
    const root = (await searchRoot(client, target, revision, invocation)) ?? usual;
    return { kind: 'namespace', namespace, root };
  }
  const key = fromBytes(parseKeyOperand(operands[0] ?? '', flags.has('hex')));
  if (flags.has('deleted-at')) {
    const deletedAt = parseCountFlag(flags, 'deleted-at', 0, 2);
    return { kind: 'deletion', revision: deletedAt, prefix: key };
  }
  return flags.has('prefix') ? { kind: 'prefix', prefix: key } : { kind: 'key', key };
}
