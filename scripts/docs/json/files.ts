import { connectionFlags } from '../../../source/commands/shared/connection-flags.js';
import { isSavedFlag } from '../../../source/etcd/connect/contexts/saved-context.js';
import { arrayOf, type Field, oneOf, type Shape } from './shape.js';

const ifSnapshot = '`kind` is `snapshot`';
const ifMoment = 'with `--at` or `--rev`';
const ifStored = 'with `--dir`, `--at`, `--rev`, `--encrypt-to` or an S3 URL';
const ifBackup = 'with `--dir`';

const survey: readonly Field[] = [
  ['hash', 'number', 'CRC-32C of all buckets, as etcdutl prints it'],
  ['revision', 'number', 'its revision'],
  ['totalKey', 'number', 'live keys'],
  ['totalSize', 'number', 'bytes of the database'],
  ['version', 'string', 'storage version; empty before etcd 3.6'],
  ['entries', 'number', 'entries of all buckets, which etcd up to 3.5 calls total keys'],
];

const digest = (name: string, meaning: string): readonly Field[] => [
  [name, 'object', meaning],
  [`${name}.revision`, 'number', 'revision'],
  [`${name}.keys`, 'number', 'live keys'],
  [`${name}.hash`, 'number', 'HashKV'],
];

const savedFlags = connectionFlags
  .filter(({ name }) => isSavedFlag(name) && name !== 'endpoints')
  .map(({ name, type }): Field => [name, type, `\`--${name}\``, 'it is saved']);

