/** Writes the log to a file as JSON Lines. */

import { explainError } from '../../../base/errors/explain-error.js';
import { filterInSteps } from '../../../base/steps.js';
import { jsonText } from '../../../base/text/json-output.js';
import { clockTime, formatCount } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { writeUserText } from '../../../etcd/files/user-file.js';
import { formatChangeLines, markJson } from '../../../keyspace/watch/change-json.js';
import type { LogEntry, LoggedChange } from '../../../keyspace/watch/log-entry.js';
import { isInScope } from '../../../keyspace/watch/pod-scope.js';
import { holdsSecrets } from '../../../keyspace/watch/secrets.js';
import { findStoredForm } from '../../../kubernetes/codec/decryption-record.js';
import { runInTurns } from '../../effects/run-in-turns.js';
import type { Services } from '../../effects/services.js';
import { resolveUserPath } from '../../effects/user-path.js';
import type { WatchEffect, WatchEvent } from '../state.js';

type ExportEffect = Extract<WatchEffect, { type: 'export-log' }>;

/** The words about a change quote its values, and the plaintext of an encrypted one must not reach a file. */
const isDecrypted = ({ before, after }: LoggedChange): boolean =>
  [before, after].some((value) => value !== undefined && findStoredForm(value) !== undefined);

const formatEntry = (entry: LogEntry): string =>
  entry.kind === 'change'
    ? formatChangeLines([entry], { showsSecrets: false, isDecoded: !isDecrypted(entry) })
    : `${jsonText(markJson(entry), 0)}\n`;

/** Says what was written to the file, and what was left out. */
function describeExport(file: string, entries: readonly LogEntry[], hidden: number): string {
  const changes = entries.filter((entry) => entry.kind === 'change');
  const masked = changes.filter((change) => holdsSecrets(change)).length;
  const times = entries.map(({ atMs }) => atMs);
  const span =
    times.length === 0 ? '' : ` from ${clockTime(Math.min(...times))} to ${clockTime(Math.max(...times))}`;
  const left = hidden === 0 ? '' : ` Left out: ${formatCount(hidden, 'hidden entry', 'hidden entries')}.`;
  const secrets = masked === 0 ? '' : ` Values of Secrets are masked.`;
  return `Saved ${formatCount(changes.length, 'change')}${span} in ${safeText(file)}, one JSON object per line.${left}${secrets}`;
}

/** Writes the entries that the log shows at this moment to a new file. */
export async function exportLog(effect: ExportEffect, services: Services): Promise<WatchEvent> {
  const { scope } = effect;
  const time = new Date(services.nowMs()).toISOString().replaceAll(/[-:]|\.\d+/gu, '');
  const file = resolveUserPath(effect.file ?? `etcd-changes-${time}.jsonl`, services.environment);
  // Collect the entries first: while the file is written, the log takes new entries and drops its oldest.
  const all = effect.numbers.flatMap((number) => effect.log.at(number) ?? []);
  const wanted = scope && filterInSteps(all, (entry) => entry.kind !== 'change' || isInScope(entry, scope));
  const entries = (wanted && (await runInTurns(wanted))) ?? all;
  const hidden = effect.hidden + all.length - entries.length;
  try {
    await writeUserText(file, 'new', formatChunks(entries));
    return { type: 'export-ended', isDone: true, message: describeExport(file, entries, hidden) };
  } catch (error) {
    return { type: 'export-ended', isDone: false, message: safeText(explainError(error)) };
  }
}

/** Lines per write. Key presses are handled between two writes. */
const linesInChunk = 50;

function* formatChunks(entries: readonly LogEntry[]): Generator<string> {
  for (let at = 0; at < entries.length; at += linesInChunk) {
    yield entries
      .slice(at, at + linesInChunk)
      .map(formatEntry)
      .join('');
  }
}
