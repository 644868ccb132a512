import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureClients } from '../../../../source/triage/collect/load/connections.js';
import { averageSteps, type LoadStep } from '../../../../source/triage/evidence/load/cluster-load.js';
import { summarizeLoad } from '../../../../source/triage/report/load-table.js';

const sample = (atMs: number, sent: Readonly<Record<string, number>>) => ({
  atMs,
  connections: new Map(
    Object.entries(sent).map(([ends, sentBytes]) => [
      ends,
      { name: '10.0.0.7', owner: undefined, isOwn: ends === 'own', sentBytes, receivedBytes: 0 },
    ]),
  ),
});

test('new connections and reused ports count from zero, and our own connections are left out', () => {
  const earlier = sample(0, { kept: 1_000, reused: 9_000, closed: 500, own: 0 });
  const later = sample(2_000, { kept: 1_100, reused: 20, opened: 80, own: 7_000 });
  assert.deepEqual(measureClients(earlier, later), [
    { name: '10.0.0.7', owner: undefined, connections: 3, sentBytes: 100, receivedBytes: 0 },
  ]);
  assert.deepEqual(measureClients({ ...sample(0, {}), problem: 'no ss' }, later), []);
});

test('traffic that no sampled connection carried is unattributed', () => {
  const createStep = (seconds: number, byEtcd: number, byClient: number): LoadStep => {
    const unknown = {
      calls: undefined,
      peerSentBytes: undefined,
      peerReceivedBytes: undefined,
      cpuCores: undefined,
    };
    return {
      seconds,
      members: [
        { name: 'm1', load: { ...unknown, seconds, clientSentBytes: byEtcd, clientReceivedBytes: 0 } },
      ],
      clients: measureClients(sample(0, {}), sample(1_000, { kept: byClient })),
    };
  };
  const load = averageSteps([createStep(1, 400, 400), createStep(3, 4_000, 0)]);
  assert.deepEqual([load.sentBytes, load.clients[0]?.sentBytes, load.unattributedBytes], [3_100, 100, 3_000]);
  assert.equal(load.requests, undefined);
  assert.match(summarizeLoad(load, 'client'), /^100 B\/s sent/u, 'the sum of the rows');
  assert.match(summarizeLoad({ ...load, clients: [] }, 'client'), /^3\.1 kB\/s sent/u, 'no client was read');
  assert.match(summarizeLoad(load, 'method'), /^3\.1 kB\/s sent/u);
});
