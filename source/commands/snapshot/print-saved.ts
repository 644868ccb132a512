import type { Json } from '../../base/text/json-output.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Invocation } from '../shared/command.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';

/** The snapshot is stored, but there is a warning about it or about older backups. */
const warningExitCode = 2;

/** Prints the result of a save, and its problems. @returns the exit code */
export async function printSaved(
  invocation: Invocation,
  sentences: readonly string[],
  { json, text }: { readonly json: Readonly<Record<string, Json | undefined>>; readonly text: string },
): Promise<number> {
  const problems = sentences.map(safeText);
  await createPrinter(invocation).print({
    json: () => ({ ...json, problems }),
    text: () => text,
    notes: () => linesText(problems.map((problem) => `etcdscope: ${problem}`)),
  });
  return problems.length === 0 ? 0 : warningExitCode;
}
