/** The manifests and mirror pods are from a real master. */

import assert from 'node:assert/strict';
import { mkdirSync, utimesSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { deriveHostChecks } from '../../../../source/actions/plans/effects/derive-checks.js';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import type { HostEffect } from '../../../../source/etcd/distributions/steps/host-effect.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { comparePod } from '../../../../source/host/last-run/compare-pod.js';
import { parseYaml } from '../../../../source/host/yaml/read-yaml.js';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { compactJson } from '../../../../source/kubernetes/codec/print-json.js';
import { renderPlain } from '../../../../source/messages/render.js';
import { chooseMovedManifest } from '../../../../source/triage/collect/start/prove-manifest.js';
import { createHostTree } from '../../../support/hosts/host-tree.js';
import { keyOf, manifestOf, mirrorOf, programs, writeMember } from '../../../support/hosts/mirror-pods.js';
import { test } from '../../../support/untimed-test.js';

const directory = '/etc/kubernetes/manifests';
const uidOf = (program: string) =>
  /kubernetes\.io\/config\.hash..([\da-f]{32})/su.exec(mirrorOf(program).toString('latin1'))?.[1] ??
  assert.fail();

const logOf = (program: string, uid: string, second: number) => ({
  [`/var/log/pods/kube-system_${program}-m1_${uid}/${program}/0.log`]: `2026-01-01T00:00:0${second}.0Z stderr F runs\n`,
});

interface State {
  readonly files?: Readonly<Record<string, string>>;
  /** The programs whose manifests are not in place. */
  readonly moved?: readonly string[];
  readonly store?: 'database' | 'wal';
  readonly node?: string;
  readonly hasLogs?: boolean;
}

async function createMaster(
  t: TestContext,
  { files, moved = [], store = 'database', node, hasLogs = true }: State,
) {
  const tree = await createHostTree();
  t.after(tree.remove);
  const inPlace = programs.filter((each) => !moved.includes(each));
  await tree.write({
    '/proc/sys/kernel/hostname': 'M1\n',
    '/etc/kubernetes/pki/etcd/peer.crt': '',
    ...Object.fromEntries(inPlace.map((each) => [`${directory}/${each}.yaml`, manifestOf(each)])),
    ...(hasLogs && Object.assign({}, ...programs.map((each) => logOf(each, uidOf(each), 1)))),
    ...files,
  });
  const pairs = programs.map((each) => ({ key: keyOf(each, node), value: mirrorOf(each) }));
  await writeMember(`${tree.root}/var/lib/etcd/member`, { [store]: pairs });
  const open = async () => {
    const host = machineHostFiles(tree.root);
    return { host, etcd: await findMember(host), signal: t.signal };
  };
  const check = async (effect: HostEffect, hasChoice = false) => {
    const { host, etcd, signal } = await open();
    const context = {
      files: host,
      etcd,
      signal,
      environment: {},
      effects: [effect],
      nowMs: Date.now(),
      hasChoice,
    };
    const checks = await deriveHostChecks(context);
    return {
      doubts: checks.flatMap(({ doubt }) => doubt ?? []),
      text: checks.map(({ text }) => renderPlain(text)).join('\n'),
    };
  };
  return { tree, open, check };
}

const install = (program: string, file: string): HostEffect => ({ kind: 'installs-manifest', program, file });
const parked = (program: string, text = manifestOf(program)) => ({
  moved: [program],
  files: { [`/tmp/${program}.yaml`]: text },
});

for (const store of ['database', 'wal'] as const) {
  test(`the manifests that ran last are proven by their mirror pods in the ${store}`, async (t) => {
    for (const program of programs) {
      const { check } = await createMaster(t, { ...parked(program), store });
      const { doubts, text } = await check(install(program, `/tmp/${program}.yaml`));
      assert.deepEqual(doubts, [], text);
      assert.match(text, /moved .* ago/u);
    }
  });
}

test('the way in which a file is written does not count', async (t) => {
  const text = `\uFEFF# note\n${manifestOf('etcd').replace('cpu: 100m', 'cpu: 0.1').replace('hostNetwork: true', 'hostNetwork: yes')}`;
  const { check } = await createMaster(t, parked('etcd', text.replaceAll('\n', '\r\n')));
  assert.deepEqual((await check(install('etcd', '/tmp/etcd.yaml'))).doubts, []);
});

test('every changed value and every missing flag is a difference', () => {
  for (const program of programs) {
    const stored = describeValue(mirrorOf(program));
    const mirror = parseYaml(stored.kind === 'object' ? compactJson(stored.tree) : assert.fail());
    const lines = manifestOf(program).split('\n');
    const [from, to] = [lines.indexOf('spec:'), lines.indexOf('status: {}')];
    const differs = (edited: readonly string[]) =>
      comparePod(parseYaml(edited.join('\n')), mirror).length > 0;
    assert.ok(!differs(lines));
    for (const [index, line] of lines.entries()) {
      if (index > from && index < to && /(?:: |--.*=)\S+$/u.test(line) && !line.includes(' priority:')) {
        assert.ok(differs(lines.with(index, line.includes('- --') ? '' : `${line}1`)), line);
      }
    }
  }
});

test('the plan shows the differences, and no value that may be a secret', async (t) => {
  const edited = manifestOf('kube-scheduler')
    .replace('--leader-elect=true', '--leader-elect=false\n    - --token=hunter2')
    .replace('    image:', '    env: [{name: HTTPS_PROXY, value: "http://a:hunter2@proxy"}]\n    image:');
  const { check } = await createMaster(t, parked('kube-scheduler', edited));
  const { text } = await check(install('kube-scheduler', '/tmp/kube-scheduler.yaml'));
  assert.match(text, /--leader-elect is false, and was true.*--token.*env\.HTTPS_PROXY/u);
  assert.doesNotMatch(text, /hunter2/u);
});

test('an old manifest is not proven by the old data that it names', async (t) => {
  const state = parked('etcd');
  const effect = install('etcd', '/tmp/etcd.yaml');
  const later = await createMaster(t, {
    ...state,
    files: { ...state.files, ...logOf('etcd', 'f'.repeat(32), 2) },
  });
  const withoutLogs = await createMaster(t, { ...state, hasLogs: false });
  assert.deepEqual((await later.check(effect)).doubts, ['unproven-manifest']);
  assert.deepEqual(
    (await later.check(effect, true)).doubts,
    ['unproven-manifest'],
    'also with --new-cluster',
  );
  assert.deepEqual((await withoutLogs.check(effect)).doubts, ['unproven-manifest']);
});

test('a version whose log files the kubelet has deleted still ran last, if it had a container', async (t) => {
  const { tree, check } = await createMaster(t, parked('etcd'));
  const effect = install('etcd', '/tmp/etcd.yaml');
  const later = `${tree.root}/var/log/pods/kube-system_etcd-m1_${'f'.repeat(32)}`;
  const dateTo = (day: string) => utimesSync(later, new Date(day), new Date(day));
  mkdirSync(later);
  dateTo('2026-01-02');
  assert.deepEqual((await check(effect)).doubts, []);
  mkdirSync(`${later}/etcd`);
  dateTo('2026-01-02');
  assert.deepEqual((await check(effect)).doubts, ['unproven-manifest']);
  dateTo('2025-12-31');
  assert.deepEqual((await check(effect)).doubts, []);
});

test('the mirror pod of another master proves nothing, but a choice needs no record', async (t) => {
  const { check } = await createMaster(t, { ...parked('etcd'), node: 'm11' });
  assert.deepEqual((await check(install('etcd', '/tmp/etcd.yaml'))).doubts, ['unproven-manifest']);
  assert.deepEqual((await check(install('etcd', '/tmp/etcd.yaml'), true)).doubts, []);
});

const oldScheduler = manifestOf('kube-scheduler').replace(/:v1\.\d+/u, ':v1.20');

test('of several copies, the copy that ran last is chosen', async (t) => {
  for (const [right, wrong] of [
    ['/root', '/tmp'],
    ['/tmp', '/root'],
  ]) {
    const { tree, open } = await createMaster(t, { moved: ['kube-scheduler'] });
    await tree.write({ [`${right}/kube-scheduler.yaml`]: manifestOf('kube-scheduler') });
    await tree.write({ [`${wrong}/kube-scheduler.yaml`]: oldScheduler });
    const chosen = await chooseMovedManifest(await open(), 'kube-scheduler');
    assert.equal(chosen?.manifest.path, `${right}/kube-scheduler.yaml`);
  }
});

test('a stray copy leaves without a doubt only if the file that stays has worked', async (t) => {
  const file = `${directory}/kube-scheduler.yaml`;
  const effect = { kind: 'removes-manifest', program: 'kube-scheduler', file } as const;
  const badCopy = await createMaster(t, { files: { [`${file}.bak`]: oldScheduler } });
  const badOriginal = await createMaster(t, {
    files: { [file]: oldScheduler, [`${file}.bak`]: manifestOf('kube-scheduler') },
  });
  assert.deepEqual((await badCopy.check(effect)).doubts, []);
  assert.deepEqual((await badOriginal.check(effect)).doubts, ['unproven-manifest']);
});

test('etcd is not stopped while a copy of its manifest would start it again', async (t) => {
  const { tree, check } = await createMaster(t, {});
  assert.doesNotMatch((await check({ kind: 'restarts-member' })).text, /cannot be stopped/u);
  await tree.write({ [`${directory}/etcd.yaml.bak`]: manifestOf('etcd') });
  assert.match((await check({ kind: 'restarts-member' })).text, /cannot be stopped.*etcd\.yaml\.bak/u);
});

test('a stopped kubelet starts without a doubt unless a manifest was changed meanwhile', async (t) => {
  const { tree, check } = await createMaster(t, {});
  for (const program of programs) {
    utimesSync(`${tree.root}/var/log/pods/kube-system_${program}-m1_${uidOf(program)}`, 1, 1);
  }
  assert.deepEqual((await check({ kind: 'starts-kubelet' })).doubts, []);
  await tree.write({
    [`${directory}/etcd.yaml`]: manifestOf('etcd').replace(
      'path: /var/lib/etcd',
      'path: /var/lib/etcd/../etcd',
    ),
  });
  assert.match((await check({ kind: 'starts-kubelet' })).text, /volumes\.etcd-data\.hostPath\.path/u);
});
