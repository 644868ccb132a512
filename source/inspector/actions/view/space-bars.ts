import type { FileSizes, SizeChange } from '../../../actions/plans/steps.js';
import { fit, fitRight } from '../../../base/text/cells.js';
import { byteSize } from '../../../base/text/quantities.js';
import type { Row, Tone } from '../../../base/text/row.js';
import { rowWidth, span } from '../../../base/text/rows.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { findRespondingMembers, memberLabel } from '../../../triage/evidence/cluster/responding-members.js';
import { measureQuotaUse } from '../../../triage/evidence/cluster/storage.js';
import { columnWidth } from '../../components/table.js';
import type { CurrentKeys } from '../../state/current-keys.js';

/** The file of a member. `sizes` is undefined if the member did not report them. */
interface Bar {
  readonly name: string;
  readonly sizes: FileSizes | undefined;
  readonly before: FileSizes | undefined;
  readonly quota: number | undefined;
}

/**
 * Draws a bar for each member, and the legend. The full width is the quota, as in the overview, or else the largest file.
 * @param changes the sizes that a run has reported since `evidence`. Undefined outside a run
 */
export function spaceBarRows(
  evidence: ClusterEvidence,
  currentKeys: CurrentKeys,
  width: number,
  changes?: readonly SizeChange[],
): readonly Row[] {
  const bars = listBars(evidence, changes);
  const largest = Math.max(
    1,
    ...bars.map(({ sizes, before }) => Math.max(sizes?.dbSize ?? 0, before?.dbSize ?? 0)),
  );
  const quotas = bars.map(({ quota = 0 }) => quota);
  const scale = Math.max(largest, ...quotas);
  const nameWidth = columnWidth(
    bars.map(({ name }) => name),
    2,
    22,
  );
  const sizeWidth = changes === undefined ? 9 : 19;
  const barWidth = Math.max(4, width - nameWidth - sizeWidth - 2);
  const keyBytes = currentKeys.kind === 'measured' ? currentKeys.bytes : undefined;
  const rows = bars.map(({ name, sizes, before }, index): Row => {
    const label = span(`${fit(name, nameWidth)}  `);
    if (sizes === undefined) {
      return [label, span('unknown: no status', 'warning')];
    }
    const bar = drawBar(splitFile(sizes, keyBytes), quotas[index] ?? 0, barWidth / scale);
    const isShrunk = before !== undefined && before.dbSize !== sizes.dbSize;
    const size = `${isShrunk ? `${byteSize(before.dbSize)} → ` : ''}${byteSize(sizes.dbSize)}`;
    return [
      label,
      ...bar,
      span(fitRight(size, barWidth + sizeWidth - rowWidth(bar)), isShrunk ? 'ok' : 'plain', true),
    ];
  });
  const [fullest] = bars.flatMap(({ sizes }) => sizes ?? []).toSorted((a, b) => b.dbSize - a.dbSize);
  if (fullest === undefined) {
    return rows;
  }
  const legend = [
    ...splitFile(fullest, keyBytes).flatMap(({ sign, tone, name, bytes }) => [
      span(sign, tone),
      span(` ${name} ${byteSize(bytes)}  `, 'dim'),
    ]),
    ...(quotas.some((quota) => quota > fullest.dbSize) ? [span('· quota', 'dim')] : []),
  ];
  const indent = Math.max(0, Math.min(nameWidth + 2, width - rowWidth(legend)));
  return [...rows, [span(' '.repeat(indent)), ...legend]];
}

function listBars(evidence: ClusterEvidence, changes: readonly SizeChange[] | undefined): readonly Bar[] {
  const responding = findRespondingMembers(evidence);
  return evidence.members.map((member) => {
    const label = memberLabel(member);
    const found = responding.find((each) => each.member === member);
    const status = found?.status;
    const change = changes?.find((each) => each.member === label);
    // A run moves the leadership.
    const isLeader = changes === undefined && status !== undefined && status.leader === status.memberId;
    return {
      name: isLeader && evidence.members.length > 1 ? `${label} leader` : label,
      sizes: change?.after ?? (status && { dbSize: status.dbSize, inUse: status.dbSizeInUse }),
      before: change?.before,
      quota: found && measureQuotaUse(found)?.bytes,
    };
  });
}

interface Part {
  readonly name: string;
  readonly sign: string;
  readonly tone: Tone;
  readonly bytes: number;
}

/** Uses the same tones as the overview's Space tile. */
function splitFile({ dbSize, inUse }: FileSizes, keyBytes: number | undefined): readonly Part[] {
  const used = { sign: '█', tone: 'accent' } as const;
  if (inUse === undefined) {
    return [{ ...used, name: 'file', bytes: dbSize }];
  }
  const free = { name: 'free', sign: '░', tone: 'ok', bytes: Math.max(0, dbSize - inUse) } as const;
  return keyBytes === undefined
    ? [{ ...used, name: 'in use', bytes: inUse }, free]
    : [
        { ...used, name: 'keys', bytes: Math.min(inUse, keyBytes) },
        { name: 'history, overhead', sign: '▒', tone: 'number', bytes: Math.max(0, inUse - keyBytes) },
        free,
      ];
}

/** Rounds the ends of the parts, so that their errors do not add up. The first part is always visible. */
function drawBar(parts: readonly Part[], quota: number, cellsPerByte: number): Row {
  let [bytes, cells] = [0, 0];
  const rest: Part = { name: '', sign: '·', tone: 'dim', bytes: 0 };
  return [...parts, rest].map((part) => {
    bytes = part === rest ? Math.max(bytes, quota) : bytes + part.bytes;
    const start = cells;
    cells = Math.max(1, Math.round(bytes * cellsPerByte));
    return span(part.sign.repeat(cells - start), part.tone);
  });
}
