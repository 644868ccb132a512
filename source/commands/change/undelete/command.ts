import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { findClusterBackups } from '../../../actions/rescue/find-backups.js';
import { describeGap, describeLeftOut } from '../../../actions/undelete/describe-restoration.js';
import { describeLacks, describeSources } from '../../../actions/undelete/describe-sources.js';
import { createUndeletePorts, type UndeletePorts } from '../../../actions/undelete/ports.js';
import { prepareUndelete } from '../../../actions/undelete/prepare-undelete.js';
import { chooseKeys, describeUnclaimed } from '../../../actions/undelete/restore-objects.js';
import { searchDeleted } from '../../../actions/undelete/search.js';
import type { FoundDeletion, SearchResult } from '../../../actions/undelete/search-result.js';
import type { IncidentChoice, UndeleteTarget } from '../../../actions/undelete/target.js';
import { type ByteString, fromBytes } from '../../../base/bytes/byte-string.js';
import { formatNumber } from '../../../base/text/quantities.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { isCompacted } from '../../../etcd/client/read-failure.js';
import { toKeyRanges, toPrefixRanges } from '../../../keyspace/history/replay-revisions.js';
import { readIncidents } from '../../../keyspace/history/timeline/incidents/read-incidents.js';
import { createPacedReads } from '../../../keyspace/paced-reads.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { renderForCaller } from '../../../messages/caller.js';
import { onExamined } from '../../../messages/typed-command.js';
import { registryFlag, searchRoot } from '../../kube/open-objects.js';
import { confirmCost } from '../../shared/ask-line.js';
import { fetcherOf } from '../../shared/backup-fetcher.js';
import {
  type Command,
  type FlagSpec,
  type Invocation,
  parseTextFlag,
  UsageError,
} from '../../shared/command.js';
import { type ConnectionTarget, withClient } from '../../shared/connection.js';
import { withConsistency } from '../../shared/consistency.js';
import { fileFlag, identityFlag } from '../../shared/file-flag.js';
import { parseKeyOperand } from '../../shared/key-range.js';
import { formatFileFlags, keyringFlags, tokenFlag } from '../../shared/keyring-flags.js';
import { findRevision, momentFlags, parseMomentFlags } from '../../shared/moment-flags.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { otherClusterFlag } from '../../shared/other-cluster-flag.js';
import { formatFlag } from '../../shared/output/format.js';
import { linesText, write } from '../../shared/output/write.js';
import { pastBackupsFlag } from '../../shared/past.js';
import { withProgress } from '../../shared/progress.js';
import { withTimelinePorts } from '../../shared/timeline.js';
import { leaseFlags, parseLeaseFlags } from '../lease-flags.js';
import { withKeysPorts } from '../many-keys.js';
import { confirmAndRunPlan } from '../run-maintenance.js';
import { findIncident, formatChoices, listIncidents } from './incidents.js';
import { resolveKeyOperand, type UndeleteInvocation } from './key-operand.js';
import { chooseSearchCode, listFound, printRestoration, unsearchedPast } from './print.js';
import { type Connection, requireSameCluster } from './same-cluster.js';
import { offerToSave, saveKeys } from './save.js';

const momentTexts: Readonly<Record<string, string>> = {
  rev: 'what existed at this revision and is gone, with its values at that revision (default: the last value of each key)',
  at: 'the same for a time: 10m (ago), 10:32 or 2026-11-21T10:32:00Z',
};

