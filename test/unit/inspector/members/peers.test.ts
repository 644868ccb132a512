import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText, rowWidth } from '../../../../source/base/text/rows.js';
import { initialMembers } from '../../../../source/inspector/members/reduce.js';
import { membersPane } from '../../../../source/inspector/members/view/pane.js';
import type { PeerRow } from '../../../../source/triage/evidence/peers/evidence.js';
import {
  clusterOf,
  hostOf,
  observed,
  probedAtMs,
  withMetrics,
} from '../../../support/triage/cluster-evidence.js';
import { memberResponse, rowOf } from '../../../support/triage/peer-table.js';

function draw(third: PeerRow, columns: number) {
  const peers = { rows: [rowOf(2, memberResponse, { isCalling: true }), third] };
  const hostChecks = { services: observed({ running: [], causes: [] }), peers };
  const evidence = clusterOf(
    [1, 2, 3].map((ordinal) => withMetrics(ordinal)),
    { host: hostOf(), hostChecks },
  );
  const { lines } = membersPane.view(
    { ...initialMembers, evidence },
    { columns, rows: 20 },
    { nowMs: probedAtMs },
  );
  assert.ok(lines.every(({ row }) => rowWidth(row) <= columns));
  return lines.map(({ row }) => rowText(row)).join('\n');
}

test('the table of peers takes the place of the graphs only while a path is broken', () => {
  for (const columns of [76, 116]) {
    assert.doesNotMatch(draw(rowOf(3), columns), /FROM THIS HOST/u);
    const text = draw(rowOf(3, { kind: 'hangs-up' }, { hasConnection: false }), columns);
    assert.match(text, /m2 .*✔ this cluster +✔ calls this host *\nm3 .*✖ hangs up after TLS/u);
    assert.doesNotMatch(text, /fsync|requests/u);
  }
});
