import type { Command } from '../../shared/command.js';
import type { ProgramCommands } from '../program-commands.js';

/** The JSON of `outlineCommands`, inserted by the build. Without a build, the commands are loaded. */
declare const __ETCDSCOPE_COMMAND_OUTLINES__: string | undefined;

/** The data of a command that completion needs. `flags` includes the flags of a raw command. */
type CommandOutline = Pick<
  Command,
  'name' | 'aliases' | 'summary' | 'operands' | 'flags' | 'connects' | 'raw'
>;

export const outlineCommands = (commands: readonly Command[]): Promise<readonly CommandOutline[]> =>
  Promise.all(
    commands.map(
      async ({
        name,
        aliases = [],
        summary,
        operands,
        flags,
        loadRawFlags,
        connects = true,
        raw = false,
      }) => ({
        ...{ name, aliases, summary, operands, connects, raw },
        flags: (await loadRawFlags?.()) ?? flags,
      }),
    ),
  );

/** Loading all commands takes several times as long as the start of Node, and each Tab is a new process. */
export const readOutlines = async (commands: ProgramCommands): Promise<readonly CommandOutline[]> =>
  typeof __ETCDSCOPE_COMMAND_OUTLINES__ === 'string'
    ? JSON.parse(__ETCDSCOPE_COMMAND_OUTLINES__)
    : outlineCommands(await commands.list());
