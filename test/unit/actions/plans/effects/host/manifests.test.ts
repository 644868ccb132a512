/** The manifests and mirror pods are from a real master. */

import assert from 'node:assert/strict';
import { promises } from 'node:fs';
import { mkdir, stat, utimes } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';
import type { HostEffect } from '../../../../../../source/etcd/distributions/steps/host-effect.js';
import { renderPlain } from '../../../../../../source/messages/render.js';
import { keyOf, manifestOf, mirrorOf, writeDatabase } from '../../../../../support/hosts/mirror-pods.js';
import { clusterOf, hostOf, membersOf } from '../../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks, assertObjections, type Expected } from '../assert-checks.js';
import { checkOnHost, createHost, type HostScene } from './example-hosts.js';

const directory = '/etc/kubernetes/manifests';
const scheduler = 'kube-scheduler';
const [schedulerFile, etcdFile] = [`${directory}/${scheduler}.yaml`, `${directory}/etcd.yaml`];
const { etcd } = hostOf({ installation: { kind: 'kubeadm', manifest: etcdFile } });

const original = manifestOf(scheduler);
const edited = original.replace('--leader-elect=true', '--leader-elect=false');
const unrecordedUid = 'f'.repeat(32);

const uidOf = (program: string): string =>
  /kubernetes\.io\/config\.hash..([\da-f]{32})/su.exec(mirrorOf(program).toString('latin1'))?.[1] ??
  assert.fail();

interface Runs {
  /** The programs whose mirror pods are in the data. */
  readonly recorded?: readonly string[];
  /** The uid with which each program has started last, according to the pod logs. */
  readonly started?: Readonly<Record<string, string>>;
  readonly startedAt?: Date;
}

async function createMaster(t: TestContext, files: Readonly<Record<string, string>>, runs: Runs = {}) {
  const {
    recorded = [scheduler],
    started = { [scheduler]: uidOf(scheduler) },
    startedAt = new Date(1_000),
  } = runs;
  const host = await createHost(t, { '/proc/sys/kernel/hostname': 'm1\n', ...files });
  for (const [program, uid] of Object.entries(started)) {
    const pod = `/var/log/pods/kube-system_${program}-m1_${uid}`;
    await host.write({ [`${pod}/${program}/0.log`]: '2026-01-01T00:00:01.0Z stderr F runs\n' });
    await utimes(`${host.root}${pod}`, startedAt, startedAt);
  }
  await mkdir(`${host.root}/var/lib/etcd/member/snap`, { recursive: true });
  const pairs = recorded.map((program) => ({ key: keyOf(program), value: mirrorOf(program) }));
  await writeDatabase(`${host.root}/var/lib/etcd/member/snap/db`, pairs);
  const check = (effects: HostEffect | readonly HostEffect[], scene: HostScene = {}) =>
    host.check(effects, { etcd, ...scene });
  /** Checks a manifest that was moved to /tmp, two hours later unless `ageMs` says otherwise. */
  const checkMoved = async ({ ageMs = 7_200_000, ...scene }: HostScene & { readonly ageMs?: number } = {}) =>
    check(install(moved), { nowMs: (await stat(`${host.root}${moved}`)).ctimeMs + ageMs, ...scene });
  return { check, checkMoved };
}

const moved = `/tmp/${scheduler}.yaml`;
const install = (file: string, program = scheduler): HostEffect => ({
  kind: 'installs-manifest',
  program,
  file,
});

test('a manifest that ran last is put back, with a caution if it was moved within the last hour', async (t) => {
  const { checkMoved } = await createMaster(t, { [moved]: original });
  assertChecks(await checkMoved({ ageMs: 3_600_000 }), [
    'passed',
    /^\/tmp\/kube-scheduler\.yaml, moved 60m ago, equals the last run of kube-scheduler$/u,
  ]);
  assertChecks(
    await checkMoved({ ageMs: 3_599_999 }),
    ['passed', /moved 59m/u],
    ['caution', /within the last hour.*ask first/u],
  );
});

test('a manifest from a place where no copies are searched has no age', async (t) => {
  const { check } = await createMaster(t, { '/srv/good.yaml': original, '/srv/bad.yaml': edited });
  assertChecks(await check(install('/srv/good.yaml')), ['passed', /^\/srv\/good\.yaml equals the last run/u]);
  assertChecks(await check(install('/srv/bad.yaml')), [
    'doubt unproven-manifest',
    /is false, and was true$/u,
  ]);
});

