import { runTable } from '../etcdctl/command-line/run-table.js';
import type { Command } from '../shared/command.js';
import { etcdutlTable } from './table.js';

export const utlCommand: Command = {
  name: 'utl',
  summary: "run an etcdutl 3.6 command, with etcdutl's output and exit codes",
  description: 'Meant for scripts: it acts at once, without a plan or a confirmation.',
  operands: "[etcdutl's arguments]",
  flags: [],
  connects: false,
  raw: true,
  examples: {
    'etcdscope utl snapshot status backup.db -w table': "print etcdutl's table",
    'etcdscope utl hashkv backup.db': 'hash the history in a snapshot',
  },
  run: ({ rest, io }) => runTable(etcdutlTable, rest, io),
};
