import assert from 'node:assert/strict';
import { knownCauses } from '../../../../../source/triage/causes/catalogue.js';
import { explainWalCreation } from '../../../../../source/triage/collect/start/examine-logs.js';
import { quoteOwnLog } from '../../../../../source/triage/evidence/facts.js';
import { adviseOnCause } from '../../../../../source/triage/rules/start/correction.js';
import { stepsText } from '../../../../support/triage/steps-text.js';
import { test } from '../../../../support/untimed-test.js';

test('a denial next to the wal-dir leads to a subdirectory, and a denial in the data directory does not', () => {
  const advise = (path: string) => {
    const evidence = quoteOwnLog(`failed to create WAL: mkdir ${path}: permission denied`);
    const cause = explainWalCreation({
      id: 'wrong-owner',
      concerns: 'host',
      title: '',
      evidence,
    });
    return stepsText(adviseOnCause(cause, undefined).next);
  };
  assert.match(advise('/mnt/fast.tmp'), /subdirectory.* \/mnt\/fast\/wal\b/u);
  assert.equal(advise('/var/lib/etcd/member/wal.tmp'), knownCauses['wrong-owner'].correction);
});
