import { parseGoDuration } from '../../../../node-core/shared/duration.js';
import type { Entry } from '../../../host/logs/entry.js';
import type { ClockDrift } from '../../evidence/logs/evidence.js';

/** etcd logs a drift of over a second every 30 s, once for each of its two connections to the peer. */
const lineIntervalMs = { min: 20_000, max: 45_000 };
const toleranceMs = 500;

/** A late response also looks like a drift, so the previous measurement must agree with the last measurement. */
export function listClockDrifts(entries: readonly Entry[], nowMs: number): readonly ClockDrift[] {
  return [...Map.groupBy(entries.flatMap(parseDrift), ({ peerId }) => peerId)].flatMap(([peerId, lines]) => {
    const { atMs = 0, aheadMs = 0 } = lines.at(-1) ?? {};
    const isConfirmed = lines.some(
      (earlier) =>
        atMs - earlier.atMs >= lineIntervalMs.min &&
        atMs - earlier.atMs <= lineIntervalMs.max &&
        Math.abs(aheadMs - earlier.aheadMs) < toleranceMs,
    );
    return isConfirmed && nowMs - atMs <= lineIntervalMs.max ? { peerId, aheadMs } : [];
  });
}

/** A line with an error repeats an old measurement. Its message ends with the error, so it does not match. */
function parseDrift({
  message,
  fields = {},
  atMs = 0,
}: Entry): readonly (ClockDrift & { readonly atMs: number })[] {
  const [peerId, drift, roundTrip] =
    message === 'prober found high clock drift'
      ? [fields['remote-peer-id'], fields['clock-drift'], fields['rtt']]
      : (/^the clock difference against peer (\S+) is too high \[(\S+) >/u.exec(message)?.slice(1) ?? []);
  const aheadMs = parseMs(drift);
  return typeof peerId === 'string' && /^[\da-f]{1,16}$/u.test(peerId) && aheadMs > parseMs(roundTrip)
    ? [{ peerId, aheadMs, atMs }]
    : [];
}

const parseMs = (text: unknown): number =>
  typeof text === 'string' ? (parseGoDuration(text.slice(0, 40)) ?? 0) : 0;
