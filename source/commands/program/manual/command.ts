import type { Command, Invocation } from '../../shared/command.js';
import { connectionFlags } from '../../shared/connection-flags.js';
import { informationFlags } from '../../shared/information-flags.js';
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
  const [inspector, list, { keySections }, { programVersion }] = await Promise.all([
    commands.inspector(),
    commands.list().then((all) => Promise.all(all.map(addRawFlags))),
    import('../../../inspector/app/input/help.js'),
    import('../../../base/version.js'),
  ]);
  const page = manualPage({
    version: programVersion,
    date: io.now(),
    inspector,
    commands: list,
    connectionFlags,
    informationFlags,
    keys: keySections(),
  });
  await write(io.stdout, page);
  return 0;
}

async function addRawFlags(command: Command): Promise<Command> {
  return command.loadRawFlags === undefined ? command : { ...command, flags: await command.loadRawFlags() };
}