const undeleteFlags: readonly FlagSpec[] = [
  {
    name: 'incident',
    type: 'string',
    placeholder: 'REVISION',
    description:
      'restore what the incident that began at this revision deleted, as it was just before; undelete without arguments lists the incidents; with --prefix or -n, only those keys, and all accepts every incident',
  },
  {
    name: 'prefix',
    type: 'boolean',
    description:
      'restore the keys that were deleted below KEY; "" selects all keys; if they are from several incidents, or not from the newest, you choose',
  },
  {
    name: 'namespace',
    short: 'n',
    type: 'string',
    placeholder: 'NAMESPACE',
    description: 'restore this Kubernetes namespace and all objects that were deleted in it',
  },
  {
    name: 'deleted-at',
    type: 'string',
    placeholder: 'REVISION',
    description:
      'restore only the keys that this revision deleted: below KEY with --prefix, otherwise anywhere',
  },
  {
    ...fileFlag,
    description:
      'restore the keys that the cluster lacks from this snapshot, or from the data directory of a stopped member',
  },
  { ...otherClusterFlag, description: 'accept a --file that comes from another cluster' },
  pastBackupsFlag,
  identityFlag,
  ...keyringFlags,
  ...momentFlags.map((flag) => ({ ...flag, description: momentTexts[flag.name] ?? flag.description })),
  {
    name: 'save',
    type: 'string',
    placeholder: 'FILE',
    description:
      'write the YAML to this new file, which only you can read; other keys are saved for etcdscope import',
  },
  {
    name: 'keys',
    type: 'boolean',
    description:
      'write Kubernetes objects directly to etcd, bypassing the API server; other keys are always written directly, after a confirmation',
  },
  {
    name: 'all',
    type: 'boolean',
    description:
      'include finished jobs, and objects that Kubernetes recreates, such as the pods of a Deployment',
  },
  ...leaseFlags,
  {
    name: 'allow-unproven',
    type: 'boolean',
    description: "write the keys also if etcd's history does not show what other clients did after the plan",
  },
  {
    name: 'show-secrets',
    type: 'boolean',
    description:
      'print Secrets and credentials on a terminal, and encrypted Secrets into a pipe; the file of --save always has the contents',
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
      'output format: yaml or json, which kubectl apply both accepts; json also applies to plans, lists and results',
  },
];

/** `kube undelete` runs it too, with the consistency of `kube`. */
export const undeleteKeys: Command = {
  name: 'undelete',
  summary: 'list and restore deleted keys or Kubernetes objects',
  description:
    'Without arguments, lists recent deletions by incident, each with the command that restores it. Kubernetes objects are printed as YAML for kubectl apply. Other keys are written directly to etcd.',
  operands: '[KEY]',
  flags: undeleteFlags,
  exitCodes: [unsearchedPast],
  examples: {
    'etcdscope undelete': 'list what was deleted recently, and when',
    'etcdscope undelete --incident 4711 | kubectl apply -f -':
      'recreate the objects of one incident in that list',
    'etcdscope undelete -n shop --save shop.yaml':
      'save a deleted namespace and all its objects, for kubectl apply -f shop.yaml',
    'etcdscope undelete /registry/configmaps/shop/settings | kubectl apply -f -': 'recreate one object',
    'etcdscope undelete --prefix /app/ --dry-run': 'list what was deleted below /app/',
    'etcdscope undelete -n shop --file backup.db --save shop.yaml':
      "save the namespace's objects that are in the backup but not in the cluster",
    'etcdscope undelete --prefix /app/ --at 10m':
      'restore the keys that existed ten minutes ago and are gone now, after a confirmation',
  },
  run: (invocation) => {
    validateArguments(invocation);
    // Only the old values come from the file, and a token opens its keys. All other flags are about the cluster.
    const ofFile: string[] = invocation.flags.has(fileFlag.name) ? [fileFlag.name, tokenFlag.name] : [];
    const flags = new Map([...invocation.flags].filter(([name]) => !ofFile.includes(name)));
    // Only the search may fall back to one member's data. The plan gets the plain client.
    const { wrapClient, ...plain } = invocation;
    return withClient({ ...plain, flags }, (client, target) => {
      const reader = wrapClient?.(client, target.commandFlags) ?? client;
      return namesKeys(invocation)
        ? undelete(client, reader, target, invocation)
        : listIncidents(reader, target, invocation);
    });
  },
};

export const undeleteCommand = withConsistency(undeleteKeys);

