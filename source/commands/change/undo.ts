import { shellWord } from '../../../node-core/shared/shell-word.js';
import { selectKey } from '../../actions/edit/selection.js';
import { recallDeletion } from '../../actions/keys/delete-plan.js';
import { type LoggedIdentity, listLoggedChanges } from '../../actions/keys/earlier-runs.js';
import { recallImport } from '../../actions/keys/import-plan.js';
import { markedDeletionName, parseMarkedOperands } from '../../actions/keys/marked-operands.js';
import { recallPut } from '../../actions/keys/recall-put.js';
import { recallTransfer } from '../../actions/keys/transfer-plan.js';
import { type PlannedChange, prepareUndo } from '../../actions/keys/undo-plan.js';
import { auditPath, readAuditLog } from '../../actions/plans/audit-file.js';
import { parseProof, type UndoProof } from '../../actions/plans/undo-proof.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { userHome } from '../../base/files/user-home.js';
import { addSudo } from '../../base/sudo/add-sudo.js';
import type { Json } from '../../base/text/json-output.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { pinCluster } from '../../messages/command-flags.js';
import { message } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import { type Command, type FlagValues, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { identityFlag } from '../shared/file-flag.js';
import { ifClusterFlag } from '../shared/if-cluster-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { parseCount, parseCountFlag } from '../shared/numbers.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import { CommandPast, pastBackupsFlag } from '../shared/past.js';
import { parseSelection } from './del.js';
import { readKeyFile } from './import.js';
import { bypassFlag, withKeysPorts } from './many-keys.js';
import { gateFlags, planAndRun, showSecretsFlag } from './run-maintenance.js';
import { parseTransfer } from './transfer.js';

export const undoCommand: Command = {
  name: 'undo',
  summary: 'list your last changes, or undo a put, del, cp, mv or import',
  description:
    'Each change prints its undo command. It takes back only what is proven to be that change, and lists the keys that it leaves as they are.',
  operands: '[REVISION COMMAND ARGUMENT...]',
  maxOperands: Number.POSITIVE_INFINITY,
  flags: [
    { name: 'prefix', type: 'boolean', description: 'the del, cp or mv was run with --prefix' },
    { name: 'from-key', type: 'boolean', description: 'the del was run with --from-key' },
    { name: 'hex', type: 'boolean', description: 'the keys are hexadecimal' },
    {
      name: 'proof',
      type: 'string',
      placeholder: 'TEXT',
      description: 'the revisions of the change, as it has printed them; the undo then needs no audit log',
    },
    {
      name: 'allow-unproven',
      type: 'boolean',
      description:
        'also take back keys that look as the change left them, although another client may have changed them',
    },
    {
      name: 'if-revision',
      type: 'string',
      placeholder: 'WRITTEN',
      description: 'the put wrote its key at this revision; version 0.5.0 printed this in place of --proof',
    },
    ifClusterFlag,
    bypassFlag,
    pastBackupsFlag,
    identityFlag,
    {
      name: 'allow-other-cluster',
      type: 'boolean',
      description: 'undo on this cluster even if --if-cluster or the audit log names another cluster',
    },
    showSecretsFlag,
    ...gateFlags,
  ],
  examples: {
    'etcdscope undo': 'list the last changes, each with the command that undoes it',
    'etcdscope undo 340 del /jobs/done/ --prefix --proof=2.512.341 --dry-run':
      'show which keys would be restored from the deletion that printed this command',
    'etcdscope undo 340 del-marked key=/config/motd prefix=/jobs/done/ --proof=2.512.341':
      'restore the keys and directories that were marked and deleted in the inspector',
    'etcdscope undo 340 cp /app/ /staging/app/ --prefix --allow-unproven':
      'take back a copy whose printed command is lost, if no other client has written its keys',
  },
  run: async (invocation) => {
    const { flags, io } = invocation;
    const [number, name = '', ...operands] = invocation.operands;
    if (number === undefined) {
      return withClient(invocation, (client, target) => listChanges(client, target, invocation));
    }
    const revision = parseCount(number, 'REVISION, the number in the printed undo command,', 1);
    const change = await recallChange(name, revision, { ...invocation, operands });
    const request = {
      ...change,
      revision,
      bypasses: flags.has(bypassFlag.name),
      cluster: flags.get(ifClusterFlag.name)?.toString(),
      allowsOtherCluster: flags.has('allow-other-cluster'),
      proof: parseProofFlags(name, revision, flags),
      allowsUnproven: flags.has('allow-unproven'),
      command: onExamined('undo', ...invocation.operands, ...repeatFlags(flags)),
    };
    return planAndRun(invocation, async (client, target) => {
      const past = new CommandPast(client, target, io);
      const planned = await withKeysPorts(past.client, target, io, (ports) =>
        prepareUndo({ ...ports, past: past.client.past, gaps: past.gaps }, request, target.contextName),
      );
      await past.announce();
      return planned;
    });
  },
};

function parseProofFlags(name: string, revision: number, flags: FlagValues): UndoProof | undefined {
  if (flags.has('if-revision')) {
    if (name !== 'put') {
      throw new UsageError('--if-revision is only for the undo of a put; leave it out');
    }
    const written = parseCountFlag(flags, 'if-revision', 0, revision + 1);
    return { writes: [[written, written]], isComplete: true };
  }
  if (!flags.has('proof')) {
    return undefined;
  }
  const proof = parseProof(String(flags.get('proof')));
  if (proof === undefined || proof.writes.some(([first]) => first <= revision)) {
    throw new UsageError(
      '--proof does not belong to this REVISION; copy the whole command as it was printed',
    );
  }
  return proof;
}

const repeatedFlags = [
  'prefix',
  'from-key',
  'hex',
  'bypass-kubernetes',
  'allow-other-cluster',
  'if-cluster',
  'if-revision',
  'proof',
] as const;

const repeatFlags = (flags: FlagValues): readonly string[] =>
  repeatedFlags
    .filter((name) => flags.has(name))
    .map((name) => (typeof flags.get(name) === 'string' ? `--${name}=${flags.get(name)}` : `--${name}`));

const listedChangesMax = 10;

/** Lists only the changes of the connected cluster, because an undo command must not run on another cluster. */
async function listChanges(
  client: EtcdClient,
  { commandFlags }: ConnectionTarget,
  invocation: Invocation,
): Promise<number> {
  const { signal, env } = invocation.io;
  const { header } = await client.maintenance.status({ signal });
  const path = auditPath(env, userHome());
  const changes = listLoggedChanges(await readAuditLog(path), header?.clusterId ?? 0n).slice(
    -listedChangesMax,
  );
  const connection = pinCluster(commandFlags)
    .etcdscope.map((flag) => ` ${shellWord(flag)}`)
    .join('');
  const printer = createPrinter(invocation);
  await printer.printRecords(
    changes.map((entry) => {
      const { time, action, message, plan, undo } = entry;
      const title = `${time}  ${message ?? (plan === undefined ? action : `${plan} (did not finish)`)}`;
      const commands =
        typeof undo === 'string'
          ? undo.split('\n').map((line) => `    ${addSudo(line + connection, commandFlags.sudo)}`)
          : [];
      return {
        json: () => entry as Json,
        text: () => linesText([title, ...commands].map((line) => safeText(line))),
      };
    }),
  );
  const found =
    changes.length === 0
      ? 'No changes to this cluster were found'
      : 'These are the last changes to this cluster';
  await printer.hint(
    message`${found} in ${safeText(path)}.\nFor changes without an undo command, see ${onExamined('history', 'KEY')} and ${onExamined('undelete')}\n`,
  );
  return 0;
}

async function recallChange(
  name: string,
  revision: number,
  invocation: Invocation,
): Promise<PlannedChange<LoggedIdentity>> {
  const { operands, flags, io } = invocation;
  const [first = ''] = operands;
  const parseKey = (text: string) => fromBytes(parseKeyOperand(text, flags.has('hex')));
  if (name === 'del' && operands.length > 0 && operands.length <= 2) {
    return recallDeletion(parseSelection(invocation) ?? selectKey(parseKey(first)), revision);
  }
  if (name === markedDeletionName && !flags.has('from-key') && !flags.has('prefix')) {
    const marked = parseMarkedOperands(operands, parseKey);
    if (marked === undefined) {
      throw new UsageError(`after ${markedDeletionName}, write key=KEY or prefix=PREFIX for each marked row`);
    }
    return recallDeletion(marked, revision);
  }
  if (name === 'put' && operands.length === 1 && !flags.has('from-key') && !flags.has('prefix')) {
    return recallPut(parseKey(first));
  }
  if ((name === 'cp' || name === 'mv') && operands.length === 2 && !flags.has('from-key')) {
    return recallTransfer(parseTransfer(name === 'cp' ? 'copy' : 'move', invocation), revision);
  }
  if (name === 'import' && operands.length === 1 && !flags.has('from-key') && !flags.has('prefix')) {
    return recallImport(await readKeyFile(first, true, io), first);
  }
  throw new UsageError(
    'after REVISION, write put KEY, del KEY [RANGE_END], cp KEY NEW_KEY, mv KEY NEW_KEY or import FILE',
  );
}
