/** The commands and flags of etcdutl 3.6. Each command is loaded when it runs. */

import type { CommandTable } from '../etcdctl/command-line/command-table.js';
import { bool, type Flag, int, string, uint } from '../etcdctl/command-line/flags.js';
import { generalError } from '../etcdctl/exit-error.js';
import { writeText } from '../etcdctl/printers/output.js';

const restoreFlags: readonly Flag[] = [
  string('data-dir', 'directory to create (default NAME.etcd)'),
  string('wal-dir', 'directory for the WAL (default: inside the data directory)'),
  string('name', 'name of the member', { default: 'default' }),
  string('initial-advertise-peer-urls', 'peer URLs of the member', { default: 'http://localhost:2380' }),
  string('initial-cluster', 'all members of the new cluster', { default: 'default=http://localhost:2380' }),
  string('initial-cluster-token', 'token from which the ids are derived', { default: 'etcd-cluster' }),
  bool('skip-hash-check', 'accept a database from a data directory, which has no SHA-256'),
  uint('bump-revision', 'raise the revision by this number; needs --mark-compacted'),
  bool('mark-compacted', 'mark the history before the raised revision as compacted'),
  uint('initial-memory-map-size', 'has no effect: this restore maps no memory'),
];

export const migrateRefusal =
  "migrate is not supported: run etcd's own etcdutl migrate, or downgrade the running cluster (see etcdscope downgrade --help)";

export const etcdutlTable: CommandTable = {
  name: 'etcdutl',
  summary: "etcdscope's drop-in for etcdutl 3.6, which works on etcd's files",
  flags: [
    string('write-out', 'output format: fields, json, protobuf, simple or table', {
      short: 'w',
      default: 'simple',
    }),
  ],
  commands: [
    {
      name: 'defrag',
      summary: "shrink the database in a stopped member's data directory",
      flags: [string('data-dir', 'the data directory; required')],
      run: async (call) => (await import('./defrag.js')).runDefrag(call),
    },
    {
      name: 'hashkv',
      operands: 'FILE',
      summary: 'print the hash of the key history in a snapshot or database',
      flags: [int('rev', 'hash up to this revision (default: the newest)')],
      run: async (call) => (await import('./hashkv.js')).runHashKv(call),
    },
    {
      name: 'migrate',
      summary: 'not supported',
      flags: [
        string('data-dir', 'the data directory'),
        string('target-version', 'the version of etcd'),
        bool('force', 'ignore failures'),
      ],
      run: () => Promise.reject<undefined>(generalError(migrateRefusal)),
    },
    {
      name: 'snapshot',
      summary: 'read or restore a snapshot',
      commands: [
        {
          name: 'restore',
          operands: 'FILE',
          summary: "create a member's data directory from a snapshot",
          flags: restoreFlags,
          run: async (call) => (await import('./restore.js')).runRestore(call),
        },
        {
          name: 'status',
          operands: 'FILE',
          summary: "print a snapshot's hash, revision, keys, size and storage version",
          run: async (call) => (await import('./status.js')).runStatus(call),
        },
      ],
    },
    {
      name: 'version',
      summary: 'print the version of etcdutl whose behaviour this has',
      run: ({ io }) => writeText(io.stdout, 'etcdutl version: 3.6.18\nAPI version: 3.6\n'),
    },
  ],
};
