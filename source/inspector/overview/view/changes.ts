import { toBytes } from '../../../base/bytes/byte-string.js';
import { cutMiddle } from '../../../base/text/cells.js';
import { clockTime } from '../../../base/text/quantities.js';
import type { Row } from '../../../base/text/row.js';
import { span } from '../../../base/text/rows.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { findIdentifyingValue } from '../../../keyspace/watch/changed-object.js';
import { describeChange } from '../../../keyspace/watch/describe-change.js';
import type { LoggedChange } from '../../../keyspace/watch/log-entry.js';
import { previewText } from '../../../keyspace/watch/preview.js';
import { nameStore } from '../../../triage/etcd/sql-store/store.js';
import { changeSigns } from '../../components/change-signs.js';
import { keyName } from '../../components/key-name.js';
import { isCutOff, type LatestChanges, type OverviewState } from '../state.js';
import { createSummary, type Item, rankFine, type Section, type Statement } from './item.js';

const toWatch = { type: 'focus', pane: 'watch' } as const;

const keyPrefix = 'change ';

/** The newest change comes first. The selected one stays, however many come after it. */
export function changesSection(state: OverviewState, width: number, rows: number): Section {
  const { changes, selected } = state;
  const held = selected?.startsWith(keyPrefix) === true ? [Number(selected.slice(keyPrefix.length))] : [];
  const numbers = new Set([...(changes?.numbers.slice(0, rows) ?? []), ...held]);
  const items = [...numbers].flatMap((number, index): readonly Item[] => {
    if (changes?.log.peek(number)?.kind !== 'change') {
      return [];
    }
    const draw = (): readonly Row[] => {
      const entry = changes.log.at(number);
      return [entry?.kind === 'change' ? changeRow(entry, width) : []];
    };
    const link = { hint: 'show it', intents: [{ type: 'select-change', number }, toWatch] } as const;
    return [{ key: `${keyPrefix}${number}`, rows: [[]], draw, rank: rankFine(index, 3), link }];
  });
  const summary = describeStream(state, items.length > 0);
  return {
    label: 'Changes',
    items: [createSummary('changes', summary, width, { hint: 'watch', intents: [toWatch] }), ...items],
  };
}

function describeStream(state: OverviewState, hasChanges: boolean): Statement {
  const { changes, file } = state;
  if (isCutOff(state)) {
    return {
      severity: 'unknown',
      text: `${hasChanges ? 'stale' : 'unknown'}: ${nameStore(state.evidence)} does not respond`,
    };
  }
  if (changes?.isLive !== true) {
    const problem = changes?.problem;
    return {
      severity: 'unknown',
      text: problem === undefined ? 'starting' : `unknown: ${safeText(problem)}`,
    };
  }
  const scope = changes.prefix === '' ? '' : ` below ${keyText(toBytes(changes.prefix))}`;
  if (file !== undefined) {
    return {
      severity: 'ok',
      text: `${hasChanges ? 'the last ones in' : 'none at the end of'} the file${scope}`,
    };
  }
  return { severity: 'ok', text: `live${scope}${hasChanges ? '' : describeSilence(changes, state)}` };
}

function describeSilence({ log }: LatestChanges, { kubernetes }: OverviewState): string {
  const first = log.at(log.first);
  const since = first?.kind === 'started' ? `since ${clockTime(first.atMs)}` : 'lately';
  return `, none ${since}${kubernetes.kind === 'judged' ? '; leases are hidden' : ''}`;
}

/** No screen shows more, and etcd takes keys of a megabyte. */
const keyBytesMax = 1_024;

function changeRow(change: LoggedChange, width: number): Row {
  const { key, head, size, type, atMs, isReplayed } = change;
  const [sign, tone] = changeSigns[type];
  const { resource, name } = keyName(key.slice(0, keyBytesMax), findIdentifyingValue(change));
  const words = describeChange(change);
  const preview = words !== undefined || size === undefined ? '' : previewText(key, head, size, change.after);
  return [
    span(isReplayed === true ? '  ' : `  ${clockTime(atMs)} `, 'dim'),
    span(`${sign} `, tone, true),
    span(resource === undefined ? '' : `${cutMiddle(resource, 20)} `, 'dim'),
    span(`${cutMiddle(name, Math.max(20, Math.floor(width / 2.5)))}  `, 'key'),
    span(words?.parts.join(' · ') ?? ''),
    span(words?.writer ? `  by ${words.writer}` : preview, 'dim'),
  ];
}
