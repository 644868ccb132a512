import type { Json } from '../../base/text/json-output.js';
import { type Finding, nextText } from '../finding.js';
import { type CommandFlags, commandText } from '../typed-command.js';

/** `next` repeats the commands, for programs that read only this field. */
export function findingJson(
  { commands = [], members: _, group: __, shortTitle: ___, ...finding }: Finding<string>,
  flags: CommandFlags,
): Json {
  return {
    ...finding,
    next: nextText({ ...finding, commands }, flags),
    commands: commands.map((command) => commandText(command, flags)),
  };
}
