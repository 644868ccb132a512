/** Lists the commands of a job by reading its scripts. Nothing is run, so each branch and function counts once. */

import { basename, resolve } from 'node:path';
import { type HostFiles, readText } from '../host-files.js';
import { splitCommands } from '../shell-words.js';
import { backupWords, type ScheduledJob } from './scheduled-jobs.js';

/** Stands for text that only a run would show, such as the output of `date`. No path has this character. */
export const unknownText = '\0';

export interface ScriptCommand {
  /** Begins with the program, without assignments and wrappers such as `sudo`. */
  readonly words: readonly string[];
  /** Makes a path absolute. The result begins with `unknownText` if the working directory is not known. */
  locate(path: string): string;
}

const scriptsMax = 16;
const scriptLengthMax = 64 * 1024;
const valueLengthMax = 1024;
const nestingMax = 4;

class ScriptVariables extends Map<string, string> {
  /** `${NAME:-default}`, by the name that stands for it in the simplified script. */
  readonly #defaults = new Map<string, readonly [name: string, fallback: string]>();

  override get(name: string): string {
    const [actual, fallback = unknownText] = this.#defaults.get(name) ?? [name];
    const value =
      super.get(actual) ?? fallback.replace(/\$\{?(\w+)\}?/gu, (_, inner) => super.get(inner) ?? unknownText);
    return value.length > valueLengthMax ? unknownText : value;
  }

