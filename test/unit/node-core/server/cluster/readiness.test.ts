import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../../../../node-core/ports/clock.js';
import { realClock } from '../../../../../node-core/ports/real-clock.js';
import { RangeRequest } from '../../../../../proto/generated/etcdserverpb.js';
import { eventually } from '../../../../support/eventually.js';
import { keepingAlive } from '../../../../support/node-core/test-member.js';
import { enableAuth } from '../../storage/auth/logins.js';
import { clusterToken, startOn, Wire } from './wire.js';

const speed = 100;
const fastClock: Clock = {
  ...realClock,
  monotonicMs: () => realClock.monotonicMs() * speed,
  startTimer: (delayMs, action) => keepingAlive(realClock).startTimer(delayMs / speed, action),
};

test('a member that has not heard from its cluster does not serve, and can be stopped', async (t) => {
  const stopping = new AbortController();
  let failures = 0;
  const starting = startOn(t, new Wire(), 'm3', {
    founder: {
      name: 'm3',
      peerUrls: ['http://m3:2380'],
      clusterToken,
      joined: { clusterId: 1n, memberId: 3n },
    },
    clock: fastClock,
    signal: stopping.signal,
    logger: (_, message) => {
      failures += Number(message.startsWith('failed to publish local member'));
    },
  });
  await eventually('it has waited for two request timeouts', () => failures >= 2);
  stopping.abort();
  await assert.rejects(starting, { name: 'AbortError' });
});

test('a member that has served before serves without a quorum, and requires a login', async (t) => {
  const wire = new Wire();
  const [first, second] = await Promise.all([startOn(t, wire, 'm1'), startOn(t, wire, 'm2')]);
  await enableAuth(first.member);
  await Promise.all([first.stop(), second.stop()]);
  const { member } = await startOn(t, wire, 'm1', { directory: first.directory, clock: fastClock });
  const read = RangeRequest.create({ key: Buffer.from('a'), serializable: true });
  assert.throws(() => member.range(read), { failure: 'user-empty' });
});
