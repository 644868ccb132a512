// The facts below a value: revisions, size, lease, position in the history, `kubectl` command and owners.

import { cellWidth, cutEnd, cutMiddle } from '../../../base/text/cells.js';
import {
  byteSize,
  duration,
  formatAge,
  formatCount,
  formatKnown,
  formatNumber,
  hexLease,
} from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { safeText } from '../../../base/text/safe-text.js';
import { endTexts } from '../../../keyspace/history/describe-end.js';
import { revisionOf } from '../../../keyspace/history/step-revision.js';
import { bypassWords } from '../../../keyspace/history/timeline/bypass-user.js';
import { formatDatedTime } from '../../../keyspace/history/timeline/time-bounds.js';
import type { StoredValue } from '../../../keyspace/values/content.js';
import { storedBytesOf } from '../../../kubernetes/codec/decryption-record.js';
import type { PaneSize, ViewContext } from '../../components/pane-model.js';
import { chooseFittingText } from '../../components/title-room.js';
import { factLines } from '../facts.js';
import type { PastState } from '../history.js';
import { ownerName, shownOwners } from '../owners.js';
import type { LeaseLife, LiveValue, ValueState } from '../state.js';

type Clock = Pick<ViewContext, 'nowMs'>;

function leaseText({ lease }: StoredValue, life: LeaseLife | undefined, clock: Clock): string {
  if (lease === 0n) {
    return 'no lease';
  }
  const name = `lease ${hexLease(lease)}`;
  if (life?.id !== lease) {
    return name;
  }
  if (life.ttlSeconds === undefined) {
    return `${name}, time left unknown`;
  }
  const leftSeconds = life.ttlSeconds - Math.floor((clock.nowMs - life.atMs) / 1_000);
  if (leftSeconds <= 0) {
    // Only etcd knows that a lease has ended, because it may have been renewed since the last read.
    return life.ttlSeconds < 0 ? `${name} is expired` : `${name} of ${duration(life.grantedSeconds * 1_000)}`;
  }
  return `${name} expires in ${duration(leftSeconds * 1_000)} of ${duration(life.grantedSeconds * 1_000)}`;
}

function changesText({ changes, changedMs }: LiveValue, clock: Clock): string {
  if (changes === 0) {
    return '';
  }
  const ageMs = clock.nowMs - changedMs;
  const ago = ageMs < 1_000 ? 'just now' : `${formatAge(ageMs)} ago`;
  return ` · ${formatCount(changes, 'change')} seen, last ${ago}`;
}

function storedText({ modRevision, createRevision, version, value }: StoredValue): string {
  const revisions = `rev ${formatNumber(modRevision)} · created ${formatKnown(createRevision)} · version ${formatKnown(version)}`;
  return `${revisions} · ${byteSize(storedBytesOf(value).length)}`;
}

/** Two rows: revisions and size, then the lease and the changes while the key is shown. */
export function factRowsOf(live: LiveValue, stored: StoredValue, clock: Clock): readonly Row[] {
  const isFresh = live.changedMs > 0 && clock.nowMs - live.changedMs < 2_000;
  return [
    [span(storedText(stored), isFresh ? 'changed' : 'dim')],
    [span(`${leaseText(stored, live.lease, clock)}${changesText(live, clock)}`, isFresh ? 'changed' : 'dim')],
  ];
}

/** `3 of 17 revisions · history from rev 28,900,112 (compacted before)`, shorter in narrow panes. */
function pastText({ steps, at, end, failure, origin }: PastState, columns: number): string {
  const edges = addOrigin(pastEndTexts(end, failure), end, origin);
  if (steps.length === 0) {
    return chooseFittingText(addPrefix('no revisions · ', edges), columns);
  }
  const position = `${formatNumber(at + 1)} of ${formatNumber(steps.length)}`;
  const long = `${position} ${steps.length === 1 ? 'revision' : 'revisions'} · ${edges[0]}`;
  return chooseFittingText([long, ...addPrefix(`${position} · `, edges)], columns);
}

type Texts = readonly [string, ...string[]];

