import { fitRight } from '../../../../base/text/cells.js';
import { byteSize } from '../../../../base/text/quantities.js';
import type { Row, Tone } from '../../../../base/text/row.js';
import { span, spreadRow } from '../../../../base/text/rows.js';
import { findBytesInUse } from '../../../../etcd/client/capabilities.js';
import { findSign } from '../../../../triage/result/finding.js';
import { describeSize, type Size } from '../../../components/database-size.js';
import type { ScreenRoom } from '../../../components/screen-room.js';
import { sumCurrentKeys } from '../../current-keys.js';
import { type Fullness, notableBytes, readFullness } from '../../fullness.js';
import type { OverviewState } from '../../state.js';
import { gaugeRow } from '../graph.js';
import { type Link, linkToTriage, linkToUsage, snapshotLink } from '../links.js';
import { type Item, statementRows, type Tile } from '../tile.js';
import { judgeBackups } from '../verdicts.js';

export function spaceTile(state: OverviewState, room: ScreenRoom): Tile {
  const link = linkToUsage(state);
  const summary = describeSize(state);
  const fullness = state.file === undefined ? readFullness(state.evidence) : undefined;
  const parts = fullness === undefined ? [] : listParts(fullness, state);
  const gauge =
    fullness === undefined
      ? []
      : [{ key: 'size', rows: [sizeRow(fullness, parts, summary, room.columns)], link }];
  // A low tile keeps the largest part that an action can free.
  const shown =
    parts.length + 2 <= room.rows
      ? parts
      : parts
          .slice(1)
          .toSorted((a, b) => b.bytes - a.bytes)
          .slice(0, 1);
  const items = [...gauge, ...shown.map((part) => partItem(part, room.columns))];
  const backups = backupItems(state, { ...room, rows: Math.max(1, room.rows - items.length) });
  return { name: 'Space', summary, link, items: [...items, ...backups] };
}

interface Part {
  readonly name: string;
  readonly bytes: number;
  readonly isEstimate?: boolean;
  readonly tone: Tone;
  readonly link: Link;
}

const sizeWidth = 9;

function sizeRow({ dbSize }: Fullness, parts: readonly Part[], { ratio = 1 }: Size, width: number): Row {
  const shares = parts.map(
    ({ bytes, tone }) => [bytes < dbSize / 100 ? 0 : (ratio * bytes) / dbSize, tone] as const,
  );
  const isSplit = parts.length > 0 && ratio * width >= parts.length;
  return [
    ...gaugeRow(isSplit ? shares : [[ratio, 'accent']], width - sizeWidth),
    span(fitRight(byteSize(dbSize), sizeWidth), 'plain', true),
  ];
}

function partItem({ name, bytes, isEstimate, tone, link }: Part, width: number): Item {
  const size = span(`${isEstimate ? '~' : ''}${byteSize(bytes)}`);
  return { key: name, rows: [spreadRow([span('■ ', tone), span(name)], [size], width)], link };
}

function listParts(fullness: Fullness, state: OverviewState): readonly Part[] {
  const { dbSize, hasNoSpace } = fullness;
  const isSql = state.evidence?.sqlStore !== undefined;
  const inUse = findBytesInUse(fullness, !isSql);
  if (inUse === undefined) {
    return [];
  }
  const linkToAction = (command: string): Link =>
    isSql
      ? linkToTriage(undefined)
      : {
          hint: 'free space',
          intents: [
            { type: 'focus', pane: 'actions' },
            { type: 'suggest-action', commands: [hasNoSpace ? 'reclaim' : command] },
          ],
        };
  const old = estimateOldBytes(inUse, state);
  const used = { tone: 'accent', link: linkToUsage(state) } as const;
  const free: Part = {
    name: 'free pages',
    bytes: Math.max(0, dbSize - inUse),
    tone: 'ok',
    link: linkToAction('defrag'),
  };
  return old < (hasNoSpace ? dbSize / 10 : notableBytes)
    ? [{ ...used, name: 'in use', bytes: inUse }, free]
    : [
        { ...used, name: 'current keys', bytes: inUse - old, isEstimate: true },
        {
          name: 'old versions, overhead',
          bytes: old,
          isEstimate: true,
          tone: 'number',
          link: linkToAction('compact'),
        },
        free,
      ];
}

/** Returns the bytes in use that no key explains; 0 unless the current sizes of all keys are known. */
function estimateOldBytes(inUse: number, { usage }: OverviewState): number {
  const current = sumCurrentKeys(usage);
  return current.kind === 'measured' ? inUse - current.bytes : 0;
}

function backupItems(state: OverviewState, room: ScreenRoom): readonly Item[] {
  return (state.file === undefined && state.evidence !== undefined ? judgeBackups(state) : []).map(
    ({ severity, text, findings }) => {
      // The text is the title of a finding, which may be an ignored warning.
      const quoted = findings.find((each) => each.severity === severity);
      const statement = {
        severity,
        text: severity === 'unknown' && findings.length > 0 ? `backups ${text}` : text,
      };
      return {
        key: 'Backups',
        rows: statementRows(statement, room, quoted?.ignored ? findSign(quoted) : undefined),
        link: findings.length === 0 ? snapshotLink : linkToTriage(findings[0]),
      };
    },
  );
}
