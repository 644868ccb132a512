import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeFake } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  certificateRequest,
  kubernetesWith,
  minuteMs,
  nowMs,
  timeBefore,
} from '../../../support/kubernetes/objects.js';

async function isReported(signer: string, ...minutes: readonly number[]): Promise<boolean> {
  const requests = minutes.map((age) => ({
    ...certificateRequest('', `kubernetes.io/${signer}`),
    metadata: { name: `csr-${age}`, creationTimestamp: timeBefore(age * minuteMs) },
  }));
  return (await judgeFake(kubernetesWith(requests), nowMs)).some(({ code }) => code === 'csr-not-approved');
}

test('the old requests of a kubelet count only while it keeps asking', async () => {
  assert.equal(await isReported('kubelet-serving', 600, 585), false);
  assert.equal(await isReported('kubelet-serving', 600, 2), true);
  assert.equal(await isReported('kube-apiserver-client', 600), true);
});
