import type { Command, FlagSpec } from '../../shared/command.js';

export interface Suggestion {
  readonly word: string;
  readonly meaning: string;
}

/** Suggestions for the word at the cursor. The shell itself lists files and directories. */
export type Completion = readonly Suggestion[] | 'files' | 'directories';

/**
 * The commands, flags and names to complete. Contexts and members are looked up only when one is completed.
 */
export interface Vocabulary {
  /** Suggests every command, for a command line that has no command yet. */
  readonly listCommands: () => Promise<readonly Suggestion[]>;
  /** undefined when there is no command of that name. */
  readonly findCommand: (name: string) => Promise<TypedCommand | undefined>;
  /** The flags that can stand before a command. */
  readonly commonFlags: readonly FlagSpec[];
  readonly listContexts: () => Promise<readonly Suggestion[]>;
  readonly listMembers: (flags: ReadonlyMap<string, string | boolean>) => Promise<readonly Suggestion[]>;
}

export type TypedCommand = Pick<Command, 'operands' | 'flags'>;

/** The words before the cursor. The line may be unfinished or wrong, so nothing in it is an error. */
interface Typed {
  readonly operands: readonly string[];
  readonly flags: ReadonlyMap<string, string | boolean>;
  /** The last word, when it is a flag that still needs its value. */
  readonly open: FlagSpec | undefined;
}

/** @param words what follows the program's name; the last is the one at the cursor */
export async function complete(words: readonly string[], vocabulary: Vocabulary): Promise<Completion> {
  const before = words.slice(0, -1);
  const current = words.at(-1) ?? '';
  const [name] = readWords(before, vocabulary.commonFlags).operands;
  if (name === undefined) {
    const start = { operands: 'COMMAND', flags: vocabulary.commonFlags };
    return completeWord(current, start, readWords(before, start.flags), vocabulary);
  }
  if (name === 'ctl' || name === 'utl') {
    return completeDropIn(name, words.slice(before.indexOf(name) + 1));
  }
  const command = await vocabulary.findCommand(name);
  if (command === undefined) {
    return [];
  }
  const at = before.indexOf(name);
  const rest = [...before.slice(0, at), ...before.slice(at + 1)];
  return completeWord(current, command, readWords(rest, command.flags), vocabulary);
}

async function completeDropIn(name: 'ctl' | 'utl', words: readonly string[]): Promise<Completion> {
  const { listCompletions } = await import('../../etcdctl/command-line/completion.js');
  const table =
    name === 'ctl'
      ? (await import('../../etcdctl/table.js')).etcdctlTable
      : (await import('../../etcdutl/table.js')).etcdutlTable;
  const found = listCompletions(table, words);
  return found.length === 0 ? 'files' : found.map((word) => ({ word, meaning: '' }));
}

function readWords(words: readonly string[], specs: readonly FlagSpec[]): Typed {
  const operands: string[] = [];
  const flags = new Map<string, string | boolean>();
  let open: FlagSpec | undefined;
  for (const word of words) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/su.exec(word) ?? [];
    if (open !== undefined) {
      flags.set(open.name, word);
      open = undefined;
    } else if (name === undefined) {
      operands.push(word);
    } else {
      const flag = specs.find((spec) => spec.name === name || spec.short === name);
      flags.set(flag?.name ?? name, value ?? true);
      open = flag?.type === 'string' && value === undefined ? flag : undefined;
    }
  }
  return { operands, flags, open };
}

async function completeWord(
  current: string,
  command: TypedCommand,
  typed: Typed,
  vocabulary: Vocabulary,
): Promise<Completion> {
  if (typed.open !== undefined) {
    return completeValue(typed.open, current, typed, vocabulary);
  }
  const [, written = '', name, value = ''] = /^(--?([^=]+)=)(.*)$/su.exec(current) ?? [];
  if (name !== undefined) {
    const flag = command.flags.find((spec) => spec.name === name || spec.short === name);
    const values = flag === undefined ? [] : await completeValue(flag, value, typed, vocabulary);
    return typeof values === 'string' ? values : withPrefix(written, values);
  }
  const operands = current.startsWith('-') ? [] : nextOperands(command.operands, typed.operands);
  if (operands.length === 0) {
    return suggestFlags(command.flags, typed);
  }
  const found = await Promise.all(operands.map((operand) => completeKind(operand, typed, vocabulary)));
  return (
    found.find((each) => typeof each === 'string') ?? found.filter((each) => typeof each !== 'string').flat()
  );
}

