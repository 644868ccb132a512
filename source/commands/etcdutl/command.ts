import { runTable } from '../etcdctl/command-line/run-table.js';
import type { Command } from '../shared/command.js';
import { etcdutlTable } from './table.js';

export const utlCommand: Command = {
  name: 'utl',
  summary: 'run a line of etcdutl 3.6, with its output and exit codes, and without plans: for scripts',
  operands: "[etcdutl's arguments]",
  minOperands: 0,
  maxOperands: Number.POSITIVE_INFINITY,
  flags: [],
  connects: false,
  raw: true,
  examples: [
    { line: 'etcdscope utl snapshot status backup.db -w table', does: "print etcdutl's table" },
    { line: 'etcdscope utl hashkv backup.db', does: 'hash the history in a snapshot' },
  ],
  run: ({ rest, io }) => runTable(etcdutlTable, rest, io),
};
