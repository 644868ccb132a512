/** Abridges findings for the default view. */

import { posix } from 'node:path';
import { maskText } from '../../base/credentials/mask-text.js';
import { formatList } from '../../base/text/format-list.js';
import { clockTime } from '../../base/text/quantities.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { renderPlain } from '../../messages/render.js';
import {
  citeFile,
  type Fact,
  findInnermostClause,
  formatFact,
  formatLogLine,
  isLogLine,
  listFacts,
  objectIds,
} from '../evidence/facts.js';
import { type Finding, joinSteps, listSteps } from './finding.js';

/** Lists the facts that neither the title, the changed lines nor an earlier fact has stated. */
export function listNewFacts({ title, evidence, change }: Finding): readonly string[] {
  const shownTexts = [
    title,
    ...(change?.lines.length ? [formatFact(citeFile(change.path, change.lines))] : []),
  ];
  // The facts are appended to `shownTexts`, after these entries.
  const known = shownTexts.length;
  for (const fact of listFacts(evidence)) {
    const brief = abridgeFact(fact, `${shownTexts.join(' ')} ${change?.lines.length ? change.path : ''}`);
    if (!shownTexts.some((text) => `: ${dropPeriod(text)}: `.includes(`: ${dropPeriod(brief)}: `))) {
      shownTexts.push(brief);
    }
  }
  return shownTexts.slice(known);
}

function abridgeFact(fact: Fact, shownText: string): string {
  if (!isLogLine(fact)) {
    return formatFact(fact);
  }
  const line = maskText(cutError(fact.line, shownText));
  const isOfPod = fact.source?.startsWith('/var/log/pods/');
  return formatLogLine({ ...fact, line, ...(isOfPod && { source: 'the log of its pod' }) }, clockTime);
}

/** An absolute path that is no part of a URL or a pattern. */
const paths = /(?<=^|[\s("'=])(?:\/[\w.@+-]*[\w@+-]){2,}(?![\w@+/*-]|\.[\w*])/gu;
/** Matches a path, a flag or a line number. */
const places = new RegExp(String.raw`${paths.source}|(?<![\w-])--[a-z][\w-]+|\bline \d+`, 'gu');
/** An error of up to this many characters is never abridged. */
const uncutLengthMax = 60;

/**
 * The abridged error must keep one of these words, because its last clause may have only details. For example, `crc
 * mismatch: in file …` must not become `in file …`.
 */
const failureWords =
  /\b(?:no|not|cannot|unable|failed|error|invalid|unknown|expired|denied|refused|forbidden|mismatch|exceeded)\b/iu;

/**
 * Abridges a wrapped error to its innermost clause. An outer clause stays if it names a file, a flag or a line that
 * appears neither in that innermost clause nor in `shownText`.
 */
function cutError(message: string, shownText: string): string {
  const whole = message.replaceAll(objectIds, '');
  const inner = findInnermostClause(whole, failureWords);
  const outer = whole.slice(0, -inner.length).split(': ');
  const first = outer.findIndex((clause) =>
    clause.match(places)?.some((place) => !`${shownText} ${inner}`.includes(place)),
  );
  const kept = first < 0 ? inner : outer.slice(first).join(': ') + inner;
  return kept === whole || whole.length <= uncutLengthMax ? whole : `… ${kept.replace(/^…: /u, '')}`;
}

/**
 * In a step, a path is abbreviated only after these words. Elsewhere it may be a value to set.
 */
const placeWords = /\b(?:in|into|from|of|that|line|correct|kubelet reads) $/iu;

/**
 * Returns a function that abbreviates each path after its first mention, unless the short form would be ambiguous. Call
 * it for the texts of one finding, in the order in which they are printed.
 */
export function createPathShortener(texts: readonly string[]): (text: string, isStep?: boolean) => string {
  const byName = Map.groupBy(new Set(texts.join('\n').match(paths)), (path) => posix.basename(path));
  const given: string[] = [];
  const abbreviate = (path: string, before: string, after: string, isStep: boolean): string => {
    const name = posix.basename(path);
    const isUnique = byName.get(name)?.length === 1;
    const isFile = /.\.[a-z]+$/u.test(name) || /^:\d/u.test(after);
    const elided = isFile && !before.endsWith('=') ? name : `…/${name}`;
    if (!isStep || !placeWords.test(before)) {
      return isUnique && !isStep ? elided : path;
    }
    // After "that", the step states something about this exact file. Its bare name could be taken for the file in the
    // default directory.
    if (isUnique && isFile && !before.endsWith('that ')) {
      return name;
    }
    const pronoun = isFile ? 'this file' : 'this path';
    return given.at(-1) === path && !after.startsWith(':') ? pronoun : path;
  };
  return (text, isStep = false) =>
    text.replaceAll(paths, (path, offset: number) => {
      const [before, after] = [text.slice(0, offset), text.slice(offset + path.length)];
      const shown = given.includes(path) ? abbreviate(path, before, after, isStep) : path;
      given.push(path);
      return shown;
    });
}

/** The program, the file or the key with which the title begins. */
const findTitleSubject = ({ title, program, path }: Finding): string | undefined =>
  [program, path].find((name) => name !== undefined && title.startsWith(`${name} `));

/**
 * Merges findings that differ only in their program or file, and have the same steps. The merged finding has the title
 * of the first, and names the others in its evidence.
 */
export function joinAlike(findings: readonly Finding[]): readonly Finding[] {
  const groups = Map.groupBy(findings, (finding) => {
    const { code, title, next, change, commands = [] } = finding;
    const owner = findTitleSubject(finding);
    const canJoin =
      owner !== undefined && change === undefined && (commands.length === 0 || listSteps(next).length === 1);
    return canJoin ? [code, title.slice(owner.length), renderPlain(joinSteps(next))].join('\n') : finding;
  });
  return [...groups.values()].flatMap((group) => {
    const [first, ...others] = group;
    if (first === undefined || others.length === 0) {
      // Callers recognize a finding by its identity.
      return group;
    }
    const same = `the same for ${formatList(others.flatMap((each) => findTitleSubject(each) ?? []))}`;
    const commands = group.flatMap((each) => each.commands ?? []);
    return {
      ...first,
      evidence: listFacts(same, ...group.map(({ evidence }) => evidence)),
      why: [...new Set(group.map(({ why }) => why))].filter(Boolean).join('; '),
      commands: [...new Map(commands.map((each) => [renderPlain(each), each])).values()],
    };
  });
}
