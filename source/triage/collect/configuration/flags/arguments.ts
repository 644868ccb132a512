/** Finds arguments that this version of etcd refuses. */

import type { Argument } from '../../../../../node-core/shared/go-flags.js';
import { formatList } from '../../../../base/text/format-list.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { type FlagProblem, findFlagProblem } from '../../../../etcd/distributions/etcd-flags.js';
import { locateWord, variableName } from '../../../../host/setting-sources.js';
import {
  type CommandLine,
  isInEveryVersion,
  parseCommandLine,
} from '../../../evidence/configuration/command-line.js';
import type { FlagOccurrence, RefusedFlag } from '../../../evidence/configuration/details.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { configurationCause, type Member, type Result, type Results } from '../member.js';

export async function checkArguments(member: Member): Promise<Results> {
  const line = parseCommandLine(member.launch?.args ?? []);
  return [
    await checkNames(member, line.flags),
    member.launch?.isLiteral ? checkSyntax(member, line) : undefined,
  ];
}

/** The flag without its value, which may be a secret. A value may also follow a blank in the same argument. */
const spell = ({ word }: Argument): string => word.replace(/[=\s].*/su, '');

const describeArgument = ({ sources }: Member, flag: Argument): string =>
  `${spell(flag)} in ${locateWord(sources, spell(flag))}`;

/** Each flag is searched for in all files, so their number is limited. */
const flagsMax = 40;

async function checkNames(member: Member, flags: readonly Argument[]): Promise<Result | undefined> {
  const doubtful = flags
    .filter(({ name }) => !isInEveryVersion(name) && !/[$`]/u.test(name))
    .slice(0, flagsMax);
  if (doubtful.length === 0) {
    return undefined;
  }
  const version = await member.readVersion();
  if (version === undefined) {
    const places = formatList(doubtful.map((flag) => describeArgument(member, flag)));
    return `flags: the version of etcd is not known, and not every version has ${places}`;
  }
  const refused = doubtful.flatMap((flag) => {
    const problem = findFlagProblem(flag.name, version);
    return problem === undefined ? [] : { flag, problem };
  });
  const [first] = refused;
  if (first === undefined) {
    return undefined;
  }
  const more = refused.length > 1 ? ` (and ${refused.length - 1} more)` : '';
  return configurationCause('unknown-flag', {
    title: `${describeProblem(first.flag, first.problem, version)}${more}`,
    flags: listNames(refused.map(({ flag }) => flag)),
    evidence: [
      formatList(refused.map(({ flag }) => describeArgument(member, flag))),
      `${member.launch?.program ?? 'the image'} is etcd ${version}`,
    ],
    details: {
      kind: 'refused-flags',
      refused: refused.map(({ flag, problem }) => examineRefused(member, flag, problem)),
      isPod: member.launch?.mounts !== undefined,
    },
  });
}

/** Leaves out a mistyped argument, which may hold any text. */
const listNames = (flags: readonly Argument[]): readonly string[] =>
  flags.map(({ name }) => name).filter((name) => /^[\w-]{1,80}$/u.test(name));

function describeProblem(flag: Argument, { kind, since }: FlagProblem, version: string): string {
  if (/\s/u.test(flag.name)) {
    return `${spell(flag)} and its value are one argument`;
  }
  return {
    removed: `${spell(flag)} was removed in etcd ${since}`,
    'not-yet': `${spell(flag)} needs etcd ${since}`,
    unknown: `etcd ${version} has no flag ${spell(flag)}`,
  }[kind];
}

function examineRefused(member: Member, flag: Argument, problem: FlagProblem): RefusedFlag {
  const successor = problem.replacement?.replace(/^--|=.*/gu, '');
  return {
    spelling: safeText(spell(flag)),
    hasBlank: /\s/u.test(flag.name),
    problem,
    isSuccessorSet:
      successor !== undefined &&
      (member.settings.has(successor) || member.launch?.variables.has(variableName(successor)) === true),
    occurrence: member.isManaged ? undefined : findOccurrence(member, flag),
  };
}

function findOccurrence(
  { sources }: Member,
  { word, value, isOneWord }: Argument,
): FlagOccurrence | undefined {
  const [line, ...others] = sources.lines.filter(({ text }) => text.includes(word));
  // These characters mean nothing to sed. The value must not be a secret: it is a number, a duration or a boolean.
  const isPlain = isOneWord && /^[a-z\d-]+(?:=(?:true|false|off|[\dhms]+))?$/u.test(word);
  if (!isPlain || line === undefined || others.length > 0 || line.text.split(word).length > 2) {
    return undefined;
  }
  const isQuoted = new RegExp(`\\s["']${word}["']`, 'u').test(line.text);
  const isListItem = line.text.trim().replaceAll(/["']/gu, '') === `- ${word}`;
  return { path: line.path, word, value, isQuoted, isListItem };
}

function checkSyntax(member: Member, { flags, hasOperand }: CommandLine): StartCause | undefined {
  const last = flags.at(-1);
  if (hasOperand) {
    return configurationCause('invalid-flag', {
      title: 'an argument of etcd is not a flag',
      evidence:
        last === undefined
          ? `it is the first in ${member.sources.paths[0]}`
          : `it follows ${describeArgument(member, last)}`,
      details: { kind: 'operand' },
    });
  }
  return last === undefined || last.value !== undefined
    ? undefined
    : configurationCause('invalid-flag', {
        title: `${spell(last)} has no value`,
        flags: listNames([last]),
        evidence: describeArgument(member, last),
        details: { kind: 'no-value', flag: safeText(spell(last)) },
      });
}
