import type { Command } from '../shared/command.js';
import { changeKey, parseWriteFlags } from './change-key.js';
import { changeFlags } from './run-maintenance.js';

export const delCommand: Command = {
  name: 'del',
  summary: 'delete a key; shows a plan, asks first, and refuses if the key changes meanwhile',
  operands: 'KEY',
  minOperands: 1,
  maxOperands: 1,
  connects: true,
  flags: changeFlags,
  examples: [
    { line: 'etcdscope del /config/limits --dry-run', does: 'show what would be deleted' },
    { line: 'etcdscope del /config/limits', does: 'delete it after a confirmation' },
    {
      line: 'etcdscope del /config/limits --if-revision 41 --yes',
      does: 'delete it only if its last change was at revision 41',
    },
  ],
  run: (invocation) => {
    const requested = parseWriteFlags(invocation.operands[0], invocation.flags);
    return changeKey({ ...requested, change: 'delete', value: undefined, lease: 'keep' }, invocation);
  },
};