const hasScope = ({ flags }: Invocation): boolean => flags.has('prefix') || flags.has('namespace');

const namesKeys = ({ operands, flags }: Invocation): boolean =>
  operands.length > 0 || (['namespace', 'deleted-at', 'incident'] as const).some((name) => flags.has(name));

/** These flags choose a moment, as `--incident` does. */
const choosingFlags = ['deleted-at', 'rev', 'at', fileFlag.name] as const;

/** @throws UsageError */
function validateIncident(invocation: Invocation): void {
  const { operands, flags } = invocation;
  if (choosingFlags.some((name) => flags.has(name))) {
    throw new UsageError(
      '--incident names the revision already; leave out --deleted-at, --rev, --at and --file',
    );
  }
  if (operands.length !== (flags.has('prefix') ? 1 : 0)) {
    throw new UsageError('--incident takes KEY only together with --prefix');
  }
  if (flags.get('incident') === 'all' && !hasScope(invocation)) {
    throw new UsageError('--incident=all needs KEY with --prefix, or -n NAMESPACE');
  }
}

/** @throws UsageError */
function validateArguments(invocation: Invocation): void {
  const { operands, flags, io } = invocation;
  const [operand] = operands;
  const isDated = parseMomentFlags(flags, io.now()) !== undefined;
  if (flags.has('incident')) {
    validateIncident(invocation);
  }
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
    throw new UsageError(
      `give either KEY or -n NAMESPACE; for one object, use ${renderForCaller(onExamined('kube', 'undelete', 'KIND/NAME', '-n', 'NAMESPACE'))}`,
    );
  }
  if (
    !namesKeys(invocation) &&
    ([...choosingFlags, 'prefix', 'save', 'keys'] as const).some((name) => flags.has(name))
  ) {
    throw new UsageError(
      `name what was deleted: a KEY, KEY with --prefix, -n NAMESPACE or --incident REVISION; ${renderForCaller(onExamined('undelete'))} lists the incidents`,
    );
  }
  if (operand === '' && !flags.has('prefix')) {
    throw new UsageError(
      `etcd has no empty key; for all keys: ${renderForCaller(onExamined('undelete', '--prefix', ''))}`,
    );
  }
  if (flags.has('save') && flags.has('dry-run')) {
    throw new UsageError('--save writes a file; leave out --dry-run');
  }
}

async function undelete(
  client: EtcdClient,
  reader: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const result = await findDeletion(openSource(reader, target, invocation), invocation);
  if (result.kind === 'found') {
    return restore(result, client, target, invocation);
  }
  const isDirect = isWrittenDirectly(result.all, invocation);
  if (!isDirect && result.all.restoration.objects.length === 0) {
    // No object can be read, so the output only says why.
    return restore(result.all, client, target, invocation);
  }
  const { flags, io } = invocation;
  const choices = formatChoices(result, undeleteFlags, target.commandFlags, invocation);
  if (!flags.has('dry-run')) {
    throw new ExpectedError(choices);
  }
  const ofAll = { ...invocation, flags: new Map(flags).set('incident', 'all') };
  const code = await restore(result.all, client, target, ofAll);
  await write(io.stderr, `Without --dry-run, you have to choose: ${choices}\n`);
  // A list of objects is right as it is, but a plan would not run.
  return isDirect ? 1 : code;
}

const isWrittenDirectly = ({ restoration }: FoundDeletion, { flags }: Invocation): boolean =>
  flags.has('keys') || (restoration.objects.length === 0 && restoration.plain.length > 0);