test('a manifest that differs from the last run is a doubt, which names the other current copies', async (t) => {
  const { checkMoved } = await createMaster(t, {
    [moved]: edited,
    [`/root/${scheduler}.yaml`]: original,
    [`/var/tmp/${scheduler}.yaml`]: edited,
    [`/etc/kubernetes/tmp/kubeadm-backup-manifests-1/${scheduler}.yaml`]: original,
  });
  assertChecks(await checkMoved(), [
    'doubt unproven-manifest',
    /^\/tmp\/.*--leader-elect is false, and was true\. It was moved 120m ago\. Other copies differ from it: \/root\/kube-scheduler\.yaml$/u,
  ]);
});

test('the only copy needs no record after a choice of other data, or if it is a controller’s', async (t) => {
  const unproven: Expected = ['doubt unproven-manifest', /nothing proves that \/tmp\/kube-scheduler\.yaml/u];
  const [api, apiFile] = ['kube-apiserver', '/tmp/kube-apiserver.yaml'];
  const only = await createMaster(t, { [moved]: original, [apiFile]: manifestOf(api) }, { recorded: [] });
  assertChecks(await only.checkMoved(), ['caution', /nothing proves .* moved 120m ago$/u]);
  assertChecks(await only.check(install(apiFile, api)), ['doubt unproven-manifest', /nothing proves/u]);
  assertChecks(await only.check(install(apiFile, api), { hasChoice: true }), ['caution', /nothing proves/u]);
  const several = await createMaster(
    t,
    { [moved]: original, [`/root/${scheduler}.yaml`]: edited },
    { recorded: [] },
  );
  assertChecks(await several.checkMoved(), unproven);
  assertChecks(await several.checkMoved({ hasChoice: true }), unproven);
  const differing = await createMaster(t, { [moved]: edited });
  assertChecks(await differing.checkMoved({ hasChoice: true }), ['doubt unproven-manifest', /differs/u]);
});

test('a search for the mirror pod that times out is a doubt, but no evidence of a change', async (t) => {
  const master = await createMaster(t, { [moved]: edited });
  const listInconclusive = async () =>
    (await master.checkMoved()).map((each) => [each.doubt, each.isInconclusive]);
  assert.deepEqual(await listInconclusive(), [['unproven-manifest', undefined]]);
  t.mock.method(AbortSignal, 'timeout', () => AbortSignal.abort());
  assert.deepEqual(await listInconclusive(), [['unproven-manifest', true]]);
});

test('next to an unreadable directory, only a parked manifest counts as the only copy', async (t) => {
  const parked = '/etc/kubernetes/etcd.yaml.stopped';
  const master = await createMaster(t, { [moved]: original, [parked]: manifestOf('etcd') }, { recorded: [] });
  const { readdir } = promises;
  const error = Object.assign(new Error('i/o error'), { code: 'EIO' });
  const { mock } = t.mock.method(promises, 'readdir', (...args: Parameters<typeof readdir>) =>
    String(args[0]).endsWith('/home') ? Promise.reject(error) : readdir(...args),
  );
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  assertChecks(await master.checkMoved(), ['doubt unproven-manifest', /could not read \/home \(EIO\)$/u]);
  assertChecks(await master.check(install(parked, 'etcd'), { hasChoice: true }), [
    'caution',
    /nothing proves/u,
  ]);
});

test('the operator can cancel the search for the last run', async (t) => {
  const { checkMoved } = await createMaster(t, { [moved]: original });
  await assert.rejects(checkMoved({ signal: AbortSignal.abort(new Error('cancelled')) }), /cancelled/u);
});

const removeCopy = { kind: 'removes-manifest', program: scheduler, file: schedulerFile } as const;

