import { connectionFlags } from '../../../source/commands/shared/connection-flags.js';
import { isSavedFlag } from '../../../source/etcd/connect/contexts/saved-context.js';
import { arrayOf, type Field, oneOf, type Shape } from './shape.js';

const ifSnapshot = '`kind` is `snapshot`';
const ifMoment = 'with `--at` or `--rev`';
const ifBackup = 'with `--dir`';

const survey: readonly Field[] = [
  ['hash', 'number', 'CRC-32C of all buckets, as etcdutl prints it'],
  ['revision', 'number', 'revision of the data'],
  ['totalKey', 'number', 'number of live keys'],
  ['totalSize', 'number', 'bytes of the database'],
  ['version', 'string', 'storage version; empty before etcd 3.6'],
  ['entries', 'number', 'number of entries in all buckets, which etcd up to 3.5 calls total keys'],
];

const digest = (name: string, meaning: string): readonly Field[] => [
  [name, 'object', meaning],
  [`${name}.revision`, 'number', 'revision'],
  [`${name}.keys`, 'number', 'number of live keys'],
  [`${name}.hash`, 'number', 'HashKV'],
];

const savedFlags = connectionFlags
  .filter(({ name }) => isSavedFlag(name) && name !== 'endpoints')
  .map(({ name, type }): Field => [name, type, `\`--${name}\``, 'the context has this setting']);

