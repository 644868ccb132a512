import { type Finding, nextText } from '../../../triage/finding.js';
import { type CommandFlags, commandText } from '../../../triage/typed-command.js';
import type { Json } from '../../shared/output/json.js';

/** `next` repeats the commands, for programs that read only this field. */
export function findingJson(
  { commands = [], members: _, ...finding }: Finding<string>,
  flags: CommandFlags,
): Json {
  return {
    ...finding,
    next: nextText({ ...finding, commands }, flags),
    commands: commands.map((command) => commandText(command, flags)),
  };
}
