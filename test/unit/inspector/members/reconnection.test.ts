import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import type { Services } from '../../../../source/inspector/effects/services.js';
import { runMembersEffect } from '../../../../source/inspector/members/effects/run.js';
import { initialMembers, reduceMembers } from '../../../../source/inspector/members/reduce.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { test } from '../../../support/untimed-test.js';

test('a reconnection replaces a running probe only if the last probe found no member', () => {
  const event = {
    type: 'connection-changed',
    state: new FakeClient(demoCluster).up().connection,
    nowMs: 0,
  } as const;
  const listEffects = (failedProbes: number) =>
    reduceMembers({ ...initialMembers, isProbing: true, failedProbes }, event).effects.map(
      ({ type }) => type,
    );
  assert.deepEqual(listEffects(1), ['probe']);
  assert.deepEqual(listEffects(0), []);
});

test('a replaced probe reports nothing', async ({ signal }) => {
  const client = new FakeClient(demoCluster).up();
  const services: Services = { client, signal, environment: {}, nowMs: () => 0, after: () => () => {} };
  const effect = { type: 'probe', previous: undefined, rereadsCertificates: false, isLive: false } as const;
  const replaced: string[] = [];
  runMembersEffect(effect, services, ({ type }) => replaced.push(type));
  await new Promise((resolve) => runMembersEffect(effect, services, resolve));
  await turn();
  assert.deepEqual(replaced, []);
});
