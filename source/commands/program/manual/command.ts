import type { Command, Invocation } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';
import type { ProgramCommands } from '../program-commands.js';
import { manualPage } from './page.js';

export const createManualCommand = (commands: ProgramCommands): Command => ({
  name: 'manual',
  summary: 'print the manual page',
  operands: '',
  connects: false,
  isListing: () => true,
  flags: [],
  examples: { 'etcdscope manual > etcdscope.1': 'save the page; read it with man ./etcdscope.1' },
  run: (invocation) => printManual(invocation, commands),
});

async function printManual({ io }: Invocation, commands: ProgramCommands): Promise<number> {
  const [inspector, list, { keySections }, namedCommands, { programVersion }] = await Promise.all([
    commands.inspector(),
    commands.list().then((all) => Promise.all(all.map(addRawFlags))),
    import('../../../inspector/app/input/help/sections.js'),
    listNamedCommands(),
    import('../../../base/version.js'),
  ]);
  const page = manualPage({
    version: programVersion,
    date: io.now(),
    inspector,
    commands: list,
    keys: [...keySections(), { title: 'Commands by name', lines: namedCommands }],
  });
  await write(io.stdout, page);
  return 0;
}

/** Lists the palette's commands that have no shortcut, or that take an argument. Kubernetes kinds are left out. */
async function listNamedCommands() {
  const { commands } = await import('../../../inspector/app/input/palette/commands.js');
  const { kindCommands } = await import('../../../inspector/app/input/palette/kind-commands.js');
  return commands
    .filter((each) => !kindCommands.includes(each) && (each.argument !== undefined || !each.keys))
    .map(({ name, aliases = [], argument, description }) => ({
      keys: [name, ...aliases]
        .map((each) => (argument === undefined ? `:${each}` : `:${each} ${argument.label}`))
        .join(', '),
      description,
    }));
}

async function addRawFlags(command: Command): Promise<Command> {
  return command.loadRawFlags === undefined ? command : { ...command, flags: await command.loadRawFlags() };
}
