import assert from 'node:assert/strict';
import { observe } from '../../../../source/host/observe.js';
import type { Services } from '../../../../source/inspector/effects/services.js';
import { runMembersEffect } from '../../../../source/inspector/members/effects/run.js';
import type { MembersEvent } from '../../../../source/inspector/members/reduce.js';
import type { HostReport } from '../../../../source/triage/collect/host/host-report.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { test } from '../../../support/untimed-test.js';

type Probed = Extract<MembersEvent, { type: 'probed' }>;

test('a gap stays open while its result is reused, and closes when the host is read again', async (t) => {
  const home = await emptyFolder(t);
  const failure = Object.assign(new Error('I/O error'), { code: 'EIO' });
  let [nowMs, isBroken, reads] = [1_000, true, 0];
  const examineHost: HostReport['examineHost'] = async (_evidence, configured) => {
    reads += 1;
    const reading = isBroken ? Promise.reject(failure) : Promise.resolve(undefined);
    await observe({ probe: 'reading the clock', hides: 'host' }, reading);
    return configured;
  };
  const services: Services = {
    client: new FakeClient(demoCluster).up(),
    signal: t.signal,
    environment: { XDG_STATE_HOME: home, XDG_CONFIG_HOME: home },
    readHost: async () => ({ examineHost, installations: [] }) as unknown as HostReport,
    nowMs: () => nowMs,
    after: () => () => {},
  };
  let last: Probed | undefined;
  const probe = async () => {
    const effect = {
      type: 'probe',
      previous: last?.evidence,
      rereadsCertificates: false,
      isLive: false,
    } as const;
    last = await new Promise<Probed>((resolve) =>
      runMembersEffect(effect, services, (event) => event.type === 'probed' && resolve(event)),
    );
    return { reads, gaps: last.gaps.length };
  };
  assert.deepEqual(await probe(), { reads: 1, gaps: 1 });
  assert.deepEqual(await probe(), { reads: 2, gaps: 1 }, 'the next probe tries again');
  isBroken = false;
  assert.deepEqual(await probe(), { reads: 2, gaps: 1 });
  nowMs += 60_000;
  assert.deepEqual(await probe(), { reads: 3, gaps: 0 });
});