/** The output about snapshots, data directories and saved contexts. */
export const fileShapes: readonly Shape[] = [
  {
    title: 'snapshot save',
    about: '`etcdscope snapshot save`.',
    fields: [
      [
        'path',
        'string',
        'the new file, or its S3 URL; ends with `.new` if an older snapshot had to keep the name',
      ],
      ['bytes', 'number', 'size of the file'],
      ['version', 'string', 'storage version', 'without `--dir`, `--at` and `--rev`, from etcd 3.6 on'],
      ['keys', 'number', 'number of live keys', 'with `--dir`, `--at` or `--rev`'],
      ['revision', 'number', 'revision of the data', 'with `--dir`, `--at` or `--rev`'],
      [
        'source',
        oneOf('backup', 'beginning', 'present'),
        "`backup`: a backup and the WAL; `beginning`: the WAL alone; `present`: etcd's own history",
        ifMoment,
      ],
      ['base', 'string', 'the backup to which the WAL was applied', '`source` is `backup`'],
      [
        'compared',
        'boolean',
        'whether replaying the WAL to its end gave the same keys as the member has',
        ifMoment,
      ],
      ['cluster', 'id', 'cluster id', ifBackup],
      ['member', 'string', 'the member that sent the snapshot', ifBackup],
      ['removed', 'string[]', 'older backups that `--keep` removed', ifBackup],
      ['checked', 'boolean', 'false if the object in S3 could not be read back'],
      ['problems', 'prose[]', 'the reasons for exit code 2'],
    ],
  },
  {
    title: 'snapshot list',
    about: '`etcdscope snapshot list`.',
    fields: [
      ['files', 'object[]', 'the files of the directory'],
      ['files[].path', 'string', 'the file, or the URL of the object'],
      [
        'files[].kind',
        oneOf('snapshot', 'compressed', 'encrypted', 'unread', 'chain', 'broken', 'foreign'),
        '`compressed`: the file was not unpacked; `encrypted`: the file is encrypted with age; `unread`: an object in S3 that was only listed, or a file that this user may not read; `chain`: a full Gardener snapshot with its deltas, where `path` is the last file; `foreign`: the file is not a snapshot',
      ],
      ['files[].bytes', 'number', 'size of the file'],
      ['files[].savedAt', 'time', 'when the file was saved'],
      ['files[].ageSeconds', 'number', 'age of the file'],
      ['files[].futureDated', 'boolean', 'true', '`savedAt` is in the future'],
      ['files[].pastMoment', 'boolean', 'true', 'it was saved with `--at` or `--rev`'],
      ['files[].rescuedAs', 'id', "the cluster's id since the rescue", "the backup's cluster was rescued"],
      [
        'files[].rescuedRevision',
        'number',
        'the last revision that the rescue kept',
        "the backup's cluster was rescued",
      ],
      ['files[].revision', 'number', 'revision of the data', `${ifSnapshot}, or the name has it`],
      [
        'files[].cluster',
        'id or null',
        'cluster id; known for backups of `snapshot save --dir`',
        `${ifSnapshot}, or the name has it`,
      ],
      ['files[].members', 'string[]', 'names of the members in the snapshot', ifSnapshot],
      ['files[].checked', 'boolean', 'whether the snapshot was verified after it was saved', ifSnapshot],
      ['files[].hasSha256', 'boolean', 'whether the file ends in a SHA-256', ifSnapshot],
      [
        'files[].compression',
        oneOf('gzip', 'zip', 'zstd', 'xz', 'bzip2', 'zlib', 'LZW'),
        'compression format',
        'the file is compressed',
      ],
      ['files[].full', 'string', 'the full snapshot of the chain', '`kind` is `chain`'],
      [
        'files[].deltas',
        'number',
        'number of deltas, up to the first gap or empty delta',
        '`kind` is `chain`',
      ],
      [
        'files[].reason',
        'prose',
        'what is wrong',
        '`kind` is `broken`, a `foreign` file is a SQLite database or a tar archive, or a chain has a gap or an empty delta',
      ],
    ],
  },
  {
    title: 'snapshot status',
    about: '`etcdscope snapshot status`.',
    fields: [...survey, ['hasSha256', 'boolean', 'whether the file ends in a SHA-256']],
  },
  {
    title: 'snapshot verify',
    about: '`etcdscope snapshot verify`. A damaged file gives an error and no JSON.',
    fields: [
      ['path', 'string', 'path of the file'],
      ['sound', 'boolean', 'true'],
      ['sha256', 'boolean', "whether the file's SHA-256 was checked"],
      ...survey,
    ],
  },
  {
    title: 'snapshot drill',
    about: '`etcdscope snapshot drill`.',
    fields: [
      ['path', 'string', 'path of the file'],
      ['good', 'boolean', 'whether `file` and `restored` are equal, and `encryption` is not `unreadable`'],
      ['server', 'prose', 'the server that was started on the restored data'],
      ['tookMs', 'number', 'duration of the drill'],
      ...digest('file', 'what the file holds'),
      ...digest('restored', 'what the server returned'),
      [
        'encryption',
        oneOf('plain', 'readable', 'unreadable', 'unknown'),
        'whether the given encryption keys, or the keys on this host, can decrypt the Kubernetes values; `unreadable` gives the exit code 2',
      ],
      ['encryptionDetails', 'prose[]', 'the kinds, keys and reasons'],
    ],
  },
  {
    title: 'snapshot restore',
    about: '`etcdscope snapshot restore`.',
    fields: [
      ['dataDir', 'string', 'absolute path of the new data directory'],
      ['revision', 'number', 'revision of the data'],
      ['keys', 'number', 'number of live keys'],
      ['leases', 'number', 'number of leases'],
      ['alarms', 'number', 'number of alarms'],
      ['member', 'id', 'new member id'],
      ['cluster', 'id', 'new cluster id'],
      ['skippedBuckets', 'string[]', 'always empty'],
    ],
  },
  {
    title: 'open',
    about: '`etcdscope open FILE`, without a terminal.',
    fields: [
      ['revision', 'number', 'revision of the data'],
      ['firstRevision', 'number', 'first revision of the history'],
      ['writtenAt', 'time', 'when the file was last written'],
      ['members', 'object[]', 'the members in the file'],
      ['members[].name', 'string', 'member name'],
      ['members[].peerUrls', 'string[]', 'peer URLs'],
      [
        'replayedEntries',
        'number',
        'number of WAL entries that were applied because the database lacked them',
      ],
      [
        'uncertainEntries',
        'number',
        'number of WAL entries that were left out because they may not be committed',
      ],
      ['damage', 'prose', 'what is wrong', 'the data is damaged'],
      ['salvage', { shape: 'Salvage' }, 'which part of the damaged data is shown', 'the data is damaged'],
    ],
  },
  {
    title: 'open with several directories',
    about: '`etcdscope open DIR DIR` prints an array with one object for each directory, newest first.',
    fields: [
      ['path', 'string', 'the directory'],
      ['name', 'string', 'member name; empty if it is not known'],
      ['memberId', 'id', 'member id'],
      ['clusterId', 'id', 'cluster id'],
      ['lastTerm', 'number', 'term of the last WAL entry'],
      ['lastIndex', 'number', 'index of the last WAL entry'],
      ['acceptedIndex', 'number', 'last index that is known to be committed'],
      ['newest', 'boolean', 'true if no other directory has a newer WAL'],
    ],
  },
  {
    title: 'context list',
    about: '`etcdscope context list`.',
    fields: [
      ['current', 'string', 'the context in use', 'a context is in use'],
      ['contexts', arrayOf('context show'), 'all saved contexts'],
    ],
  },
  {
    title: 'context show',
    about: '`etcdscope context show`, and each context in `context list`.',
    fields: [
      ['name', 'string', 'name of the context'],
      ['current', 'boolean', 'whether the context is in use', 'in `context show`'],
      ['endpoints', 'string[]', '`--endpoints`', 'the context has this setting'],
      ...savedFlags,
      ['password', oneOf('ask'), 'the password is prompted for', 'with `user`, without `password-file`'],
    ],
  },
];
