import { generalError } from '../exit-error.js';
import { writeText } from '../printers/output.js';
import type { CommandTable } from './command-table.js';
import { findCommand, listFlags } from './parse.js';

/** The hidden command that the shell runs, with the arguments before the cursor. */
export const completeCommand = '__complete';

const scripts: Readonly<Record<string, (name: string) => string>> = {
  bash: (name) => `_${name}() {
  COMPREPLY=($(compgen -W "$(${name} ${completeCommand} "\${COMP_WORDS[@]:1:COMP_CWORD}")" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _${name} ${name}
`,
  zsh: (name) => `#compdef ${name}
_${name}() { compadd -- $(${name} ${completeCommand} "\${(@)words[2,CURRENT]}") || _files }
if [ "$funcstack[1]" = _${name} ]; then _${name}; else compdef _${name} ${name}; fi
`,
  fish: (name) => `function __${name}_complete
    set -l typed (commandline -ct)
    ${name} ${completeCommand} (commandline -opc)[2..-1] "$typed" | string match -r '.+'; or __fish_complete_path "$typed"
end
complete -c ${name} -f -a '(__${name}_complete)'
`,
  powershell: (name) => `Register-ArgumentCompleter -Native -CommandName ${name} -ScriptBlock {
  param($word, $line)
  $typed = @($line.CommandElements | Select-Object -Skip 1 | ForEach-Object { "$_" })
  if (-not $word) { $typed += '_' }
  ${name} ${completeCommand} @typed | Where-Object { $_ -like "$word*" }
}
`,
};

export function addCompletion(program: CommandTable): CommandTable {
  const shells = Object.keys(scripts);
  const completion: CommandTable = {
    name: 'completion',
    operands: shells.join('|'),
    summary: "print the shell's completion script",
    run: async ({ operands: [shell = '', extra], io }) => {
      const script = shells.includes(shell) && extra === undefined ? scripts[shell] : undefined;
      if (script === undefined) {
        throw generalError(`completion takes one argument: ${shells.join(', ')}`);
      }
      await writeText(io.stdout, script(program.name));
    },
  };
  return { ...program, commands: [...(program.commands ?? []), completion] };
}

/** Lists the flags or commands that can replace the last argument. The shell picks the entries that match it. */
export function listCompletions(program: CommandTable, argv: readonly string[]): readonly string[] {
  const { command, parents } = findCommand(program, argv.slice(0, -1));
  return argv.at(-1)?.startsWith('-')
    ? listFlags([command, ...parents]).map(({ name }) => `--${name}`)
    : (command.commands ?? []).map(({ name }) => name);
}
