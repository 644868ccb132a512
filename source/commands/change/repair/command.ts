import { resolve } from 'node:path';
import type { Choices } from '../../../actions/repair/remedy.js';
import { resolveBackup } from '../../../etcd/backup-store/backup-fetcher.js';
import type { ProgramCommands } from '../../program/program-commands.js';
import { type Command, type Invocation, parseTextFlag, UsageError } from '../../shared/command.js';
import { identityFlag } from '../../shared/file-flag.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { otherClusterFlag } from '../../shared/other-cluster-flag.js';
import {
  backupsFlag,
  bumpFlag,
  dropAuthFlag,
  dropV2Flag,
  guessesFlag,
  listKeysFlag,
  skipHashFlag,
} from '../../shared/salvage-flags.js';
import { readPeerUrl } from '../member.js';
import { hostGateFlags } from '../run-maintenance.js';

/** The plan of `rescue` recommends these flags, and is part of the plan of a repair. */
const rescueFlags = [
  bumpFlag,
  backupsFlag,
  guessesFlag,
  listKeysFlag,
  skipHashFlag,
  dropAuthFlag,
  dropV2Flag,
];

export const createRepairCommand = (commands: ProgramCommands): Command => ({
  name: 'repair',
  summary: 'fix the first problem that triage finds on this host',
  description:
    'Shows one plan, asks once, runs it, and checks the result with triage. It needs root, and works with kubeadm, systemd units, Docker and Podman. Anything that can lose writes needs one of its flags. After an interruption, the same command continues.',
  operands: '',
  flags: [
    {
      name: 'new-cluster',
      type: 'boolean',
      description:
        "start a new cluster from this host's data alone; writes that only other members have are lost",
    },
    {
      name: 'from',
      type: 'string',
      placeholder: 'BACKUP',
      description: 'start a new cluster from this backup; all later writes are lost',
    },
    {
      name: 'join',
      type: 'string',
      placeholder: 'PEER_URL',
      description: "give up this host's data, and join the cluster of the member at this peer URL",
    },
    {
      name: 'revert',
      type: 'boolean',
      description:
        'put a changed manifest back although it became ready, or going back can lose or lock data',
    },
    {
      name: 'finish-change',
      type: 'boolean',
      description: "mount the restored data directory that etcd's changed --data-dir names",
    },
    {
      name: 'data-dir',
      type: 'string',
      placeholder: 'DIR',
      description:
        'on a host with several members: repair the member with this data directory, or continue with its data',
    },
    ...rescueFlags,
    identityFlag,
    {
      ...otherClusterFlag,
      description:
        "with --new-cluster, --from or --join: accept a backup or a cluster that is unrelated to this host's data",
    },
    ...hostGateFlags,
  ],
  examples: {
    'etcdscope repair --dry-run': 'show the problem, and the steps that would fix it',
    'etcdscope repair': 'fix it; exit code 0 if triage then proves the repair, or if nothing was broken',
    'etcdscope repair --from backup.db': 'go back to a backup, and print the command for the other hosts',
  },
  run: async (invocation) => {
    const choices = parseChoices(invocation);
    return (await import('./run-repair.js')).runRepair(invocation, commands, choices);
  },
});

const changeFlags = ['revert', 'finish-change'] as const;

function parseChoices({ flags }: Invocation): Choices {
  if (
    (['new-cluster', 'from', 'join', ...changeFlags] as const).filter((name) => flags.has(name)).length > 1
  ) {
    throw new UsageError('use only one of --new-cluster, --from, --join, --revert and --finish-change');
  }
  const [backup, joinUrl] = [parseTextFlag(flags, 'from'), parseTextFlag(flags, 'join')];
  const identity = parseTextFlag(flags, identityFlag.name);
  if (identity !== undefined && backup === undefined && !flags.has('new-cluster')) {
    throw new UsageError('--identity decrypts a backup: use it with --from or --new-cluster');
  }
  const allowsOtherCluster = flags.has(otherClusterFlag.name);
  if (allowsOtherCluster && (backup ?? joinUrl) === undefined && !flags.has('new-cluster')) {
    throw new UsageError('use --allow-other-cluster with --new-cluster, --from or --join');
  }
  return {
    allowsOtherCluster,
    rescueArguments: parseRescueArguments(flags),
    change: changeFlags.find((name) => flags.has(name)),
    identity: identity && resolve(identity),
    isNewCluster: flags.has('new-cluster'),
    backup: backup && resolveBackup(backup),
    joinUrl: joinUrl && readPeerUrl(joinUrl),
  };
}

/** Leaves out `--list-keys`, which changes only the text of the plan. */
function parseRescueArguments(flags: Invocation['flags']): readonly string[] {
  const given = rescueFlags.find(({ name }) => flags.has(name));
  if (given !== undefined && !flags.has('new-cluster') && !flags.has('from')) {
    throw new UsageError(`use --${given.name} with --new-cluster or --from`);
  }
  const backups = parseTextFlag(flags, backupsFlag.name);
  return [
    ...(flags.has(bumpFlag.name) ? ['--bump-revision', `${parseCountFlag(flags, bumpFlag.name, 0)}`] : []),
    ...(backups === undefined ? [] : ['--backups', resolveBackup(backups)]),
    ...[guessesFlag, skipHashFlag, dropAuthFlag, dropV2Flag].flatMap(({ name }) =>
      flags.has(name) ? `--${name}` : [],
    ),
  ];
}
