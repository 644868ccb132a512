import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { chooseVersions, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { haveKubernetes } from '../../support/kubernetes/api-server.js';
import { runControlPlane } from './control-plane/run.js';
import { describeShares, type Outcome } from './outcome.js';
import { runProgram } from './programs/run.js';

/** By version: plain puts under alarms, nested transactions under auth, recipes after a restore, and a full quota. */
const seeds = { '3.4': 2, '3.5': 1, '3.6': 29, '3.7': 15 } as const;

function assertSound(t: TestContext, outcome: Outcome): void {
  const { failures, directory } = outcome;
  t.diagnostic(describeShares([outcome]));
  assert.deepEqual(failures.slice(0, 10), [], `${failures[0]}; see ${directory}`);
}

for (const version of chooseVersions(['3.4', '3.7'])) {
  test(`the logs of a control plane on etcd ${version} give what a watch saw`, async (t) => {
    if (haveEtcd(t, version) && haveKubernetes(t)) {
      assertSound(t, await runControlPlane({ version, seed: 1, isShort: true }));
    }
  });
}

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  test(`the history of a random program on etcd ${version} is exact with a base, and never wrong without`, async (t) => {
    if (haveEtcd(t, version)) {
      assertSound(t, await runProgram(version, seeds[version]));
    }
  });
}
