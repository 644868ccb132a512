/** Follows the log of a unit or a static pod of this host. It needs no etcd. */

import { clockTime } from '../../../base/text/quantities.js';
import { openHost } from '../../../host/host-files.js';
import { parseEntry } from '../../../host/logs/entry.js';
import type { Log, LogLine } from '../../../host/logs/log.js';
import { readLogSource } from '../../../host/logs/log-source.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import { type LogsEvent, logLinesMax, type ShownLogLine } from '../logs.js';
import type { ObjectsEffect } from '../state.js';
import { readLogText } from './log-text.js';

/** Each read takes the whole end of the log, and may start `journalctl`. */
const pollMs = 2_000;

const previousLines = 200;

type Line = LogLine & { readonly isRemark?: true };

const listLines = ({ parts }: Log): readonly Line[] =>
  parts
    .flatMap(({ lines }): readonly Line[] => [
      { text: 'the next run begins', atMs: lines[0]?.atMs, isRemark: true },
      ...lines.slice(-logLinesMax),
    ])
    .slice(1)
    .slice(-logLinesMax);

type HostLogEffect = Extract<ObjectsEffect, { type: 'follow-host-log' }>;

/** One part of a log can hold several runs, so the next start ends the run. */
function selectRun(log: Log, ended: HostLogEffect['ended']): Log {
  if (ended === undefined || log.parts.length === 0) {
    return log;
  }
  const readMs = (line: LogLine | undefined): number => (line && (line.atMs ?? parseEntry(line).atMs)) ?? 0;
  const part = log.parts.findLast(({ lines }) => readMs(lines[0]) < ended.endMs);
  const next = part?.lines.findIndex((line) => readMs(line) >= ended.nextMs) ?? 0;
  return part === undefined
    ? { parts: [], problem: 'it is no longer kept' }
    : { ...log, parts: [{ ...part, lines: next < 0 ? part.lines : part.lines.slice(0, next) }] };
}

function showLine(line: Line): ShownLogLine {
  const atMs = line.atMs ?? parseEntry(line).atMs;
  return { source: '', ...readLogText(line.text, atMs), sortMs: 0, isRemark: line.isRemark === true };
}

/** Ends with the signal. The page also opens without a log, because an edited static pod has none for some seconds. */
export async function followHostLog(
  services: Services,
  { log: { name, source }, ended }: HostLogEffect,
  signal: AbortSignal,
  dispatch: (event: LogsEvent) => void,
): Promise<void> {
  let shown: string | undefined;
  while (!signal.aborted) {
    const log = selectRun(await readLogSource(openHost(services.environment), source), ended);
    const read = listLines(log);
    const remark: Line = { text: log.problem ?? 'the log is empty', atMs: undefined, isRemark: true };
    const lines = shown === undefined && read.length === 0 ? [remark] : read;
    const title = `log of ${name} on this host${ended ? `, the run that ended at ${clockTime(ended.endMs)}` : ''}${log.problem === undefined ? '' : ` (${log.problem})`}`;
    const end = JSON.stringify([title, lines.length, lines[0], lines.at(-1)]);
    if (end !== shown) {
      // A read that fails leaves the earlier lines.
      dispatch({
        type: 'logs-read',
        title,
        lines: lines.map(showLine),
        previous:
          read.length === 0 ? undefined : (log.parts.at(-2)?.lines.slice(-previousLines).map(showLine) ?? []),
        isFirst: shown === undefined,
        isWhole: lines.length > 0,
      });
    }
    shown = end;
    await createSleep(services)(pollMs, signal).catch(() => undefined);
  }
}