  /** Rewrites what `splitCommands` does not know: arguments, defaults, substitutions, redirections and `&& NAME=…`. */
  simplify(script: string): string {
    let text = script
      .replace(/\r|\uFEFF|^[ \t]*#.*/gmu, '')
      .replace(/\$(\{?)(\d)/gu, '$$$1_$2')
      .replace(/\$\{(\w+):?[-=]((?:[^{}\n]|\{\w+\})*)\}/gu, (_, name: string, fallback: string) => {
        const alias = `_default${this.#defaults.size}`;
        this.#defaults.set(alias, [name, fallback.replace(/["']/gu, '').replace(/\$\(.*|`.*/u, unknownText)]);
        return `\${${alias}}`;
      });
    for (let depth = 0; depth < nestingMax; depth += 1) {
      text = text.replace(/\$\(([^()]*)\)|`([^`]*)`/gu, (_, inner = '', quoted = '') =>
        /snapshot\s+save/u.test(inner + quoted) ? `${unknownText};${inner}${quoted};` : unknownText,
      );
    }
    return text
      .replace(/(?:&&|\|\|)(?=[\s\\]*(?:export )?\w+=)[\s\\]*/gu, '; then ')
      .replace(/[ \t][\d&]?>>?&? ?(?:"[^"\n]*"|[^\s;|&)'"]+)/gu, '')
      .replace(/(?<=\s)\$\{?\w+\}?(?="\/)/gu, '"$&"');
  }
}

const assignment = /^([A-Za-z_]\w*)=(.*)$/su;
const keyword = /^(?:if|then|else|elif|do|while|until|[!{]|export|local|readonly|declare|-[rx]+)$/u;
const shell = /^(?:ba|da|z|k)?sh$/u;
/** Programs that run their arguments, each with the number of its own operands. */
const wrappers: ReadonlyMap<string, number> = new Map([
  ...['sudo', 'env', 'exec', 'time', 'nice', 'ionice', 'nohup', 'chronic', 'systemd-cat'].map(
    (name) => [name, 0] as const,
  ),
  ['flock', 1],
  ['timeout', 1],
]);

type Assign = (name: string, value: string) => void;

/** Returns the number of conditions and functions that a command opens. It is -1 if the command closes one. */
function countOpened(words: readonly string[]): number {
  const first = words.find((word) => !/^(?:then|else|do)$/u.test(word)) ?? '';
  return (
    Number(/^(?:if|case)$/u.test(first) || words.includes('{')) - Number(/^(?:fi|esac|\})$/u.test(first))
  );
}

/** Applies the assignments before the program, and returns the words from the program on. */
function skipPrefix(words: readonly string[], assign: Assign): readonly string[] {
  let operands: number | undefined;
  for (const [at, word] of words.entries()) {
    const [, name, value = ''] = assignment.exec(word) ?? [];
    const isOption = word.startsWith('-') || /^-(?:[ugt] |[ncwk] \d)/u.test(`${words[at - 1]} ${word}`);
    if (name !== undefined) {
      assign(name, value);
    } else if (wrappers.has(basename(word))) {
      operands = wrappers.get(basename(word));
    } else if (!keyword.test(word) && !(isOption && operands !== undefined)) {
      if (!operands) {
        return words[at - 1] === '-c' ? ['sh', '-c', word] : words.slice(at);
      }
      operands -= 1;
    }
  }
  return [];
}

function createLocator(variables: ScriptVariables): ScriptCommand['locate'] {
  const [directory, home] = [variables.get('PWD'), variables.get('HOME')];
  return (path) => {
    const known = path.replace(/^~(?=\/|$)/u, () => home).replace(/[$*?]|%[a-z]/giu, unknownText);
    const whole = known.startsWith('/') || known.startsWith(unknownText) ? known : `${directory}/${known}`;
    return whole.startsWith('/') ? resolve(whole) : whole;
  };
}

type ReadText = (path: string) => Promise<string>;

class ScriptReader {
  readonly commands: ScriptCommand[] = [];
  readonly overrides = new Set<string>();
  readonly #readText: ReadText;
  readonly #skipped: readonly string[];
  #scripts = 0;
  #hasChangedDirectory = false;

  constructor(readText: ReadText, skipped: readonly string[]) {
    this.#readText = readText;
    this.#skipped = skipped;
  }

  async read(script: string, variables: ScriptVariables): Promise<void> {
    this.#scripts += 1;
    if (this.#scripts > scriptsMax || script.length > scriptLengthMax) {
      return;
    }
    let depth = 0;
    for (const all of splitCommands(variables.simplify(script), variables)) {
      depth = Math.max(0, depth + countOpened(all));
      const assign: Assign = (name, value) =>
        depth > 0 || all[0] === 'then'
          ? this.#assignInBranch(variables, name, value)
          : variables.set(name, value);
      const command = { words: skipPrefix(all, assign), locate: createLocator(variables) };
      if (command.words.length > 0) {
        this.commands.push(command);
        await this.#follow(command, variables, assign);
      }
    }
  }

  #assignInBranch(variables: ScriptVariables, name: string, value: string): void {
    const hasValue =
      name === 'PWD' ? this.#hasChangedDirectory : variables.has(name) && variables.get(name) !== '';
    if (hasValue && variables.get(name) !== value) {
      if (this.#skipped.includes(`${name}=${value}`)) {
        return;
      }
      this.overrides.add(`${name}=${value}`);
    }
    variables.set(name, value);
  }

  async #follow({ words, locate }: ScriptCommand, variables: ScriptVariables, assign: Assign): Promise<void> {
    const [program = '', ...args] = words;
    const isShell = shell.test(basename(program));
    const inline = args.findIndex((word) => /^-[a-z]*c$/u.test(word));
    if (program === 'cd') {
      assign('PWD', locate(args[0] ?? '~'));
      this.#hasChangedDirectory = true;
    } else if (program === '.' || program === 'source') {
      await this.read(await this.#readFile(locate(args[0] ?? '')), variables);
    } else if (inline >= 0 && (isShell || basename(program) === 'su')) {
      await this.read(args[inline + 1] ?? '', new ScriptVariables(variables));
    } else {
      const [name = '', ...operands] = isShell ? args.filter((word) => !word.startsWith('-')) : words;
      const script = await (isShell ? this.#readFile(locate(name)) : this.#readProgram(name, locate));
      if (script !== '') {
        const inherited = [...variables].filter(([each]) => !/^_\d/u.test(each));
        const given = operands.map((word, at) => [`_${at + 1}`, word] as const);
        await this.read(script, new ScriptVariables([...inherited, ...given]));
      }
    }
  }

  async #readProgram(name: string, locate: ScriptCommand['locate']): Promise<string> {
    if (/^(?:[^/]*$|(?:\/usr)?\/(?:s?bin|lib|libexec|share)\/)/u.test(name) && !backupWords.test(name)) {
      return '';
    }
    const paths = name.includes('/')
      ? [locate(name)]
      : ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin'].map((at) => `${at}/${name}`);
    return (await Promise.all(paths.map((path) => this.#readFile(path)))).find(Boolean) ?? '';
  }

  /** Empty unless the file is a shell script. Devices and the kernel's files are never opened. */
  async #readFile(path: string): Promise<string> {
    const isFile = !path.includes(unknownText) && !/^\/(?:dev|proc|sys)\//u.test(path);
    const text = isFile ? await this.#readText(path) : '';
    return text.includes('\0') || /^#!(?!.*sh\b)/u.test(text) ? '' : text;
  }
}

interface JobReading {
  readonly commands: readonly ScriptCommand[];
  /** The assignments in a branch that have replaced another value, as `NAME=value`. They can hold secrets. */
  readonly overrides: ReadonlySet<string>;
}

/** Returns a function that reads the job as if the given overrides did not run. Each file is read once. */
export function createJobReader(
  host: HostFiles,
  { script, variables }: ScheduledJob,
): (skipped: readonly string[]) => Promise<JobReading> {
  const texts = new Map<string, string>();
  const readOnce: ReadText = async (path) => {
    const text = texts.get(path) ?? (await readText(host, path));
    texts.set(path, text);
    return text;
  };
  return async (skipped) => {
    const reader = new ScriptReader(readOnce, skipped);
    await reader.read(
      script,
      new ScriptVariables([['PWD', variables.get('HOME') ?? unknownText], ...variables]),
    );
    return reader;
  };
}
