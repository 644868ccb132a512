import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cutName, cutReference } from '../../../../source/inspector/objects/cut-names.js';

test('the object of an event loses letters of its kind before those of its name', () => {
  assert.equal(cutReference('persistentvolumeclaim/data', 40), 'persistentvolumeclaim/data');
  assert.equal(cutReference('persistentvolumeclaim/data', 13), 'pvc/data');
  assert.equal(cutReference('horizontalpodautoscaler/store', 13), 'hpa/store');
  assert.equal(cutReference('certificaterequest/web', 13), 'certific…/web');
  assert.match(cutReference('pod/web-6d4b75cb6d-8s7mn', 16), /^pod\/web-.*8s7mn$/u);
  assert.match(
    cutReference('node/ip-10-0-131-84.eu-central-1.compute.internal', 20),
    /^node\/ip-10-0-131-84/u,
  );
});

test('a name with dots keeps its version, and a machine loses its domain', () => {
  assert.match(cutName('sh.helm.release.v1.kube-prometheus-stack.v127', 28), /stack\.v127$/u);
  assert.match(cutName('ip-10-128-214-173.ap-southeast-2.compute.internal', 20), /^ip-10-128-214-173/u);
});
