export type Variables = ReadonlyMap<string, string>;

/**
 * References to variables: `$NAME`, `${NAME}` and `${NAME:-…}` in a shell and systemd, `$(NAME)` in a pod's
 * command.
 */
const variable = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?::?[-?=][^}]*)?\}|\(([A-Za-z_]\w*)\))/gu;

/** Replaces variables with their values. As in a shell, one without a value becomes empty. */
function expandVariables(text: string, variables: Variables): string {
  return text.replace(
    variable,
    (_whole: string, plain?: string, braced?: string, bracketed?: string) =>
      variables.get(plain ?? braced ?? bracketed ?? '') ?? '',
  );
}

/** True when the text refers to a variable that has no value here. */
export function hasUnknownVariable(text: string, variables: Variables): boolean {
  return [...text.matchAll(variable)].some(([, plain, braced]) => !variables.has(plain ?? braced ?? ''));
}

interface Syntax {
  /** Matches one piece. A character that fits nowhere, such as a single quote without its end, is text. */
  readonly piece: RegExp;
  /** Matches a variable that is a whole word without quotes. Its value is split into words. */
  readonly list: RegExp;
}

const joint = String.raw`(?<joint>\\\n)|\\(?<escaped>[^\n])`;
const quoted = String.raw`'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\[\s\S])*)"`;

/** systemd.service(5), "Command lines". */
const systemd: Syntax = {
  piece: new RegExp(`${joint}|${quoted}|(?<blank>\\s+)|(?<plain>[^\\s\\\\'"]+|[\\s\\S])`, 'gu'),
  list: /^\$([A-Za-z_]\w*)$/u,
};

/**
 * The syntax of a shell. Line ends, `;`, `&`, `|` and brackets end a command. `$(…)` is kept as it is
 * written.
 */
const shell: Syntax = {
  piece: new RegExp(
    `${joint}|${quoted}|(?<=^|\\s)(?<comment>#[^\\n]*)|(?<end>[\\n;&|()])|(?<blank>[^\\S\\n]+)|` +
      `(?<plain>(?:\\$\\((?:[^()]|\\([^()]*\\))*\\)|[^\\s\\\\'"$;&|()]|\\$(?!\\())+|[\\s\\S])`,
    'gu',
  ),
  list: /^\$\{?([A-Za-z_]\w*)\}?$/u,
};

/** Splits a command line of systemd into words. */
export function splitWords(text: string, variables: Variables): readonly string[] {
  return [...parseCommands(text, variables, systemd)].flat();
}

/**
 * Splits a shell script into commands, each as words. Variables that change between two commands apply to the
 * second.
 */
export function splitCommands(script: string, variables: Variables): Iterable<readonly string[]> {
  return parseCommands(script, variables, shell);
}

type Groups = Readonly<Partial<Record<string, string>>>;

function* parseCommands(
  text: string,
  variables: Variables,
  { piece, list }: Syntax,
): Iterable<readonly string[]> {
  let words: string[] = [];
  let word: string | undefined;
  for (const { groups = {} } of text.matchAll(piece)) {
    const name = word === undefined ? list.exec(groups['plain'] ?? '')?.[1] : undefined;
    if (name !== undefined) {
      words.push(...splitWords(variables.get(name) ?? '', new Map()));
    } else if (groups['blank'] === undefined && groups['end'] === undefined) {
      word = appendText(word, expandPiece(groups, variables));
    } else {
      words.push(...(word === undefined ? [] : [word]));
      word = undefined;
      if (groups['end'] !== undefined) {
        yield words;
        words = [];
      }
    }
  }
  yield word === undefined ? words : [...words, word];
}

/** The text of a piece. undefined for a comment and a joined line, which add no text. */
function expandPiece({ escaped, single, double, plain }: Groups, variables: Variables): string | undefined {
  const expanded = double?.replaceAll(/\\([\s\S])/gu, '$1') ?? plain;
  return escaped ?? single ?? (expanded === undefined ? undefined : expandVariables(expanded, variables));
}

const appendText = (one: string | undefined, other: string | undefined): string | undefined =>
  one === undefined || other === undefined ? (one ?? other) : one + other;

export const parseVariables = (entries: readonly string[]): Variables =>
  new Map(
    entries.flatMap((entry) => {
      const at = entry.indexOf('=');
      return at > 0 ? [[entry.slice(0, at), entry.slice(at + 1)] as const] : [];
    }),
  );