test('a copy leaves without a doubt if the file that stays runs now, or has worked', async (t) => {
  const check = async (own: string, copy: string) => {
    const files = {
      [schedulerFile]: own,
      [`${schedulerFile}.bak`]: copy,
      [`${directory}/z.yaml`]: manifestOf('etcd'),
    };
    return (await createMaster(t, files, { started: { [scheduler]: unrecordedUid } })).check(removeCopy);
  };
  assertChecks(await check(edited, edited), ['passed', /scheduler\.yaml stays, .* runs from now/u]);
  assertChecks(await check(original, edited), [
    'passed',
    /scheduler\.yaml stays, .* last run of kube-scheduler that worked/u,
  ]);
  assertChecks(await check(edited, original), [
    'doubt unproven-manifest',
    /--leader-elect is false, and was true/u,
  ]);
  assertChecks(await check('not a pod', original), ['doubt unproven-manifest', /scheduler\.yaml/u]);
});

const restart = { kind: 'restarts-member' } as const;

test('etcd is not stopped while a valid copy of its manifest would start it again', async (t) => {
  const withoutVolumes = manifestOf('etcd').replace(/^ {2}volumes:.*?(?=^status)/msu, '');
  const files = {
    [etcdFile]: manifestOf('etcd'),
    [`${etcdFile}.broken`]: withoutVolumes,
    [schedulerFile]: original,
  };
  assertChecks(await (await createMaster(t, files)).check(restart));
  const { check } = await createMaster(t, { ...files, [`${etcdFile}.bak`]: manifestOf('etcd') });
  assertChecks(await check(restart), [
    'failed',
    /start it again from \/etc\/kubernetes\/manifests\/etcd\.yaml\.bak: first move/u,
  ]);
  assertObjections(await check([removeCopy, restart]));
  assertChecks(await check(restart, { etcd: hostOf().etcd }));
  assertChecks(await (await createMaster(t, { [schedulerFile]: original })).check(restart));
});

const startKubelet = { kind: 'starts-kubelet' } as const;

test('the start of the kubelet is a doubt if it would stop a running etcd whose manifest was moved', async () => {
  const cluster = clusterOf(membersOf(3), { host: hostOf() });
  const parked = hostOf({ parkedManifest: '/root/etcd.yaml' }).etcd;
  const listStops = async (scene: HostScene, ...effects: readonly HostEffect[]) =>
    (await checkOnHost([startKubelet, ...effects], scene)).filter(({ text }) =>
      renderPlain(text).includes('will stop etcd'),
    );
  const stops: Expected = ['doubt unproven-manifest', /moved to \/root\/etcd\.yaml/u];
  assertChecks(await listStops({ cluster, etcd: parked }), stops);
  assertChecks(await listStops({ cluster, etcd: parked }, install(moved)), stops);
  assertChecks(await listStops({ cluster, etcd: parked }, { ...removeCopy, program: 'etcd' }), stops);
  assertChecks(await listStops({ cluster, etcd: parked }, install('/root/etcd.yaml', 'etcd')));
  assertChecks(await listStops({ cluster, etcd }));
  assertChecks(await listStops({ cluster }));
  assertChecks(await listStops({ etcd: parked }));
  assertChecks(await listStops({ cluster: clusterOf(membersOf(3)), etcd: parked }));
});

test('the start of the kubelet is a doubt if a manifest was edited after the last start of its pod', async (t) => {
  const check = async (text: string, runs?: Runs) =>
    (
      await createMaster(
        t,
        { [schedulerFile]: text, [`${directory}/z.yaml`]: manifestOf('kube-apiserver') },
        runs,
      )
    ).check(startKubelet);
  assertChecks(await check(edited), [
    'doubt unproven-manifest',
    /will apply a manifest that was changed: .*kube-scheduler\.yaml .*--leader-elect is false, and was true/u,
  ]);
  assertChecks(await check(original));
  assertChecks(await check(edited, { startedAt: new Date('2100-01-01') }));
  assertChecks(await check(edited, { started: {} }));
});

test("a last run without a mirror pod is a doubt only for etcd's manifest, which can name other data", async (t) => {
  const files = { [etcdFile]: manifestOf('etcd'), [schedulerFile]: original };
  const started = { etcd: unrecordedUid, [scheduler]: unrecordedUid };
  const superseded = await createMaster(t, files, { recorded: ['etcd', scheduler], started });
  assertChecks(await superseded.check(startKubelet), [
    'doubt unproven-manifest',
    /etcd\.yaml may be an old copy/u,
  ]);
  assertChecks(await (await createMaster(t, files, { recorded: [], started })).check(startKubelet));
});