const addPrefix = (prefix: string, [first, ...others]: Texts): Texts => [
  `${prefix}${first}`,
  ...others.map((each) => `${prefix}${each}`),
];

/** The beginning of the WAL takes the place of the compaction. The text of any other end is unchanged. */
function addOrigin(texts: Texts, end: PastState['end'], origin: PastState['origin']): Texts {
  if (origin === undefined) {
    return texts;
  }
  const isAtBeginning =
    end?.kind === 'compacted' || (end?.kind === 'created' && end.unseen === 0 && end.oldest > 1);
  const short = texts.at(-1) ?? '';
  return isAtBeginning
    ? [origin.text, `from the WAL, ${origin.since}`, `WAL ${origin.since}`]
    : [`${texts[0]} · ${origin.text}`, `${short} · from the WAL`, short];
}

function pastEndTexts(end: PastState['end'], failure: string | undefined): Texts {
  if (failure !== undefined) {
    return [`reading failed: ${safeText(failure)}`];
  }
  if (end === undefined) {
    return ['reading …'];
  }
  return end.kind === 'full' ? ['older ones are not kept here'] : endTexts(end);
}

/** True if the key was written or deleted after its history was read. */
export function hasMovedOn({ steps: [newest] }: PastState, { content, upcoming }: LiveValue): boolean {
  if (newest === undefined) {
    return false;
  }
  const revision = revisionOf(newest);
  if (content.kind === 'deleted') {
    return content.revision > revision;
  }
  const known = upcoming.at(-1) ?? (content.kind === 'present' ? content.stored : undefined);
  return known !== undefined && known.modRevision > revision;
}

/** Two rows: the facts of the revision, then its position in the history. */
export function pastRowsOf(past: PastState, columns: number, { nowMs }: Clock): readonly Row[] {
  const { content } = past;
  const lease = content.kind === 'present' ? content.stored.lease : 0n;
  const facts =
    content.kind === 'present'
      ? [span(`${storedText(content.stored)}${lease === 0n ? '' : ` · lease ${hexLease(lease)}`}`, 'dim')]
      : [];
  const step = past.steps[past.at];
  const user = step && past.bypassUsers?.get(revisionOf(step));
  const bypass = user === undefined ? [] : [span(`${bypassWords}, by ${user}  `, 'warning')];
  const afterMs = step && past.times?.get(revisionOf(step));
  const time = afterMs === undefined ? [] : [span(`>${formatDatedTime(afterMs, nowMs)}  `, 'accent')];
  return [[...bypass, ...time, ...facts], [span(pastText(past, columns), 'accent')]];
}

/** `kubectl -n default get pod web-1 -o yaml`, cut if too long. `K` copies all of it. */
function kubectlRow(line: string, columns: number): Row {
  return [span(cutEnd(safeText(line), columns), 'dim')];
}

/** `owner ReplicaSet web-7d · o goes there`, or `o lists them` if there are several. */
function ownersRow(state: ValueState, columns: number): Row {
  const { references, total } = shownOwners(state);
  const isOne = total === 1;
  const names = references.map(ownerName).join(', ');
  const isLooking = state.owners !== undefined && state.owners.fates === undefined;
  const way = isLooking ? 'searching …' : isOne ? 'o goes there' : 'o lists them';
  const label = isOne ? 'owner ' : `${formatNumber(total)} owners: `;
  const room = columns - cellWidth(label) - cellWidth(way) - 3;
  return [span(label, 'dim'), span(cutEnd(names, Math.max(8, room)), 'accent'), span(` · ${way}`, 'dim')];
}

/** The encryption key of the object, the `kubectl` command for it, and its owners. */
export function kubeRowsOf(state: ValueState, { columns, rows }: PaneSize): readonly Row[] {
  const { storage, kubectl, owners } = factLines(state, rows);
  return [
    ...(storage === undefined ? [] : [[span(cutMiddle(safeText(storage), columns), 'dim')]]),
    ...(kubectl === undefined ? [] : [kubectlRow(kubectl, columns)]),
    ...(owners ? [ownersRow(state, columns)] : []),
  ];
}
