import type { ProgramCommands } from './program/program-commands.js';
import type { Command } from './shared/command.js';

/** The name of a command, and how to load its module. A start loads only the command that it runs. */
export interface CommandEntry {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly load: () => Promise<Command>;
}

const createEntry = (
  name: string,
  load: () => Promise<Command>,
  aliases: readonly string[] = [],
): CommandEntry => ({ name, aliases, load });

/** Every command but the inspector itself. `program/command-groups.ts` places each one in the help. */
export const commandEntries: readonly CommandEntry[] = [
  createEntry('local', async () => (await import('./local/local.js')).localCommand),
  createEntry('open', async () => (await import('./local/open.js')).openCommand),
  createEntry('node', async () => (await import('./local/node.js')).nodeCommand),
  createEntry('status', async () => (await import('./cluster/status.js')).statusCommand),
  createEntry('health', async () => (await import('./cluster/health.js')).healthCommand),
  createEntry('members', async () => (await import('./cluster/members.js')).membersCommand),
  createEntry('triage', async () => (await import('./diagnose/triage.js')).triageCommand),
  createEntry('repair', async () =>
    (await import('./change/repair/command.js')).createRepairCommand(allCommands),
  ),
  createEntry('check', async () => (await import('./change/check.js')).checkCommand),
  createEntry('recover', async () => (await import('./diagnose/recover.js')).recoverCommand),
  createEntry('rescue', async () => (await import('./change/rescue.js')).rescueCommand),
  createEntry('rejoin', async () => (await import('./change/rejoin.js')).rejoinCommand),
  createEntry('get', async () => (await import('./read/get.js')).getCommand),
  createEntry('tree', async () => (await import('./read/tree.js')).treeCommand),
  createEntry('du', async () => (await import('./read/du/command.js')).duCommand),
  createEntry('kube', async () => (await import('./kube/kube.js')).kubeCommand),
  createEntry('search', async () => (await import('./read/search.js')).searchCommand),
  createEntry('damaged', async () => (await import('./read/damaged.js')).damagedCommand),
  createEntry('watch', async () => (await import('./watch/watch.js')).watchCommand, ['tail']),
  createEntry('top', async () => (await import('./watch/top.js')).topCommand),
  createEntry('timeline', async () => (await import('./read/timeline/command.js')).timelineCommand),
  createEntry('history', async () => (await import('./read/history.js')).historyCommand),
  createEntry('diff', async () => (await import('./read/diff.js')).diffCommand),
  createEntry('decode', async () => (await import('./read/decode.js')).decodeCommand),
  createEntry('put', async () => (await import('./change/put.js')).putCommand),
  createEntry('del', async () => (await import('./change/del.js')).delCommand),
  createEntry('cp', async () => (await import('./change/transfer.js')).cpCommand),
  createEntry('mv', async () => (await import('./change/transfer.js')).mvCommand, ['rename']),
  createEntry('export', async () => (await import('./change/export.js')).exportCommand),
  createEntry('import', async () => (await import('./change/import.js')).importCommand),
  createEntry('undo', async () => (await import('./change/undo.js')).undoCommand),
  createEntry('txn', async () => (await import('./change/txn.js')).txnCommand),
  createEntry('undelete', async () => (await import('./change/undelete/command.js')).undeleteCommand),
  createEntry('copy', async () => (await import('./change/copy.js')).copyCommand),
  createEntry('reclaim', async () => (await import('./change/reclaim.js')).reclaimCommand),
  createEntry('compact', async () => (await import('./change/compact.js')).compactCommand, ['compaction']),
  createEntry('defrag', async () => (await import('./change/defrag.js')).defragCommand, ['defragment']),
  createEntry('disarm', async () => (await import('./change/disarm.js')).disarmCommand),
  createEntry('member', async () => (await import('./change/member.js')).memberCommand),
  createEntry('move-leader', async () => (await import('./change/member.js')).moveLeaderCommand),
  createEntry('lease', async () => (await import('./access/lease.js')).leaseCommand),
  createEntry('user', async () => (await import('./access/user.js')).userCommand),
  createEntry('role', async () => (await import('./access/role.js')).roleCommand),
  createEntry('auth', async () => (await import('./access/auth.js')).authCommand),
  createEntry('snapshot', async () => (await import('./snapshot/snapshot.js')).snapshotCommand),
  createEntry('endpoint', async () => (await import('./aliases/cluster-commands.js')).endpointCommand),
  createEntry('alarm', async () => (await import('./aliases/cluster-commands.js')).alarmCommand),
  createEntry('downgrade', async () => (await import('./aliases/cluster-commands.js')).downgradeCommand),
  createEntry('hashkv', async () => (await import('./aliases/cluster-commands.js')).hashKvCommand),
  createEntry('lock', async () => (await import('./aliases/queue-commands.js')).lockCommand),
  createEntry('elect', async () => (await import('./aliases/queue-commands.js')).electCommand),
  createEntry('make-mirror', async () => (await import('./aliases/make-mirror.js')).makeMirrorCommand),
  createEntry('ctl', async () => (await import('./etcdctl/command.js')).ctlCommand),
  createEntry('utl', async () => (await import('./etcdutl/command.js')).utlCommand),
  createEntry('context', async () => (await import('./program/context.js')).contextCommand, ['ctx']),
  createEntry('version', async () => (await import('./aliases/cluster-commands.js')).versionCommand),
  createEntry('completion', async () =>
    (await import('./program/completion/command.js')).createCompletionCommand(allCommands),
  ),
  createEntry('manual', async () =>
    (await import('./program/manual/command.js')).createManualCommand(allCommands),
  ),
];

export const loadInspector = async (): Promise<Command> => (await import('./inspect.js')).inspectCommand;

export const loadCommands = (): Promise<readonly Command[]> =>
  Promise.all(commandEntries.map(({ load }) => load()));

/** Passed to the commands that describe or run the others. */
const allCommands: ProgramCommands = {
  list: loadCommands,
  find: async (name) => findCommand(name)?.load(),
  inspector: loadInspector,
};

export function findCommand(name: string): CommandEntry | undefined {
  return commandEntries.find((command) => command.name === name || command.aliases.includes(name));
}
