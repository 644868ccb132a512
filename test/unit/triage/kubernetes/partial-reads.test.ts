import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { selectFields } from '../../../../source/kubernetes/codec/field-selection.js';
import { nodeFields, readNode } from '../../../../source/triage/collect/kubernetes/parse-objects.js';
import type { KubernetesEvidence } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { buildKubernetesChain, judgeKubernetes } from '../../../../source/triage/rules/kubernetes/judge.js';
import { type FakeObject, lookAtFake } from '../../../support/kubernetes/fake-kubernetes.js';
import { kubeadmConfig } from '../../../support/kubernetes/installed-objects.js';
import { kubernetesWith, nowMs, webhook } from '../../../support/kubernetes/objects.js';
import { encodeNode } from '../../../support/kubernetes/stored-nodes.js';

const probe = (objects: readonly FakeObject[], isRefused?: (key: string) => boolean) =>
  lookAtFake(kubernetesWith([...kubeadmConfig('kind: ClusterConfiguration'), ...objects]), nowMs, isRefused);

const listUnproven = (evidence: KubernetesEvidence): readonly string[] =>
  buildKubernetesChain(evidence, judgeKubernetes(evidence))
    .filter(({ state }) => state === 'unchecked' || state === 'broken')
    .map(({ id, state }) => `${id} ${state}`);

test('a link is not proven if one of its objects was not read, or not decoded', async () => {
  const evidence = await probe([]);
  assert.deepEqual(listUnproven(evidence), []);
  const needs = {
    'api-server': ['aliveApiServers', 'systemLeases', 'webhooks', 'conversions'],
    controllers: ['systemLeases', 'work', 'namespaces', 'certificateRequests'],
    essentials: ['nodeLeases', 'nodes', 'pods', 'workloads', 'apiServices', 'work'],
  } as const;
  for (const [link, fields] of Object.entries(needs)) {
    for (const field of fields) {
      const whole = evidence[field] ?? assert.fail(field);
      const total = whole.total + 1;
      for (const part of [{ total }, { total, read: total, undecoded: 1 }]) {
        const unproven = listUnproven({ ...evidence, [field]: { ...whole, ...part } });
        assert.ok(unproven.includes(`${link} unchecked`), field);
      }
    }
  }
});

test('a failed read of an installed object or of a webhook’s Service proves nothing', async () => {
  assert.deepEqual(listUnproven(await probe([], (key) => key.includes('system:coredns'))), [
    'essentials unchecked',
  ]);
  const hooked = await probe([webhook('policy', 'gate')], (key) => key.includes('/policy/'));
  assert.deepEqual(listUnproven(hooked), ['api-server unchecked']);
});

test('a dead conversion webhook is found behind a thousand other CRDs', async () => {
  const define = (name: string, spec: object = {}): FakeObject => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${name}.example.test` },
    spec,
  });
  const others = Array.from({ length: 1_000 }, (_, index) => define(`k${index}`));
  const clientConfig = { service: { namespace: 'zoo', name: 'converter' } };
  const last = define('zebras', { conversion: { strategy: 'Webhook', webhook: { clientConfig } } });
  const findings = judgeKubernetes(await probe([...others, last]));
  assert.ok(findings.some(({ rule, severity }) => rule === 'webhooks' && isProblem(severity)));
  assert.ok(!findings.some(({ rule }) => rule === 'reading'));
});

test('the selected fields of a master, a cordoned node and a dead node say as much as the whole object', () => {
  for (const value of [0, 7, 17].map(encodeNode)) {
    const [part, whole] = [selectFields(nodeFields), undefined].map((selection) => {
      const described = describeValue(value, selection);
      assert.ok(described.kind === 'object');
      return readNode(described.tree, { key: '', namespace: '', name: 'node', revision: 1, value });
    });
    assert.deepEqual(part, whole);
  }
});
