import type { Command } from '../shared/command.js';
import { runTable } from './command-line/run-table.js';
import { etcdctlTable } from './table.js';

export const ctlCommand: Command = {
  name: 'ctl',
  summary: 'run a line of etcdctl 3.6, with its output and exit codes, and without plans: for scripts',
  operands: "[etcdctl's arguments]",
  minOperands: 0,
  maxOperands: Number.POSITIVE_INFINITY,
  flags: [],
  connects: false,
  raw: true,
  examples: [
    { line: 'etcdscope ctl endpoint status -w table', does: "print etcdctl's table" },
    { line: 'etcdscope ctl get / --prefix --keys-only --limit 10', does: 'list the first ten keys' },
  ],
  run: ({ rest, io }) => runTable(etcdctlTable, rest, io, 'ETCDCTL'),
};
