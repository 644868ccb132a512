/** `top --since`: counts past changes instead of future changes. */

import { formatPastRevision } from '../../base/text/format-past-revision.js';
import { bytesField } from '../../base/text/json-output.js';
import {
  byteSize,
  formatAge,
  formatCount,
  formatNumber,
  perSecond,
  secondMs,
  unknownText,
} from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { readNewestMoment } from '../../keyspace/history/find-moment.js';
import type { Moment } from '../../keyspace/history/moment.js';
import { planReplay } from '../../keyspace/history/replay/plan-replay.js';
import { approximateText, type RateTable } from '../../keyspace/watch/rates.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { findStart, type PastMoment } from '../shared/moment-flags.js';
import { createPrinter, type JsonFields } from '../shared/output/printer.js';
import { rightAligned, tableText } from '../shared/output/table.js';
import { linesText, write } from '../shared/output/write.js';
import { CommandPast, incompletePast } from '../shared/past.js';
import { withProgress } from '../shared/progress.js';
import { countChanges } from './count-changes.js';
import { describeHiddenRows, nameBytes, roundRate, type TopOptions } from './top-options.js';
import { describeHole } from './watch-messages.js';

/** The changes after a moment, up to the newest revision. */
interface Span {
  readonly since: Moment;
  readonly newest: number;
  readonly endMs: number | undefined;
}

export function showTopSince(
  wanted: PastMoment,
  prefix: Uint8Array,
  options: TopOptions,
  { client, target }: { readonly client: EtcdClient; readonly target: ConnectionTarget },
  invocation: Invocation,
): Promise<number> {
  const { io } = invocation;
  const past = new CommandPast(client, target, io);
  return past.run(async () => {
    const { moment: since, newest, isCut } = await findStart(wanted, past, io, target);
    const endMs =
      target.file === undefined ? io.now() : (await readNewestMoment(past.decrypt(), io.now())).time?.atMs;
    const span = { since, newest, endMs };
    // Only grouping by writer needs the decrypted values.
    const reader = options.by === 'writer' ? past.decrypt() : past.client;
    const { totals, missing, isComplete } = await countSpan(reader, prefix, span, options, invocation);
    const history = await past.readJsonFields();
    await createPrinter(invocation).printRecords([
      {
        json: () => ({ ...totalsJson(totals, span, options), missingRevisions: missing, ...history }),
        text: () => totalsText(totals, span, options, io.now()),
      },
    ]);
    return missing > 0 || isCut || !isComplete ? incompletePast.code : 0;
  });
}

/** Shows the progress, and names the revisions that are missing. */
async function countSpan(
  client: EtcdClient,
  prefix: Uint8Array,
  { since, newest }: Span,
  options: TopOptions,
  { io }: Invocation,
): Promise<{ readonly totals: RateTable; readonly missing: number; readonly isComplete: boolean }> {
  const plan = await planReplay(
    'requested',
    { after: since.revision, newest },
    { client, signal: io.signal },
  );
  const request = { prefix, plan, ...options };
  const { totals, holes, isComplete } = await withProgress(io, ({ onProgress }) =>
    countChanges(client, request, io.signal, onProgress),
  );
  const more =
    holes.length > holesShown ? [`and ${formatCount(holes.length - holesShown, 'more span')}`] : [];
  const doubt = isComplete
    ? []
    : ['etcd did not confirm that it has sent all changes, so the counts may be too low.'];
  await write(io.stderr, linesText([...holes.slice(0, holesShown).map(describeHole), ...more, ...doubt]));
  return {
    totals,
    isComplete,
    missing: holes.reduce((sum, { fromRevision, toRevision }) => sum + toRevision - fromRevision + 1, 0),
  };
}

const holesShown = 5;

/** Undefined if the time of one end is not known. */
function countSeconds({ since, endMs }: Span): number | undefined {
  return since.time === undefined || endMs === undefined
    ? undefined
    : Math.max(1, Math.round((endMs - since.time.atMs) / secondMs));
}

function totalsText(totals: RateTable, span: Span, { by, limit, sortBy }: TopOptions, nowMs: number): string {
  const seconds = countSeconds(span);
  const rows = totals.rows
    .slice(0, limit)
    .map((row) => [
      safeText(nameBytes(row, by)),
      formatNumber(row.eventsPerSecond),
      byteSize(row.bytesPerSecond),
      seconds === undefined ? unknownText : perSecond(row.eventsPerSecond / seconds),
    ]);
  const length = seconds === undefined ? '' : ` in ${formatAge(seconds * secondMs)}`;
  const amount = `${formatCount(totals.eventsPerSecond, 'change')} · ${byteSize(totals.bytesPerSecond)}${length}`;
  const head = `since ${formatPastRevision(span.since, nowMs, false)}: ${amount}, most ${sortBy} first`;
  const columns = [by.toUpperCase(), ...['EVENTS', 'BYTES', 'RATE'].map(rightAligned)];
  const foot = describeHiddenRows(totals.names, limit) + (totals.isApproximate ? `${approximateText}\n` : '');
  return `${head}\n${tableText({ columns, rows })}${foot}`;
}

function totalsJson(totals: RateTable, span: Span, { by, limit }: TopOptions): JsonFields {
  const seconds = countSeconds(span);
  const amounts = (counts: Pick<RateTable, 'eventsPerSecond' | 'bytesPerSecond'>) => ({
    events: counts.eventsPerSecond,
    bytes: counts.bytesPerSecond,
    eventsPerSecond: seconds && roundRate(counts.eventsPerSecond / seconds),
    bytesPerSecond: seconds && roundRate(counts.bytesPerSecond / seconds),
  });
  return {
    time: span.endMs === undefined ? undefined : new Date(span.endMs).toISOString(),
    seconds,
    by,
    fromRevision: span.since.revision + 1,
    toRevision: span.newest,
    ...amounts(totals),
    names: totals.names,
    approximate: totals.isApproximate || undefined,
    rows: totals.rows
      .slice(0, limit)
      .map((row) => ({ ...bytesField('name', nameBytes(row, by)), ...amounts(row) })),
  };
}