/** The output about snapshots, data directories and saved contexts. */
export const fileShapes: readonly Shape[] = [
  {
    title: 'snapshot save',
    about: '`etcdscope snapshot save`.',
    fields: [
      ['path', 'string', 'the new file, or its S3 URL'],
      ['bytes', 'number', 'its size'],
      ['version', 'string', 'storage version', 'without `--dir`, `--at` and `--rev`, from etcd 3.6 on'],
      ['keys', 'number', 'live keys', 'with `--dir`, `--at` or `--rev`'],
      ['revision', 'number', 'its revision', 'with `--dir`, `--at` or `--rev`'],
      [
        'source',
        oneOf('backup', 'beginning', 'present'),
        "a backup and the WAL, the WAL alone, or etcd's own history",
        ifMoment,
      ],
      ['base', 'string', 'the backup to which the WAL was applied', '`source` is `backup`'],
      ['compared', 'boolean', "whether the replay, continued to its end, gave the member's keys", ifMoment],
      ['cluster', 'id', 'cluster id', ifBackup],
      ['member', 'string', 'the member that sent it', ifBackup],
      ['removed', 'string[]', 'older backups that `--keep` removed', ifBackup],
      ['checked', 'boolean', 'false if the object in S3 could not be read back', ifStored],
      ['problems', 'prose[]', 'the reasons for exit code 2', ifStored],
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
        '`compressed`: it was not unpacked; `encrypted`: with age; `unread`: an object in S3 that was only listed; `chain`: a full snapshot of Gardener with its deltas, and `path` is the last of them; `foreign`: it is no snapshot',
      ],
      ['files[].bytes', 'number', 'its size'],
      ['files[].savedAt', 'time', 'when it was saved'],
      ['files[].ageSeconds', 'number', 'its age'],
      ['files[].futureDated', 'boolean', 'true', '`savedAt` is in the future'],
      ['files[].pastMoment', 'boolean', 'true', 'it was saved with `--at` or `--rev`'],
      ['files[].rescuedAs', 'id', 'the id of its cluster since a rescue', 'its cluster was rescued'],
      [
        'files[].rescuedRevision',
        'number',
        'the last revision that the rescue kept',
        'its cluster was rescued',
      ],
      ['files[].revision', 'number', 'its revision', `${ifSnapshot}, or the name has it`],
      [
        'files[].cluster',
        'id or null',
        'cluster id; known for backups of `snapshot save --dir`',
        `${ifSnapshot}, or the name has it`,
      ],
      ['files[].members', 'string[]', 'member names in it', ifSnapshot],
      ['files[].checked', 'boolean', 'whether it was verified after it was saved', ifSnapshot],
      ['files[].hasSha256', 'boolean', 'whether it ends in a SHA-256', ifSnapshot],
      [
        'files[].compression',
        oneOf('gzip', 'zip', 'zstd', 'xz', 'bzip2', 'zlib', 'LZW'),
        'its format',
        'it is compressed',
      ],
      ['files[].full', 'string', 'its full snapshot', '`kind` is `chain`'],
      ['files[].deltas', 'number', 'its deltas, up to a gap or an empty one', '`kind` is `chain`'],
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
      ['path', 'string', 'the file'],
      ['sound', 'boolean', 'true'],
      ['sha256', 'boolean', 'whether its SHA-256 was checked'],
      ...survey,
    ],
  },
  {
    title: 'snapshot drill',
    about: '`etcdscope snapshot drill`.',
    fields: [
      ['path', 'string', 'the file'],
      ['good', 'boolean', 'whether `file` and `restored` are equal'],
      ['server', 'prose', 'the server that was started on it'],
      ['tookMs', 'number', 'duration of the drill'],
      ...digest('file', 'what the file holds'),
      ...digest('restored', 'what the server returned'),
      [
        'encryption',
        oneOf('plain', 'readable', 'unreadable', 'unknown'),
        'whether the given keys, or those of this host, read the values of Kubernetes; it changes neither `good` nor the exit code',
      ],
      ['encryptionDetails', 'prose[]', 'the kinds, keys and reasons'],
    ],
  },
  {
    title: 'snapshot restore',
    about: '`etcdscope snapshot restore`.',
    fields: [
      ['dataDir', 'string', 'absolute path of the new data directory'],
      ['revision', 'number', 'its revision'],
      ['keys', 'number', 'live keys'],
      ['leases', 'number', 'leases'],
      ['alarms', 'number', 'alarms'],
      ['member', 'id', 'new member id'],
      ['cluster', 'id', 'new cluster id'],
      ['skippedBuckets', 'string[]', 'always empty'],
    ],
  },
  {
    title: 'open',
    about: '`etcdscope open FILE`, without a terminal.',
    fields: [
      ['revision', 'number', 'its revision'],
      ['firstRevision', 'number', 'start of its history'],
      ['writtenAt', 'time', 'when the file was last written'],
      ['members', 'object[]', 'the members in it'],
      ['members[].name', 'string', 'member name'],
      ['members[].peerUrls', 'string[]', 'peer URLs'],
      ['replayedEntries', 'number', 'WAL entries that the database lacked'],
      ['uncertainEntries', 'number', 'WAL entries that are left out, because they may not be committed'],
      ['damage', 'prose', 'what is wrong', 'the data is damaged'],
      ['salvage', { shape: 'Salvage' }, 'what is shown of it', 'the data is damaged'],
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
      ['lastIndex', 'number', 'its index'],
      ['acceptedIndex', 'number', 'last index that is known to be committed'],
      ['newest', 'boolean', 'whether no other directory has a newer log'],
    ],
  },
  {
    title: 'context list',
    about: '`etcdscope context list`.',
    fields: [
      ['current', 'string', 'the context in use', 'there is one'],
      ['contexts', arrayOf('context show'), 'all saved contexts'],
    ],
  },
  {
    title: 'context show',
    about: '`etcdscope context show`, and each context in `context list`.',
    fields: [
      ['name', 'string', 'name of the context'],
      ['current', 'boolean', 'whether it is in use', 'in `context show`'],
      ['endpoints', 'string[]', '`--endpoints`', 'it is saved'],
      ...savedFlags,
      ['password', oneOf('ask'), 'the password is prompted for', 'with `user`, without `password-file`'],
    ],
  },
];
