import { renderForCaller } from '../../messages/caller.js';
import { withoutCluster } from '../../messages/typed-command.js';
import type { FlagValues } from '../shared/command.js';

/** Flags that are not repeated. Others can read the output. */
const unrepeated: ReadonlySet<string> = new Set(['password', 'rev', 'since', 'max-events']);

/** The command line that resumes where this one stopped. A password has to be given again. */
export function formatResumeCommand(
  commandAndOperands: readonly string[],
  flags: FlagValues,
  nextRevision: number,
): string {
  const repeated = [...flags]
    .filter(([name]) => !unrepeated.has(name))
    .map(([name, value]) => [name, name === 'user' ? String(value).replace(/:.*/su, '') : value] as const)
    .map(([name, value]) => (typeof value === 'boolean' ? `--${name}` : `--${name}=${value}`));
  // The repeated flags have the connection.
  return renderForCaller(withoutCluster(...commandAndOperands, `--rev=${nextRevision}`, ...repeated));
}
