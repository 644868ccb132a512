/** Lines that the operator copies unchanged. */

import { addSudo } from '../base/sudo/add-sudo.js';
import type { CommandFlags } from './command-flags.js';
import { formatForRoot } from './command-text.js';
import { isCommand, joinTexts, listParts, type Part, type Text } from './message.js';
import { renderText } from './render.js';
import type { EtcdscopeCommand, TypedCommand } from './typed-command.js';

/** One command or chain for a root shell. It may continue over several lines. */
export type ShellCode = Text | TypedCommand;

export type ScriptLine =
  | ShellCode
  | { readonly comment: Text | Part }
  | { readonly fileLine: string }
  | { readonly userShell: readonly string[] };

export type Script = readonly ScriptLine[];

/** A command in a comment does not run when the script is pasted. */
export const comment = (text: Text | Part): ScriptLine => ({ comment: text });

/** A line of a settings file. */
export const fileLine = (text: string): ScriptLine => ({ fileLine: text });

/** Lines that get no sudo, because they need the user's own kubeconfig. */
export const userShell = (lines: readonly string[]): ScriptLine => ({ userShell: lines });

export const isComment = (line: ScriptLine) => hasField(line, 'comment');

export const isForOtherHost = (line: ScriptLine): line is EtcdscopeCommand =>
  hasField(line, 'target') && line.target === 'other-host';

/** A script is typed on the hosts, which have their own files. */
export const renderScript = (script: Script, flags: CommandFlags): readonly string[] =>
  script.flatMap((line) => renderLine(line, { ...flags, assignments: [] }).split('\n'));

function renderLine(line: ScriptLine, flags: CommandFlags): string {
  if (isComment(line)) {
    return `# ${renderText(line.comment, flags)}`;
  }
  if (hasField(line, 'fileLine')) {
    return line.fileLine;
  }
  if (hasField(line, 'userShell')) {
    return line.userShell.join('\n');
  }
  if (hasField(line, 'program')) {
    return renderText(line, flags);
  }
  // A chain gets its sudo as a whole, because its commands may share a variable.
  const sudo = flags.sudo ?? flags.hostSudo;
  const parts = listParts(line).map((part) =>
    isCommand(part) ? formatForRoot(part, { ...flags, sudo }) : part,
  );
  return addSudo(renderText(joinTexts(parts), flags), sudo);
}

const hasField = <Name extends string>(line: unknown, name: Name): line is Record<Name, unknown> =>
  typeof line === 'object' && line !== null && name in line;
