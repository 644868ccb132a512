import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { textAt } from '../../../../source/kubernetes/codec/tree.js';
import { toAppliedVersion } from '../../../../source/kubernetes/objects/applied-version.js';
import { KindCatalog } from '../../../../source/kubernetes/objects/catalog.js';
import { apiVersionOf } from '../../../../source/kubernetes/objects/kind.js';
import { toServedObject } from '../../../../source/kubernetes/objects/served-form.js';

const catalog = new KindCatalog([]);
const find = (name: string) => catalog.find(name) ?? assert.fail(name);

function objectOf(json: object) {
  const described = describeValue(Buffer.from(JSON.stringify({ metadata: { name: 'a' }, ...json })));
  assert.ok(described.kind === 'object');
  return described;
}

test('the kinds have the versions, scopes and directories of Kubernetes 1.37', () => {
  for (const [plural, apiVersion, isNamespaced] of [
    ['mutatingadmissionpolicies', 'admissionregistration.k8s.io/v1', false],
    ['devicetaintrules', 'resource.k8s.io/v1', false],
    ['clustertrustbundles', 'certificates.k8s.io/v1', false],
    ['podcertificaterequests', 'certificates.k8s.io/v1', true],
    ['storageversionmigrations', 'storagemigration.k8s.io/v1', false],
    ['workloads', 'scheduling.k8s.io/v1beta1', true],
    ['podgroups', 'scheduling.k8s.io/v1beta1', true],
    ['compositepodgroups', 'scheduling.k8s.io/v1alpha3', true],
    ['evictions', 'lifecycle.k8s.io/v1alpha1', true],
    ['evictionrequests', 'lifecycle.k8s.io/v1alpha1', true],
    ['resourcepoolstatusrequests', 'resource.k8s.io/v1alpha3', false],
    ['horizontalpodautoscalers', 'autoscaling/v2', true],
  ] as const) {
    const kind = find(plural);
    assert.deepEqual(
      [apiVersionOf(kind), kind.isNamespaced, kind.directory],
      [apiVersion, isNamespaced, `${plural}/`],
    );
  }
  for (const name of ['componentstatuses', 'apigroups', 'deployments.extensions', 'podpresets']) {
    assert.equal(catalog.find(name), undefined, name);
  }
});

test('a kind with a new version can be asked for in both, and is shown as stored', () => {
  const group = 'admissionregistration.k8s.io';
  for (const version of ['v1', 'v1beta1']) {
    const stored = objectOf({ apiVersion: `${group}/${version}`, kind: 'MutatingAdmissionPolicy' });
    const served = toServedObject(
      find(`mutatingadmissionpolicies.${version}.${group}`),
      { revision: 2 },
      stored,
    );
    assert.equal(textAt(served, 'apiVersion'), `${group}/${version}`);
  }
});

test("a deleted object is applied in a version that the cluster's release serves", () => {
  for (const [kind, group, stored, minor, applied] of [
    ['MutatingAdmissionPolicy', 'admissionregistration.k8s.io', 'v1beta1', 34, 'v1beta1'],
    ['MutatingAdmissionPolicy', 'admissionregistration.k8s.io', 'v1beta1', 36, 'v1'],
    ['MutatingAdmissionPolicy', 'admissionregistration.k8s.io', 'v1', 16, 'v1'],
    ['ClusterTrustBundle', 'certificates.k8s.io', 'v1beta1', 37, 'v1'],
    ['DeviceTaintRule', 'resource.k8s.io', 'v1alpha3', 34, 'v1alpha3'],
    ['PodGroup', 'scheduling.k8s.io', 'v1alpha2', 36, 'v1alpha2'],
  ] as const) {
    const object = objectOf({ apiVersion: `${group}/${stored}`, kind });
    const { tree } = toAppliedVersion(find(kind), object, object.tree, minor);
    assert.equal(textAt(tree, 'apiVersion'), `${group}/${applied}`, `${kind} on 1.${minor}`);
  }
});

test("Volcano's podgroups keep their name, so the definitions must be read for it", () => {
  const { tree } = objectOf({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    spec: {
      group: 'scheduling.volcano.sh',
      names: { kind: 'PodGroup', plural: 'podgroups' },
      versions: [{ name: 'v1beta1', served: true, storage: true }],
    },
  });
  const withVolcano = new KindCatalog([tree]);
  assert.equal(withVolcano.find('podgroups')?.group, 'scheduling.volcano.sh');
  assert.equal(withVolcano.find('podgroups.scheduling.k8s.io')?.group, 'scheduling.k8s.io');
  assert.equal(new KindCatalog().find('podgroups'), undefined);
});