async function restore(
  deletion: FoundDeletion,
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { flags } = invocation;
  const { found, restoration } = deletion;
  const { commandFlags } = target;
  const isDirect = isWrittenDirectly(deletion, invocation);
  const keys = chooseKeys(found.lost, restoration, { withNeedless: flags.has('all') });
  const save = (saving: Invocation) =>
    isDirect
      ? saveKeys(keys, deletion, commandFlags, saving).then(() => chooseSearchCode(deletion))
      : printRestoration(deletion, saving);
  if (isDirect) {
    await printNotes(deletion, invocation);
  }
  if (isDirect ? flags.has('save') : !flags.has('dry-run')) {
    return save(invocation);
  }
  const code = await (isDirect
    ? writeKeys(client, target, deletion, invocation)
    : listFound(deletion, invocation));
  const listed = isDirect ? keys : restoration.objects;
  const offer = {
    listed,
    extension: isDirect ? 'json' : 'yaml',
    specs: undeleteFlags,
    commandFlags,
  } as const;
  const saving = await offerToSave(deletion, offer, invocation);
  return saving === undefined ? code : save(saving);
}

function printNotes(deletion: FoundDeletion, { flags, io }: Invocation): Promise<void> {
  const leftOut = flags.has('all')
    ? []
    : [...describeLeftOut(deletion.restoration), ...describeUnclaimed(deletion.restoration)];
  const notes = [
    ...describeSources(deletion),
    ...describeGap(deletion.found),
    ...describeLacks(deletion),
    ...leftOut,
  ];
  return write(io.stderr, linesText(notes.map(renderForCaller)));
}

async function writeKeys(
  client: EtcdClient,
  target: ConnectionTarget,
  deletion: FoundDeletion,
  invocation: Invocation,
): Promise<number> {
  const { flags, io } = invocation;
  const options = {
    withNeedless: flags.has('all'),
    drops: parseLeaseFlags(flags),
    isFromFile: flags.has(fileFlag.name),
    allowsUnproven: flags.has('allow-unproven'),
  };
  const { openKeyring, contextName } = target;
  const planned = await withKeysPorts(client, target, io, (ports) =>
    prepareUndelete({ ...ports, openKeyring }, deletion, options, contextName),
  );
  const code = await confirmAndRunPlan(client, planned, target, invocation);
  return code || ((deletion.log ?? deletion.noLog) === undefined ? 0 : chooseSearchCode(deletion));
}

interface Source extends Connection {
  readonly ports: UndeletePorts;
}

function openSource(client: EtcdClient, target: ConnectionTarget, { io }: Invocation): Source {
  const stored = { client, reads: createPacedReads(client, io), signal: io.signal };
  return { target, client, ports: createUndeletePorts(stored, target.openKeyring) };
}

type Found = Extract<SearchResult, { kind: 'found' | 'mixed' }>;

/** Compares the cluster with its own history, or with the file of `--file`. */
function findDeletion(cluster: Source, invocation: Invocation): Promise<Found> {
  if (!invocation.flags.has(fileFlag.name)) {
    return searchSource(cluster, undefined, invocation);
  }
  const flags = new Map([...invocation.flags].filter(([name]) => name !== 'endpoints' && name !== 'context'));
  return withClient({ ...invocation, flags, checksWholeLog: true }, async (client, target) => {
    const file = openSource(client, target, invocation);
    await requireSameCluster(file, cluster, invocation);
    const fileFlags = formatFileFlags([fileFlag, identityFlag], flags);
    return { ...(await searchSource(file, cluster.ports, invocation)), fileFlags };
  });
}

