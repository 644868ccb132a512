import { isDefect } from '../../../node-core/shared/expected-error.js';
import { maskQuote } from '../credentials/mask-text.js';
import { debugLog } from '../debug/debug-log.js';
import { safeText } from '../text/safe-text.js';

const shownCharactersMax = 200;

/**
 * Returns the sentence that tells the operator about an error, and records the error in the debug log. Call it
 * where an error ends. Where a parser's `SyntaxError` or `RangeError` is foreseen, use `errorMessage`.
 */
export function explainError(error: unknown): string {
  if (!(error instanceof Error) || isDefect(error)) {
    return explainDefect(error);
  }
  debugLog?.error('error', error);
  return error.message;
}

/** Like `explainError`, for an error that nothing has handled: that is a defect whatever its class. */
export function explainDefect(error: unknown): string {
  debugLog?.error('defect', error);
  const next =
    debugLog === undefined ? 'run again with --debug FILE, and send FILE' : `send ${debugLog.path}`;
  return safeText(
    `internal error (${summarize(error)}); ${next} with this message to the maintainers of etcdscope`,
  );
}

function summarize(error: unknown): string {
  const isObject = typeof error === 'object' && error !== null;
  const what =
    error instanceof Error ? `${error.name}: ${error.message}` : isObject ? 'an object' : String(error);
  const [line = ''] = maskQuote(what).split('\n', 1);
  const shown = line.length > shownCharactersMax ? `${line.slice(0, shownCharactersMax)}…` : line;
  return error instanceof Error ? shown + locate(error) : `thrown: ${shown}`;
}

/** Names the file and position that threw: a defect may not recur under `--debug`. */
function locate({ stack = '' }: Error): string {
  const [, position] = /^ {4}at (?!.*\bnode:).*?([^/\\\s(]+:\d+:\d+)\)?$/mu.exec(stack) ?? [];
  return position === undefined ? '' : `, at ${position}`;
}
