import assert from 'node:assert/strict';
import { findManifestRemedy } from '../../../../source/actions/repair/remedies/manifests.js';
import type { RemedyContext } from '../../../../source/actions/repair/remedy.js';
import type {
  IgnoredManifest,
  StaticPodEvidence,
} from '../../../../source/triage/evidence/kubernetes/evidence.js';
import {
  apiServerOf,
  diagnosisOf,
  filesOf,
  healthy,
  manifests,
  masterOf,
  problemOf,
  staticPod,
  withData,
  withEtcd,
  withHost,
} from '../../../support/repair/diagnoses.js';
import { classify, listEffects, listOptions, outline, toRemedy } from '../../../support/repair/outline.js';
import { aloneAndDown } from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

function movedTo(
  directory: string,
  program: string,
  proof: 'proven' | 'unread' = 'proven',
): StaticPodEvidence {
  const path = `${directory}/${program}.yaml`;
  const best = { path, proof: { kind: proof, reason: '' } };
  return { program, path: `${manifests}/${program}.yaml`, state: { kind: 'missing', copies: [path], best } };
}

const restore = async (staticPods: readonly StaticPodEvidence[], change: Partial<RemedyContext> = {}) =>
  findManifestRemedy(
    problemOf('manifest-missing'),
    diagnosisOf(healthy, { kubernetes: masterOf({}, { staticPods }), ...change }),
  );

test('moved manifests return without overwriting a file, and their directory is created once', async () => {
  const pods = ['etcd', 'kube-apiserver', 'kube-scheduler'].map((program) => movedTo('/tmp', program));
  const moves = [
    'mv -n kube-apiserver.yaml kube-apiserver.yaml',
    'mv -n kube-scheduler.yaml kube-scheduler.yaml',
  ];
  const remedy = toRemedy(await restore(pods));
  assert.deepEqual(outline(remedy), moves);
  assert.deepEqual(remedy.steps[0]?.changes, [
    '/tmp/kube-apiserver.yaml',
    `${manifests}/kube-apiserver.yaml`,
  ]);
  assert.deepEqual(listEffects(remedy), ['installs-manifest']);
  assert.deepEqual(outline(await restore(pods, { host: filesOf() })), ['mkdir -p manifests', ...moves]);
});

test('no manifest is moved that is in place, is in the usual directory, or was not compared', async () => {
  const pod = movedTo('/tmp', 'kube-scheduler');
  assert.equal(await restore([{ ...pod, state: { kind: 'there' } }]), undefined);
  assert.equal(await restore([movedTo(manifests, 'kube-scheduler')]), undefined);
  assert.equal(await restore([movedTo('/tmp', 'kube-scheduler', 'unread')]), undefined);
  assert.equal(await restore([{ ...pod, state: { kind: 'missing', copies: [] } }]), undefined);
  assert.equal(await restore([], { kubernetes: undefined }), undefined);
});

/** The kubelet runs a backup of the manifest. */
const shadowed = (program: string, change: Partial<IgnoredManifest> = {}): StaticPodEvidence => ({
  program,
  path: `${manifests}/${program}.yaml.bak`,
  state: { kind: 'there' },
  ignored: [
    { path: `${manifests}/${program}.yaml`, problem: undefined, flags: [], isEqual: false, ...change },
  ],
});
const down = withEtcd(aloneAndDown, staticPod);
const warning = problemOf('manifest-shadowed', { severity: 'warning' });
const outage = problemOf('manifest-shadowed');
const clean = async (
  pod: StaticPodEvidence,
  finding = outage,
  etcd = healthy,
  api: 'ready' | 'refused' = 'refused',
) =>
  findManifestRemedy(
    finding,
    diagnosisOf(etcd, { kubernetes: masterOf(apiServerOf(api), { staticPods: [pod] }) }),
  );
const moveCopy = (program: string) => `mv --backup=numbered ${program}.yaml.bak ${program}.yaml.bak.copy`;

test('an equal copy is moved away, with the effects of a restart of its program', async () => {
  const restarts = {
    etcd: ['restarts-member'],
    'kube-apiserver': ['restarts-api-server'],
    'kube-scheduler': [],
  };
  for (const [program, effects] of Object.entries(restarts)) {
    const remedy = toRemedy(await clean(shadowed(program, { isEqual: true }), warning));
    assert.deepEqual(outline(remedy), [moveCopy(program), 'systemctl restart kubelet']);
    assert.deepEqual(listEffects(remedy), ['removes-manifest', ...effects]);
    assert.deepEqual(remedy.steps[0]?.effects?.[0], {
      kind: 'removes-manifest',
      program,
      file: `${manifests}/${program}.yaml`,
    });
  }
  assert.equal(await clean(shadowed('etcd', { isEqual: true }), problemOf('other')), undefined);
  assert.equal(
    await clean(shadowed('etcd', { problem: 'no YAML' })),
    undefined,
    'the copy is the only valid file',
  );
});

test('a different copy that does not run is moved away without a question', async () => {
  const pod = { ...shadowed('etcd', { path: `${manifests}/a.yaml` }), path: `${manifests}/etcd.yaml` };
  assert.equal(outline(await clean(pod, warning))[0], 'mv --backup=numbered a.yaml a.yaml.copy');
});

test('a different copy that runs is moved away only if its program is down', async () => {
  const [api, scheduler] = [shadowed('kube-apiserver'), shadowed('kube-scheduler')];
  assert.deepEqual(listOptions(await clean(scheduler, warning)), [
    'diff kube-scheduler.yaml kube-scheduler.yaml.bak',
    moveCopy('kube-scheduler'),
  ]);
  assert.equal(classify(await clean(scheduler, outage, healthy, 'ready')), 'remedy');
  assert.equal(classify(await clean(api, outage, healthy, 'ready')), 'refusal');
  assert.equal(classify(await clean(api)), 'remedy');
  assert.equal(classify(await clean(shadowed('etcd'))), 'refusal');
  assert.equal(classify(await clean(shadowed('etcd', { flags: ['name'] }), outage, down)), 'remedy');
});

test('only the operator chooses between manifests of etcd that differ in their data', async () => {
  for (const flag of ['data-dir', 'wal-dir', 'force-new-cluster', 'config-file']) {
    assert.equal(classify(await clean(shadowed('etcd', { flags: [flag] }), outage, down)), 'refusal', flag);
  }
});

test('after the move, only a stopped member with its own data is started', async () => {
  const pod = shadowed('etcd');
  assert.deepEqual(outline(await clean(pod, outage, down)), [
    moveCopy('etcd'),
    'pkill kube-apiserver',
    'systemctl restart kubelet, until etcd-runs',
  ]);
  for (const evidence of [
    withHost(down, { isListening: true }),
    withEtcd(down, { forceNewClusterIn: ['etcd.yaml'] }),
  ]) {
    assert.ok(toRemedy(await clean(pod, outage, evidence)).steps.every(({ etcd }) => etcd === undefined));
  }
  assert.equal(await clean(pod, outage, withData(down, undefined)), undefined);
});