function suggestFlags(specs: readonly FlagSpec[], { flags, operands }: Typed): readonly Suggestion[] {
  const [action] = operands;
  return specs
    .filter(
      ({ name, actions }) =>
        !flags.has(name) && (action === undefined || actions?.includes(action) !== false),
    )
    .map(({ name, description }) => ({ word: `--${name}`, meaning: description }));
}

async function completeValue(
  flag: FlagSpec,
  current: string,
  typed: Typed,
  vocabulary: Vocabulary,
): Promise<Completion> {
  if (flag.choices !== undefined) {
    return flag.choices.map((word) => ({ word, meaning: '' }));
  }
  const [kind = '', ...more] = (flag.placeholder ?? '').split(/[[,\]]+/u);
  const values = await completeKind(kind, typed, vocabulary);
  if (more.length === 0 || typeof values === 'string') {
    return values;
  }
  const listed = current.split(',').slice(0, -1);
  const others = values.filter(({ word }) => !listed.includes(word));
  return withPrefix(listed.map((word) => `${word},`).join(''), others);
}

/** @param kind a word from the help: in lower case it stands for itself, in upper case for a kind of value */
async function completeKind(kind: string, typed: Typed, vocabulary: Vocabulary): Promise<Completion> {
  switch (kind) {
    case 'COMMAND':
      return vocabulary.listCommands();
    case 'CONTEXT':
      return vocabulary.listContexts();
    case 'MEMBER': {
      const members = await vocabulary.listMembers(typed.flags);
      return members.filter(({ word }) => !typed.operands.includes(word));
    }
    case 'DIR':
      return 'directories';
    default:
      if (/^FILE\b/u.test(kind)) {
        return 'files';
      }
      return (await listFixedWords(kind)).map((word) => ({ word, meaning: '' }));
  }
}

/** Imports each list only when it is completed, because its module brings much other code. */
async function listFixedWords(kind: string): Promise<readonly string[]> {
  switch (kind) {
    case 'KIND':
    case 'KIND/NAME':
      return (await import('../../../kubernetes/codec/resources.js')).resources.map(({ name }) => name);
    case 'VERSION':
      return (await import('../../../triage/evidence/upgrade/evidence.js')).targetVersions;
    case 'TYPE':
      return ['put', 'create', 'update', 'delete'];
    default:
      return isFixed(kind) ? [kind] : [];
  }
}

const withPrefix = (prefix: string, values: readonly Suggestion[]): readonly Suggestion[] =>
  values.map(({ word, meaning }) => ({ word: `${prefix}${word}`, meaning }));

const isFixed = (word: string): boolean => /^[a-z]/u.test(word);

/**
 * Returns the operands that can follow the `given` operands. `operands` is the text of the help: `KEY
 * [RANGE_END]`, `[MEMBER...]` or `save FILE | status FILE`. Words in lower case stand for themselves, others
 * for a kind of value.
 */
export function nextOperands(operands: string, given: readonly string[]): readonly string[] {
  const forms = operands.replace(/^\[(.* \| .*)\]$/su, '$1').split(' | ');
  const next = forms.flatMap((form) => {
    const words = form.split(' ').map((word) => word.replace(/[[\].]/gu, ''));
    const fits = given.every((word, index) => !isFixed(words[index] ?? '') || words[index] === word);
    const last = form.endsWith('...') || form.endsWith('...]') ? words.at(-1) : undefined;
    return fits ? [words[given.length] ?? last ?? ''] : [];
  });
  return [...new Set(next)].filter((word) => word !== '');
}
