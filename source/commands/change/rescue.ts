import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import type { MomentChoice, MomentData } from '../../actions/rescue/past-moment.js';
import { type PlanResource, prepareRescue } from '../../actions/rescue/prepare-rescue.js';
import { refuseForeignFile } from '../../etcd/snapshots/snapshot-file.js';
import type { Moment } from '../../keyspace/history/moment.js';
import { findEtcdProgram } from '../../local/trial-restore.js';
import { readCallerFlags } from '../../messages/caller.js';
import { type Command, type FlagSpec, type Invocation, parseTextFlag } from '../shared/command.js';
import { identityFlag } from '../shared/file-flag.js';
import { createHistoryOpener } from '../shared/history/opener.js';
import { createKeyringOpener } from '../shared/keyring.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { findPastMoment, type PastMoment, parseMomentFlags } from '../shared/moment-flags.js';
import { parseCountFlag } from '../shared/numbers.js';
import { otherClusterFlag } from '../shared/other-cluster-flag.js';
import { withProgress } from '../shared/progress.js';
import { repeatArguments } from '../shared/repeat-arguments.js';
import {
  backupsDescription,
  backupsFlag,
  bumpFlag,
  dropAuthFlag,
  dropV2Flag,
  guessesFlag,
  listKeysFlag,
  skipHashFlag,
} from '../shared/salvage-flags.js';
import { confirmAndRunPlan, hostGateFlags } from './run-maintenance.js';
import {
  createRescuePorts,
  type MemberConnection,
  memberFlags,
  parseMemberFlags,
  withMemberClient,
} from './stopped-member.js';

const ownFlags: readonly FlagSpec[] = [
  ...memberFlags,
  {
    name: 'at',
    type: 'string',
    placeholder: 'TIME',
    description:
      'go back to this time, using a backup and the WAL, and discard all later writes: 10m (ago), 02:58 or 2026-11-21T02:58:00Z',
  },
  {
    name: 'rev',
    type: 'string',
    placeholder: 'REVISION',
    description: 'like --at, but go back to this revision',
  },
  { ...backupsFlag, description: `for damaged data, --at and --rev: ${backupsDescription}` },
  identityFlag,
  ...keyringFlags,
  guessesFlag,
  otherClusterFlag,
  {
    name: 'allow-blocked-members',
    type: 'boolean',
    description:
      'continue although the hosts of other members are up behind a firewall; stop etcd there first',
  },
  dropAuthFlag,
  dropV2Flag,
  listKeysFlag,
  bumpFlag,
  skipHashFlag,
  {
    name: 'etcd',
    type: 'boolean',
    description: 'also start the etcd in PATH on a copy of the new data, and compare its HashKV',
  },
];

export const rescueCommand: Command = {
  name: 'rescue',
  summary: "turn this host's stopped member into a new cluster",
  description:
    'Use it when the quorum is lost permanently, or when the only copy of the data is damaged. Shows a plan and asks for confirmation.',
  operands: '[SNAPSHOT]',
  flags: [...ownFlags, ...hostGateFlags],
  examples: {
    'etcdscope rescue --dry-run':
      'probe all members, and show what a rescue would do; fails if a quorum is still possible',
    'etcdscope rescue':
      "build a single-member cluster from this member's data, verify it and swap it in; the old data is kept",
    'etcdscope rescue --backups backup.db':
      'for a damaged database: apply the WAL to this backup, which also recovers the later writes',
    'etcdscope rescue backup.db': 'go back to a snapshot, and lose the writes after it',
    'etcdscope rescue --at 02:58': 'go back to the moment before an accident',
  },
  run: runRescue,
};

async function runRescue(invocation: Invocation): Promise<number> {
  const { flags, operands, io } = invocation;
  const moment = parseMomentFlags(flags, io.now());
  // An age would mean a later time when the printed command is run.
  const repeated =
    moment?.kind === 'time' ? new Map([...flags, ['at', new Date(moment.atMs).toISOString()]]) : flags;
  const request = {
    ...parseMemberFlags(invocation),
    snapshot: operands[0],
    backups: parseTextFlag(flags, backupsFlag.name),
    includesGuesses: flags.has(guessesFlag.name),
    allowsOtherCluster: flags.has(otherClusterFlag.name),
    allowsBlocked: flags.has('allow-blocked-members'),
    dropsAuth: flags.has(dropAuthFlag.name),
    dropsV2Keys: flags.has(dropV2Flag.name),
    listsKeys: flags.has('list-keys'),
    skipsHashCheck: flags.has('skip-hash-check'),
    bumpRevision: flags.has('bump-revision') ? parseCountFlag(flags, 'bump-revision', 0) : undefined,
    etcd: flags.has('etcd') ? await findEtcdProgram(io.env['PATH']) : undefined,
    isDryRun: flags.has('dry-run'),
    isPreview: flags.has('dry-run') && invocation.takePlan !== undefined,
    again: repeatArguments('rescue', ownFlags, { ...invocation, flags: repeated }),
  };
  if (request.snapshot !== undefined) {
    await refuseForeignFile(request.snapshot);
  }
  return withMemberClient(invocation, async (client, connection) => {
    const resources: PlanResource[] = [];
    try {
      const planned = await withProgress(io, (task) =>
        prepareRescue(
          { ...request, moment: moment && chooseMoment(moment, connection, invocation) },
          createRescuePorts(client, connection, invocation, task),
          resources,
        ),
      );
      return await confirmAndRunPlan(client, planned, connection, invocation);
    } finally {
      await Promise.all(resources.map((resource) => resource.close()));
    }
  });
}

/** Lets a rescue look up the moment of `--at` or `--rev` in the stopped member's data. */
function chooseMoment(
  wanted: PastMoment,
  { registryRoot }: MemberConnection,
  invocation: Invocation,
): MomentChoice {
  const { io } = invocation;
  const find = async ({ client, ...stopped }: MomentData): Promise<Moment> => {
    if (wanted.kind === 'revision') {
      return { revision: wanted.revision, time: undefined };
    }
    if (client === undefined) {
      throw new ExpectedError("this member's data cannot be read, so that moment is not known: give --rev");
    }
    const openHistory = createHistoryOpener(
      { kind: 'stopped', ...stopped },
      { ...invocation, choosesBase: true },
    );
    const target = {
      openHistory,
      openKeyring: createKeyringOpener(invocation),
      registryRoot,
      commandFlags: readCallerFlags(),
    };
    try {
      // The operator has confirmed a time, and must see the plan of a revision.
      const nameRevision = (rev: string) => ({ at: undefined, rev, yes: undefined, confirm: undefined });
      return await findPastMoment(wanted, client, io, target, { nameRevision });
    } finally {
      await openHistory.close?.();
    }
  };
  return { find };
}
