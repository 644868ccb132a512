import { recallDeletion } from '../../actions/keys/delete-plan.js';
import { recallImport } from '../../actions/keys/import-plan.js';
import { selectKey } from '../../actions/keys/selection.js';
import { recallTransfer } from '../../actions/keys/transfer-plan.js';
import { type PlannedChange, prepareUndo } from '../../actions/keys/undo-plan.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { parseSelection } from './del.js';
import { readKeyFile } from './import.js';
import { bypassFlag, withKeysPorts } from './many-keys.js';
import { confirmAndRunPlan, gateFlags } from './run-maintenance.js';
import { parseTransfer } from './transfer.js';

export const undoCommand: Command = {
  name: 'undo',
  summary: 'take back a del, cp, mv or import, as its plan prints it; leaves keys that have changed since',
  operands: 'REVISION COMMAND ARGUMENT...',
  minOperands: 3,
  maxOperands: 4,
  connects: true,
  flags: [
    { name: 'prefix', type: 'boolean', description: 'as in the del, cp or mv' },
    { name: 'from-key', type: 'boolean', description: 'as in the del' },
    { name: 'hex', type: 'boolean', description: 'the keys are hexadecimal' },
    bypassFlag,
    {
      name: 'allow-other-cluster',
      type: 'boolean',
      description: 'undo here although the audit log has the change on another cluster',
    },
    ...gateFlags,
  ],
  examples: [
    {
      line: 'etcdscope undo 340 del /jobs/done/ --prefix --dry-run',
      does: 'show what comes back of the deletion that was planned at revision 340',
    },
    {
      line: 'etcdscope undo 340 cp /app/ /staging/app/ --prefix',
      does: 'delete the keys that this copy created, and set back those that it replaced',
    },
  ],
  run: async (invocation) => {
    const { flags, io } = invocation;
    const [number = '', name = '', ...operands] = invocation.operands;
    if (!/^[1-9]\d{0,14}$/u.test(number)) {
      throw new UsageError('REVISION must be the number in the Undo section of the plan');
    }
    const revision = Number(number);
    const change = await recallChange(name, revision, { ...invocation, operands });
    const request = {
      ...change,
      revision,
      bypasses: flags.has(bypassFlag.name),
      allowsOtherCluster: flags.has('allow-other-cluster'),
    };
    return withClient(invocation, async (client, target) => {
      const planned = await withKeysPorts(client, target, io, (ports) =>
        prepareUndo(ports, request, target.contextName),
      );
      return confirmAndRunPlan(client, planned, target, invocation);
    });
  },
};

async function recallChange(name: string, revision: number, invocation: Invocation): Promise<PlannedChange> {
  const { operands, flags, io } = invocation;
  const [first = ''] = operands;
  if (name === 'del') {
    const selection =
      parseSelection(invocation) ?? selectKey(fromBytes(parseKeyOperand(first, flags.has('hex'))));
    return recallDeletion(selection, revision);
  }
  if ((name === 'cp' || name === 'mv') && operands.length === 2 && !flags.has('from-key')) {
    return recallTransfer(parseTransfer(name === 'cp' ? 'copy' : 'move', invocation), revision);
  }
  if (name === 'import' && operands.length === 1 && !flags.has('from-key') && !flags.has('prefix')) {
    return recallImport(await readKeyFile(first, true, io), first);
  }
  throw new UsageError(
    'after REVISION, write del KEY [RANGE_END], cp KEY NEW_KEY, mv KEY NEW_KEY or import FILE',
  );
}
