import assert from 'node:assert/strict';
import type { PlanCheck } from '../../../../../../source/actions/plans/plan.js';
import { isDataInUse } from '../../../../../../source/actions/rescue/data-in-use.js';
import { keyOf } from '../../../../../../source/etcd/distributions/installation.js';
import type { HostEffect } from '../../../../../../source/etcd/distributions/steps/host-effect.js';
import { machineHostFiles } from '../../../../../../source/host/host-files.js';
import type { ClusterEvidence } from '../../../../../../source/triage/evidence/cluster/evidence.js';
import { composeHost, containerOf } from '../../../../../support/triage/local-containers.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks, assertObjections } from '../assert-checks.js';
import { checkOnHost, createHost } from './example-hosts.js';

const start = { kind: 'starts-member' } as const;
const stopped = { state: 'stopped' } as const;
const listFailed = (checks: readonly PlanCheck[]) => checks.filter(({ result }) => result === 'failed');

test('the runtime stops only the member’s own container, and only if nothing else supervises it', async () => {
  const etcd = containerOf(1, 'running');
  const control = { kind: 'controls-container', runtime: 'docker', name: 'app-m1-1' } as const;
  assertChecks(await checkOnHost(control, { etcd }));
  assertChecks(await checkOnHost({ ...control, name: 'app-m2-1' }, { etcd }), [
    'failed',
    /app-m2-1 does not run this member/u,
  ]);
  assertChecks(await checkOnHost({ ...control, runtime: 'podman' }, { etcd }), [
    'failed',
    /does not run this member/u,
  ]);
  const container = { ...(etcd.container ?? assert.fail()), unit: 'store' };
  assertChecks(await checkOnHost(control, { etcd: { ...etcd, container } }), ['failed', /store\.service/u]);
  const handle = { ...control, log: { kind: 'file', path: '/log' }, canStop: false } as const;
  for (const installation of [{ kind: 'container', container: handle }, { kind: 'rke1' }] as const) {
    assertChecks(await checkOnHost(control, { etcd: { ...etcd, installation } }), [
      'failed',
      /would delete/u,
    ]);
  }
});

/** The record that Docker 20.10 writes. */
const describeContainer = (name: string, source: string, isRestarting = false) => ({
  [`/var/lib/docker/containers/id-${name}/config.v2.json`]: JSON.stringify({
    State: { Pid: 0, Running: isRestarting, Restarting: isRestarting },
    Name: `/${name}`,
    Path: '/usr/local/bin/etcd',
    Args: ['--data-dir=/data'],
    Config: { Image: 'quay.io/coreos/etcd:v3.5.21' },
    MountPoints: { '/data': { Source: source } },
  }),
  [`/var/lib/docker/containers/id-${name}/hostconfig.json`]: JSON.stringify({ AutoRemove: false }),
  [`${source}/.keep`]: '',
});

test('a container neither starts nor gets new data while another container retries on its data', async (t) => {
  const etcd = containerOf(1, 'stopped');
  for (const effect of [start, { kind: 'replaces-data' }] as const) {
    const check = async (source: string, isRestarting: boolean) => {
      const files = {
        ...describeContainer('app-m1-1', '/volumes/m1'),
        ...describeContainer('copy', source, isRestarting),
      };
      return listFailed(await (await createHost(t, files)).check(effect, { etcd }));
    };
    assertChecks(await check('/volumes/m1', true), ['failed', /container copy uses the data/u]);
    assertChecks(await check('/volumes/m1', false));
    assertChecks(await check('/volumes/m2', true));
  }
});

test('of two stopped members with one data directory, neither is started', async (t) => {
  const host = await createHost(t, describeContainer('app-m2-1', '/volumes/m1'));
  const cluster = composeHost(stopped, stopped, stopped);
  const check = async (state: 'stopped' | 'restarting') =>
    listFailed(await host.check(start, { cluster, etcd: containerOf(1, state) }));
  assertChecks(await check('stopped'), ['failed', /app-m2-1 has the same data directory/u]);
  assertChecks(await check('restarting'));
});

const survivor = { ...stopped, disjointFrom: [2, 3] };
const fresh = { revision: 2, disjointFrom: [1] };
const freshAndStopped = { ...fresh, ...stopped };

async function checkStartOf(ordinal: number, cluster: ClusterEvidence, ...effects: readonly HostEffect[]) {
  const member = keyOf(containerOf(ordinal, 'stopped'));
  const onMember = [...effects, start].map(
    (effect) => ({ kind: 'on-other-member', member, effects: [effect] }) as const,
  );
  return listFailed(await checkOnHost([{ kind: 'restarts-api-server' }, ...onMember], { cluster }));
}

test('no member starts next to members that began again, whether they serve, run or are stopped', async () => {
  assertChecks(await checkStartOf(1, composeHost(stopped, {}, {})));
  assertChecks(await checkStartOf(1, composeHost(survivor, fresh, fresh)), ['failed', /must not start/u]);
  assertChecks(await checkStartOf(1, composeHost(stopped, {}, stopped)));
  assertChecks(await checkStartOf(1, composeHost(survivor, fresh, freshAndStopped)), [
    'failed',
    /m2 runs on data with another history/u,
  ]);
  const looping = { ...fresh, state: 'restarting' } as const;
  assertChecks(await checkStartOf(1, composeHost(survivor, looping, looping)), [
    'failed',
    /m2 and m3 run on/u,
  ]);
  assertChecks(await checkStartOf(1, composeHost(stopped, stopped, stopped)));
  for (const ordinal of [1, 2]) {
    assertChecks(await checkStartOf(ordinal, composeHost(survivor, freshAndStopped, freshAndStopped)), [
      'failed',
      /has another history/u,
    ]);
  }
});

test('one stopped member that began again stays stopped, and does not hold up the others', async () => {
  const old = { ...stopped, disjointFrom: [3] };
  const cluster = composeHost(old, old, { ...stopped, revision: 2, disjointFrom: [1, 2] });
  assertChecks(await checkStartOf(1, cluster));
  assertChecks(await checkStartOf(3, cluster), ['failed', /data of m1 and m2/u]);
});

test('a member starts next to any history if an earlier step replaces its data', async () => {
  assertChecks(await checkStartOf(1, composeHost(survivor, fresh, fresh), { kind: 'replaces-data' }));
});

test('a step for another member fails if that member is gone', async () => {
  assertObjections(await checkStartOf(3, composeHost({}, {}, { state: 'removed' })), [
    'failed',
    /app-m3-1 is no longer/u,
  ]);
});

test('the data of a container in a restart loop is in use, although no process has it', async (t) => {
  for (const isRestarting of [true, false]) {
    const { root } = await createHost(t, describeContainer('app-m1-1', '/volumes/m1', isRestarting));
    const member = { directories: { data: `${root}/volumes/m1`, wal: undefined }, etcd: undefined };
    assert.equal(await isDataInUse(member, machineHostFiles(root)), isRestarting);
  }
});

test('data in the writable layer of a container is never replaced', async (t) => {
  const host = await createHost(t, {});
  const etcd = containerOf(1, 'stopped');
  const container = { ...(etcd.container ?? assert.fail()), dataInLayer: etcd.dataDirectory };
  assertChecks(listFailed(await host.check({ kind: 'replaces-data' }, { etcd })));
  assertChecks(listFailed(await host.check({ kind: 'replaces-data' }, { etcd: { ...etcd, container } })), [
    'failed',
    /app-m1-1 is in no volume.*copy \/volumes\/m1 to a volume/u,
  ]);
});
