/** The commands and flags of etcdutl 3.6. Each command is loaded when it runs. */

import type { CommandTable } from '../etcdctl/command-line/command-table.js';
import type { Flag } from '../etcdctl/command-line/flags.js';
import { ExitError, exitCodes } from '../etcdctl/exit-error.js';
import { writeText } from '../etcdctl/printers/output.js';

const restoreFlags: readonly Flag[] = [
  { name: 'data-dir', type: 'string', description: 'directory to create (default NAME.etcd)' },
  {
    name: 'wal-dir',
    type: 'string',
    description: 'directory for the WAL (default: inside the data directory)',
  },
  { name: 'name', type: 'string', default: 'default', description: 'name of the member' },
  {
    name: 'initial-advertise-peer-urls',
    type: 'string',
    default: 'http://localhost:2380',
    description: 'peer URLs of the member',
  },
  {
    name: 'initial-cluster',
    type: 'string',
    default: 'default=http://localhost:2380',
    description: 'all members of the new cluster',
  },
  {
    name: 'initial-cluster-token',
    type: 'string',
    default: 'etcd-cluster',
    description: 'token from which the ids are derived',
  },
  {
    name: 'skip-hash-check',
    type: 'bool',
    description: 'accept a database from a data directory, which has no SHA-256',
  },
  {
    name: 'bump-revision',
    type: 'uint',
    description: 'raise the revision by this number; needs --mark-compacted',
  },
  {
    name: 'mark-compacted',
    type: 'bool',
    description: 'mark the history before the raised revision as compacted',
  },
  {
    name: 'initial-memory-map-size',
    type: 'uint',
    description: 'has no effect: this restore maps no memory',
  },
];

export const migrateRefusal =
  "migrate is not supported: run etcd's own etcdutl migrate, or downgrade the running cluster (see etcdscope downgrade --help)";

export const etcdutlTable: CommandTable = {
  name: 'etcdutl',
  summary: "etcdscope's drop-in for etcdutl 3.6, which works on etcd's files",
  flags: [
    {
      name: 'write-out',
      short: 'w',
      type: 'string',
      default: 'simple',
      description: 'output format: fields, json, protobuf, simple or table',
    },
  ],
  commands: [
    {
      name: 'defrag',
      summary: "shrink the database in a stopped member's data directory",
      flags: [{ name: 'data-dir', type: 'string', description: 'the data directory; required' }],
      run: async (call) => (await import('./defrag.js')).runDefrag(call),
    },
    {
      name: 'hashkv',
      operands: 'FILE',
      summary: 'print the hash of the key history in a snapshot or database',
      flags: [{ name: 'rev', type: 'int', description: 'hash up to this revision (default: the newest)' }],
      run: async (call) => (await import('./hashkv.js')).runHashKv(call),
    },
    {
      name: 'migrate',
      summary: 'not supported',
      flags: [
        { name: 'data-dir', type: 'string', description: 'the data directory' },
        { name: 'target-version', type: 'string', description: 'the version of etcd' },
        { name: 'force', type: 'bool', description: 'ignore failures' },
      ],
      run: () => Promise.reject<undefined>(new ExitError(exitCodes.error, migrateRefusal)),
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
      run: ({ io }) => writeText(io.stdout, 'etcdutl version: 3.6.16\nAPI version: 3.6\n'),
    },
  ],
};
