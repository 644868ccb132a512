import type { ByteString } from '../../../base/bytes/byte-string.js';
import type { LogEntry, LoggedChange } from '../log-entry.js';
import type { Marker } from './marker-row.js';
import { describeForRow } from './row-words.js';

/** The newest of the entries that say the same. */
export interface Repeats {
  readonly entry: LogEntry | Marker;
  count: number;
  /** True if they are about several pods, whose names differ only after the last dash. */
  isOfSiblings: boolean;
}

export const maskPodSuffix = (key: ByteString): ByteString => key.replace(/-[^/-]+$/u, '-*');

/** Each turn of a crash loop has a new count. */
const restartCount = /^restarts .*/gmu;

/** Pods share a line only for trouble, because a rollout is read pod by pod. Undefined for a change that is never folded. */
function identifyRepeat(change: LoggedChange, isSummary: boolean): string | undefined {
  if (isSummary && change.isReplayed === true && change.type !== 'updated' && change.key.includes('/pods/')) {
    return `${change.type} ${maskPodSuffix(change.key)}`;
  }
  const words = change.type === 'updated' ? describeForRow(change) : undefined;
  if (words === undefined) {
    return undefined;
  }
  const isFailing = change.key.includes('/pods/') && words.ratings?.includes('critical') === true;
  const text = words.parts.join('\n').replace(restartCount, 'restarts');
  return `${isFailing ? maskPodSuffix(change.key) : change.key}\n${words.writer}\n${text}`;
}

/**
 * Returns the newest `count` lines, oldest first. A line counts its repeats back to the first line, so that no more
 * changes are described than are shown. Nothing is folded across a gap or a marker.
 * @param isSummary true to fold also the pods of a workload that were created or deleted in the past
 */
export function foldRepeats(
  entries: readonly (LogEntry | Marker)[],
  count: number,
  isSummary: boolean,
): readonly Repeats[] {
  const lines: Repeats[] = [];
  const known = new Map<string | undefined, Repeats & { readonly entry: LoggedChange }>();
  for (const entry of entries.toReversed()) {
    const id = entry.kind === 'change' ? identifyRepeat(entry, isSummary) : undefined;
    const newer = id === undefined ? undefined : known.get(id);
    if (newer !== undefined && entry.kind === 'change') {
      newer.count += 1;
      newer.isOfSiblings ||= entry.key !== newer.entry.key;
    } else if (lines.length >= count) {
      break;
    } else if (entry.kind === 'change') {
      const line = { entry, count: 1, isOfSiblings: false };
      known.set(id, line);
      lines.push(line);
    } else {
      known.clear();
      lines.push({ entry, count: 1, isOfSiblings: false });
    }
  }
  return lines.reverse();
}