async function searchSource(
  { target, client, ports }: Source,
  cluster: UndeletePorts | undefined,
  typed: UndeleteInvocation,
): Promise<Found> {
  const invocation = await resolveKeyOperand(client, target, typed);
  const { flags, io } = invocation;
  const toRanges = flags.has('prefix') ? toPrefixRanges : toKeyRanges;
  const scope = flags.has('namespace') ? {} : { ranges: toRanges(parseKey(invocation)) };
  const chosen = await findRevision(parseMomentFlags(flags, io.now()), client, io, target, scope);
  const mark =
    flags.has('incident') && !hasScope(invocation)
      ? await findIncident(parseCountFlag(flags, 'incident', 0, 2), client, target, invocation)
      : undefined;
  const revision = mark ? mark.fromRevision - 1 : chosen || target.file?.revision;
  const wanted: UndeleteTarget = mark
    ? { kind: 'incident', incident: mark.incident }
    : await parseRequest(target, ports.client, revision, invocation);
  const named = parseTextFlag(flags, pastBackupsFlag.name);
  const fetcher = fetcherOf(invocation);
  const findBackups = () =>
    findClusterBackups(client, named, { environment: io.env, signal: io.signal, fetcher });
  const older = {
    client,
    openKeyring: target.openKeyring,
    openHistory: target.openHistory,
    findBackups,
    fetcher,
  };
  const findsExpiring = flags.has('dry-run') && target.file === undefined;
  const options = { withNeedless: flags.has('all'), drops: parseLeaseFlags(flags), findsExpiring };
  const read = () => withTimelinePorts(client, target, io, readIncidents);
  const search = (isAgreed: boolean) =>
    withProgress(io, ({ onProgress }) =>
      searchDeleted(
        { target: wanted, revision, isAgreed, ...options },
        {
          source: { ...ports, onProgress },
          older,
          readIncidents: read,
          cluster: cluster && { ...cluster, onProgress },
        },
      ),
    );
  let result = await search(false);
  if (result.kind === 'costly') {
    await confirmCost(result.cost, flags.has('yes'), io);
    result = await search(true);
  }
  if (result.kind === 'mixed') {
    return result;
  }
  if (result.kind !== 'found') {
    throw new ExpectedError(result.kind === 'refused' ? renderForCaller(result.reason) : result.cost);
  }
  if (wanted.kind === 'key' && !flags.has('dry-run') && !flags.has('all')) {
    refuseLeftOut(result, flags.has('keys'));
  }
  if (revision === undefined && result.found.revision !== undefined && wanted.kind === 'namespace') {
    const before = formatNumber(result.found.revision);
    await write(io.stderr, `as of rev ${before}, before the deletion of the namespace began\n`);
  }
  return result;
}

/** A script must notice that the one object it has named does not come back. */
function refuseLeftOut({ restoration }: FoundDeletion, isDirect: boolean): void {
  const [reason] = [
    ...(restoration.needless.length > 0 ? describeLeftOut(restoration) : []),
    ...(isDirect ? describeUnclaimed(restoration) : []),
  ];
  if (reason !== undefined) {
    throw new ExpectedError(`${reason} To get it anyway, add --all`);
  }
}

async function parseRequest(
  target: ConnectionTarget,
  client: EtcdClient,
  revision: number | undefined,
  invocation: Invocation,
): Promise<UndeleteTarget> {
  const { flags } = invocation;
  const incident = flags.has('incident') && { incident: parseIncident(invocation) };
  const namespace = flags.get('namespace');
  if (typeof namespace === 'string') {
    // Nothing is left to find when the whole registry was deleted.
    const [usual = ''] = likelyRoots(target.registryRoot);
    const found = await searchRoot(client, target, revision, invocation).catch((error: unknown) =>
      isCompacted(error) ? searchRoot(client, target, undefined, invocation) : Promise.reject(error),
    );
    const root = found ?? usual;
    return { kind: 'namespace', namespace, root, ...incident };
  }
  const key = parseKey(invocation);
  if (flags.has('deleted-at')) {
    const deletedAt = parseCountFlag(flags, 'deleted-at', 0, 2);
    return { kind: 'deletion', revision: deletedAt, prefix: key };
  }
  return flags.has('prefix') ? { kind: 'prefix', prefix: key, ...incident } : { kind: 'key', key };
}

const parseKey = ({ operands, flags }: Invocation): ByteString =>
  fromBytes(parseKeyOperand(operands[0] ?? '', flags.has('hex')));

const parseIncident = ({ flags }: Invocation): IncidentChoice =>
  flags.get('incident') === 'all' ? 'all' : parseCountFlag(flags, 'incident', 0, 2);
