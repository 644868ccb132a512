import assert from 'node:assert/strict';
import { prepareMirror } from '../../../../source/actions/copy/mirror-plan.js';
import type { CopyPlanningPorts, NamedSide } from '../../../../source/actions/copy/prepare-copy.js';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { test } from '../../../support/untimed-test.js';
import { assertRefusals } from '../plans/assert-refusals.js';

function sideOf(name: string, clusterId: bigint): NamedSide {
  const client: EtcdClient = new FakeClient({ ...demoCluster, clusterId, keys: {} }).up();
  return { name, client, prefix: '/a/' } as NamedSide;
}

/** Plans a mirror of `/a/` for a user that may read these keys on the target. */
async function check(mayWrite: boolean) {
  const [source, target] = [sideOf('old', 1n), sideOf('new', 2n)];
  const [key, rangeEnd] = [Buffer.from('/a/'), Buffer.from('/a0')];
  const grants = [{ key, rangeEnd, prefix: key, mayRead: true, mayWrite }];
  target.client.auth.limits = async () => ({ grants, inWords: 'the rights of ann' });
  const planned = await prepareMirror(
    {
      source,
      target,
      commands: { source: noCommandFlags, again: [] },
      isOnce: false,
      replaces: false,
      dropsLeases: false,
      operationsMax: 128,
      registryRoots: [],
      startRevision: demoCluster.revision + 1,
    },
    { signal: new AbortController().signal, nowMs: () => 0 } as CopyPlanningPorts,
  );
  assert.ok(planned.kind === 'plan', planned.kind);
  return planned.plan.checks;
}

test('a mirror is refused if the user may not write to the target', async () => {
  assertRefusals(await check(false), /\/a\/.* may not be written .*the rights of ann/u);
  assertRefusals(await check(true));
});
