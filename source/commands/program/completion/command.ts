import { type Command, type Invocation, UsageError } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';
import type { ProgramCommands } from '../program-commands.js';
import { type Completion, complete } from './complete.js';
import { completionScripts, type Shell } from './scripts.js';
import { splitWords } from './split-arguments.js';
import { openVocabulary } from './vocabulary.js';

/** `etcdscope completion SHELL` prints the shell's script, which runs the same command again at each Tab. */
export const createCompletionCommand = (commands: ProgramCommands): Command => ({
  name: 'completion',
  summary: 'print the shell completion script',
  description: 'The script completes commands, flags and names.',
  operands: 'bash | zsh | fish',
  connects: false,
  isListing: () => true,
  flags: [],
  examples: {
    'source <(etcdscope completion bash)': 'enable completion in bash; add this line to ~/.bashrc',
    'source <(etcdscope completion zsh)':
      'enable completion in zsh; add this line to ~/.zshrc, after compinit',
    'etcdscope completion fish > ~/.config/fish/completions/etcdscope.fish': 'install completion for fish',
  },
  run: (invocation) => runCompletion(invocation, commands),
});

async function runCompletion({ operands, io }: Invocation, commands: ProgramCommands): Promise<number> {
  const [shell = ''] = operands;
  if (!isShell(shell)) {
    throw new UsageError(`there is no completion for ${JSON.stringify(shell)}; use bash, zsh or fish`);
  }
  const line = io.env['ETCDSCOPE_TYPED_LINE'];
  if (line === undefined) {
    await write(io.stdout, completionScripts[shell]);
    return 0;
  }
  const words = splitWords(line).slice(1);
  const completion = await complete(words, openVocabulary(commands, io));
  const text =
    shell === 'bash'
      ? formatBashCompletion(completion, words.at(-1) ?? '', io.env['ETCDSCOPE_TYPED_WORD'] ?? '')
      : formatCompletion(completion);
  await write(io.stdout, text);
  return 0;
}

const isShell = (word: string): word is Shell => Object.hasOwn(completionScripts, word);

function formatCompletion(completion: Completion): string {
  if (typeof completion === 'string') {
    return `:${completion}\n`;
  }
  return completion.map(({ word, meaning }) => `${word}${meaning === '' ? '' : `\t${meaning}`}\n`).join('');
}

/**
 * Leaves out the part of each suggestion that is typed already: bash also splits words at `=` and `:`, and
 * replaces only the last piece.
 * @param word the word at the cursor
 * @param piece the part of that word that bash replaces
 */
function formatBashCompletion(completion: Completion, word: string, piece: string): string {
  if (typeof completion === 'string') {
    return formatCompletion(completion);
  }
  const kept = word.endsWith(piece) ? word.length - piece.length : 0;
  return completion
    .filter((suggestion) => suggestion.word.startsWith(word))
    .map((suggestion) => `${suggestion.word.slice(kept)}\n`)
    .join('');
}
