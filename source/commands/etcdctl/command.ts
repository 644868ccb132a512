import type { Command } from '../shared/command.js';
import { runTable } from './command-line/run-table.js';
import { etcdctlTable } from './table.js';

export const ctlCommand: Command = {
  name: 'ctl',
  summary: "run an etcdctl 3.6 command, with etcdctl's output and exit codes",
  description: 'Meant for scripts: it acts at once, without a plan or a confirmation.',
  operands: "[etcdctl's arguments]",
  flags: [],
  connects: false,
  raw: true,
  examples: {
    'etcdscope ctl endpoint status -w table': "print etcdctl's table",
    'etcdscope ctl get / --prefix --keys-only --limit 10': 'list the first ten keys',
  },
  run: ({ rest, io }) => runTable(etcdctlTable, rest, io, 'ETCDCTL'),
};
