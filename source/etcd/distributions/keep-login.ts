/** Adds the session's login to etcdscope commands that have no other connection flags, such as commands for another host. */

import { shellWord } from '../../../node-core/shared/shell-word.js';
import { maskShell } from '../../base/sudo/shell-mask.js';
import { safeText } from '../../base/text/safe-text.js';

/** The commands that log in. */
const names = [
  'triage|repair|recover|rescue|rejoin|status|health|members|snapshot save|reclaim|compact|defrag|disarm|move-leader',
  'get|tree|search|watch|tail|history|diff|du|top|timeline|damaged|export|import|put|del|undo|undelete|cp|mv',
  '(?:member|kube|lease|user|role|auth|check) [a-z][a-z-]*',
].join('|');
const start = String.raw`(?<![\w/.-]|output of )etcdscope (?:${names})(?![\w-])`;
const wholeCommand = new RegExp(String.raw`${start}(?: [^\s&|;\\#]+)*`, 'gu');
const commandStart = new RegExp(start, 'gu');
/** `--file` replaces the cluster, except in `put`, where it holds the value. */
const ownLogin = / '?--(?:user|cert|context)\b|^(?!etcdscope put ).* '?--file\b/su;
const clauseEnd = /[,;.] |(?<!\\)\n|(?<![\w/.-])etcdscope /u;
/** An argument such as a key, which may look like a command. */
const quotedWord = /(?<!\S)'[^'\n]*'(?:\\''[^'\n]*')*/gu;

/** Leaves out a flag that the command has, such as the password file of a user from a variable. */
const formatLoginFor = (login: readonly string[], command: string): string =>
  login
    .filter((word) => !command.includes(word.replace(/=.*/su, '=')))
    .map((word) => ` ${shellWord(safeText(word))}`)
    .join('');

/** @param line shell commands. The flags follow the last argument of each */
export const addLogin = (line: string, login: readonly string[] = []): string =>
  [...maskShell(line).matchAll(wholeCommand)].reduceRight((text, { index, 0: { length } }) => {
    const end = index + length;
    return ownLogin.test(text.slice(index, end))
      ? text
      : text.slice(0, end) + formatLoginFor(login, text.slice(index, end)) + text.slice(end);
  }, line);

/** A sentence does not show where its command ends, so the flags follow the command's name. */
export function addLoginInText(text: string, login: readonly string[] = []): string {
  const mask = text.replaceAll(quotedWord, (word) => word.replaceAll(' ', '_'));
  return [...mask.matchAll(commandStart)].reduceRight((result, { index, 0: command }) => {
    const end = index + command.length;
    const [rest = ''] = mask.slice(end).split(clauseEnd, 1);
    return ownLogin.test(command + rest)
      ? result
      : result.slice(0, end) + formatLoginFor(login, rest) + result.slice(end);
  }, text);
}
