/** Finds the commands inside sentences, as a reader does who knows the names of the commands. */

import type { Step } from './printout.js';

/** The assignments in front of a program, if there are any. */
export const inlineVariables = String.raw`(?:[A-Z][A-Z_]*=(?:'[^']*'|[^\s'])* )*`;

/** `undelete` is left out, because the game's clients delete keys on purpose, and `no-loss` checks that they stay deleted. */
const names = [
  'triage|repair|recover|rescue|rejoin|status|health|members|reclaim|compact|defrag|disarm|du|tree|timeline|damaged',
  'kube triage|lease list|auth (?:enable|status)',
].join('|');
const path = String.raw`[^\s;()"]*[^\s,;()".:]`;
/** A word that is not English: a path, a URL, a member, a number, a quoted word or a placeholder. */
const operand = String.raw`(?:'[^']*'|(?=[\w.:-]*[/\d])(?!-)${path}|[\w-]+\.\w+|[A-Z_]{3,}\b)`;
const flag = String.raw`(?:--(?:context|user|by|name) \w+|-[wou] \w+|--?[a-z](?:${path})?)`;
/** Without its operand, the name of such a command only mentions it. */
const namesWithOperand = `(?:(?:member|snapshot|lease) [a-z]+|move-leader|get|history)(?= ${operand}| --without-keys| --dir)`;
const programs = [
  `etcdscope (?:${names}|${namesWithOperand})`,
  "sh -c '[^']*'",
  'systemctl (?:--no-block )?[a-z-]+ (?:etcd|kubelet)(?:\\.service)?',
  'journalctl(?= -)',
  'crictl ps',
].join('|');
const command = new RegExp(
  String.raw`(?<![\w/-])(?:sudo )?${inlineVariables}(?:${programs})(?![\w-])(?: (?:${flag}|${operand}))*`,
  'gu',
);
const placeholder = /[ =][A-Z_]{3,}(?: |$)/u;

const hostName = String.raw`(?:m\d|\d+(?:\.\d+){3})`;
const namedHosts = new RegExp(
  String.raw`\b(?:on (?:(?:the |each )?hosts? (?:of|at) )?|the host of (?=.* there\b))(${hostName}(?:(?:, | and | or )${hostName})*)`,
  'iu',
);

/**
 * Returns the hosts of a sentence in the words of a heading, or '' if it names none.
 * @param subject the text that "its host" and "there" refer to
 */
export function findPlace(sentence: string, subject: string): string {
  // A member that has never started is named after its address.
  const named = namedHosts.exec(sentence.replaceAll(/member-(\d+)-(\d+)-(\d+)-/gu, '$1.$2.$3.'))?.[1];
  if (named !== undefined) {
    return `On the hosts of ${named}`;
  }
  if (/\bon (?:another|(?:each|every|all|the) other)\b/iu.test(sentence)) {
    return 'On each other host';
  }
  if (/\bon (?:(?:its|that|their)(?: own)? hosts?)\b|\b(?:run|triage)\b.* there\b/iu.test(sentence)) {
    const members = subject.match(new RegExp(String.raw`\b${hostName}\b`, 'gu'));
    return members === null ? 'On each other host' : `On the hosts of ${members.join(' and ')}`;
  }
  return /\bon (?:each|every|all|one|a|the hosts? of)\b/iu.test(sentence) ? 'On each host' : '';
}

/**
 * Leaves out the commands that the reader has to complete.
 * @param place the place of the heading above the line
 */
export function findSentenceSteps(line: string, subject: string, place = ''): readonly Step[] {
  return line.split('. ').flatMap((sentence) => {
    let current = place;
    // A clause without a host continues on the host of the clause before it.
    return sentence.split('; ').flatMap((clause) => {
      current = findPlace(clause, subject) || current;
      const asksForRoot = /\b(?:as root|with sudo)\b/iu.test(clause);
      return (clause.match(command) ?? [])
        .filter((each) => !placeholder.test(each) && !clause.includes(`${each}, with the same arguments`))
        .map((each) => ({ place: current, commands: [each], asksForRoot }));
    });
  });
}
