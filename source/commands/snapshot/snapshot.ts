import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { consistencyFlag } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { findAction } from '../shared/find-action.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { otherClusterFlag } from '../shared/other-cluster-flag.js';
import { formatFlag } from '../shared/output/format.js';
import { repeatArguments } from '../shared/repeat-arguments.js';
import { backupsFlag, dropAuthFlag, dropV2Flag } from '../shared/salvage-flags.js';

export const snapshotCommand: Command = {
  name: 'snapshot',
  summary: 'save, list, verify, test and restore backups',
  operands: 'save [FILE] | list DIR | status FILE | verify FILE | drill FILE | restore FILE',
  actionSummaries: {
    save: 'save a snapshot to a file, or keep backups in a directory',
    list: 'list the backups in a directory, with their age and revision',
    status: "show a snapshot's hash, revision, keys and size",
    verify: "check a snapshot's SHA-256, and read all its pages",
    drill: 'run a restore drill: test a snapshot without touching the cluster',
    restore: "create a member's data directory from a snapshot",
  },
  isListing: ([action]) => action === 'list',
  flags: [
    {
      name: 'dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['save'],
      description:
        'save a backup in this directory or under s3://BUCKET/PREFIX, name it after its time and revision, and verify it',
    },
    {
      name: 'keep',
      type: 'string',
      placeholder: 'N|AGE',
      actions: ['save'],
      description:
        "once the new backup in --dir is verified, remove this cluster's older backups; keep the newest N, or a period such as 30min, 36h, 7d, 3mo or 1y",
    },
    {
      name: 'encrypt-to',
      type: 'string',
      placeholder: 'RECIPIENT',
      actions: ['save'],
      isRepeatable: true,
      description:
        'encrypt with age, to this public key (age1...) or to the public keys in this file; can be repeated',
    },
    {
      name: 'at',
      type: 'string',
      placeholder: 'TIME',
      actions: ['save'],
      description:
        'save the data as it was at this time, using a backup and the WAL: 10m (ago), 02:58 or 2026-11-21T02:58:00Z',
    },
    {
      name: 'rev',
      type: 'string',
      placeholder: 'REVISION',
      actions: ['save'],
      description: 'like --at, but save the data as it was at this revision',
    },
    {
      ...backupsFlag,
      actions: ['save'],
      description:
        'for --at, --rev and a damaged --file: a snapshot, or a directory of snapshots (also s3://), to which the WAL is applied; backups from --dir are found automatically',
    },
    { ...consistencyFlag, actions: ['save'] },
    {
      name: 'data-dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['restore'],
      description:
        "data directory to create (default NAME.etcd); must be empty if it exists. If it is the directory of this host's etcd, that member's name, peer URLs, --wal-dir and owner are used",
    },
    {
      name: 'wal-dir',
      type: 'string',
      placeholder: 'DIR',
      actions: ['restore'],
      description: 'directory for the write-ahead log (default: inside the data directory)',
    },
    {
      name: 'name',
      type: 'string',
      placeholder: 'NAME',
      actions: ['restore'],
      description: 'name of the member (default "default")',
    },
    {
      name: 'initial-advertise-peer-urls',
      type: 'string',
      placeholder: 'URLS',
      actions: ['restore'],
      description: 'peer URLs of the member (default http://localhost:2380)',
    },
    {
      name: 'initial-cluster',
      type: 'string',
      placeholder: 'NAME=URL,...',
      actions: ['restore'],
      description:
        "all members of the new cluster (default: only this member); run the restore for each member. Required in the data directory of one of the snapshot's several members",
    },
    {
      name: 'initial-cluster-token',
      type: 'string',
      placeholder: 'TOKEN',
      actions: ['restore'],
      description:
        'token from which the ids are derived (default etcd-cluster); a new token keeps out members of the old cluster',
    },
    {
      name: 'skip-hash-check',
      type: 'boolean',
      actions: ['restore', 'verify', 'drill'],
      description: 'accept a file without a SHA-256, such as a database copied from a data directory',
    },
    {
      name: 'etcd',
      type: 'boolean',
      actions: ['drill'],
      description: 'start the etcd in PATH on the restored data, instead of the bundled server',
    },
    {
      name: 'bump-revision',
      type: 'string',
      placeholder: 'N',
      actions: ['restore'],
      description:
        'raise the revision by N, above every revision that clients have seen; needs --mark-compacted unless N is 0. Required with several members, which all need the same N, and if this host has later data',
    },
    {
      ...otherClusterFlag,
      actions: ['restore'],
      description: "restore a backup of another cluster into the data directory of this host's member",
    },
    ...[dropAuthFlag, dropV2Flag].map((flag) => ({ ...flag, actions: ['restore'] })),
    {
      name: 'mark-compacted',
      type: 'boolean',
      actions: ['restore'],
      description: 'mark the history before the raised revision as compacted, so that watchers relist',
    },
    {
      name: 'initial-memory-map-size',
      type: 'string',
      placeholder: 'BYTES',
      actions: ['restore'],
      description:
        'accepted for compatibility with etcdutl; has no effect, because this restore maps no memory',
    },
    {
      name: 'yes',
      type: 'boolean',
      actions: ['restore'],
      description: 'do not ask for confirmation when this host has newer data than the snapshot',
    },
    {
      ...fileFlag,
      actions: ['save'],
      description:
        "save a stopped member's data from this data directory, including entries that are only in its WAL",
    },
    { ...identityFlag, actions: ['save', 'status', 'verify', 'drill', 'restore'] },
    ...keyringFlags.map((flag) => ({ ...flag, actions: ['save', 'drill'] })),
    formatFlag,
  ],
  exitCodes: [
    { code: 1, action: 'drill', meaning: 'the cluster cannot be restored from this backup' },
    {
      code: 2,
      action: 'save',
      meaning:
        'the snapshot is saved, but no quorum has confirmed it, an older file was kept, or there is another warning',
    },
    { code: 2, action: 'drill', meaning: 'etcd can be restored, but the keys do not decrypt its values' },
    {
      code: 3,
      action: 'drill',
      meaning: "the drill could not start or finish, so the backup's state is unknown",
    },
  ],
  examples: {
    'etcdscope snapshot save backup.db': 'stream a snapshot of the cluster into backup.db',
    'etcdscope snapshot save rescued.db --file /var/lib/etcd':
      "save a dead member's data, so that you can restore it",
    'etcdscope snapshot save before.db --at 02:58':
      "on a member's host: save the data as it was before an accident",
    'etcdscope snapshot save --dir . --keep 7d':
      'for cron: save a backup under a new name, verify it, and remove backups older than a week',
    'etcdscope snapshot list .':
      'show the age and revision of the backups in a directory, and whether they were verified',
    'etcdscope snapshot status backup.db -w json': "show the snapshot's hash, revision, keys and size",
    'etcdscope snapshot verify backup.db': "check the snapshot's SHA-256, and read all its pages",
    'etcdscope snapshot drill backup.db':
      'restore the snapshot, start a member on it, compare the data, and clean up',
    'etcdscope snapshot restore backup.db --data-dir ./restored':
      'create a data directory; then start etcd with --data-dir ./restored',
    'etcdscope snapshot restore backup.db --name m1 --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380 --bump-revision 1000000000 --mark-compacted':
      'restore the first of two members; do the same for m2 on its machine',
    'etcdscope snapshot restore backup.db --bump-revision 1000000000 --mark-compacted':
      'restore a Kubernetes cluster so that clients that still watch old revisions list again',
  },
  run: runSnapshot,
};

type RunAction = (invocation: Invocation, path: string, again: readonly string[]) => Promise<number>;

const actions: ReadonlyMap<string, () => Promise<RunAction>> = new Map([
  ['save', async () => (await import('./save.js')).runSave],
  ['list', async () => (await import('./list.js')).runList],
  ['status', async () => (await import('./status.js')).runStatus],
  ['verify', async () => (await import('./verify.js')).runVerify],
  ['drill', async () => (await import('./drill.js')).runDrill],
  ['restore', async () => (await import('./restore.js')).runRestore],
]);

async function runSnapshot(invocation: Invocation): Promise<number> {
  const [action = '', path = ''] = invocation.operands;
  const load = findAction(snapshotCommand, actions, invocation);
  if (action === 'save' && (invocation.flags.has('dir') || invocation.flags.has('keep'))) {
    return saveBackup(invocation);
  }
  if (path === '') {
    const operand = action === 'list' ? 'DIR' : action === 'save' ? 'FILE, or save --dir DIR' : 'FILE';
    throw new UsageError(`an operand is missing; usage: etcdscope snapshot ${action} ${operand}`);
  }
  const run = await load();
  return run(invocation, path, repeatArguments('snapshot', snapshotCommand.flags, invocation));
}

async function saveBackup(invocation: Invocation): Promise<number> {
  const { flags, operands } = invocation;
  const directory = flags.get('dir');
  if (typeof directory !== 'string' || directory === '') {
    throw new UsageError('--keep needs --dir DIR, the directory of the backups');
  }
  if (operands.length > 1) {
    throw new UsageError('use only one of FILE and --dir');
  }
  if (flags.has('at') || flags.has('rev')) {
    throw new UsageError('--dir is for backups of the present: with --at or --rev, name the FILE to save');
  }
  if (flags.has('file')) {
    throw new UsageError('--dir is for backups of a running cluster: with --file, name the FILE to save');
  }
  const { runSaveBackup } = await import('./save-backup.js');
  return runSaveBackup(invocation, directory);
}
