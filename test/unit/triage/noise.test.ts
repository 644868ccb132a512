/** The age and the daily work of a cluster neither raise an alarm nor hide an outage. */

import assert from 'node:assert/strict';
import { diagnose } from '../../../source/triage/diagnose.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import type { Observations } from '../../../source/triage/evidence/observations.js';
import type { Finding } from '../../../source/triage/result/finding.js';
import { isProblem } from '../../../source/triage/result/severity.js';
import { lookAtFake } from '../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith, nowMs } from '../../support/kubernetes/objects.js';
import { configurationOf, controlPlaneOf, newVersion } from '../../support/kubernetes/upgrades.js';
import { machineRules } from '../../support/real-hosts/outages.js';
import { readRecording, readRecordings } from '../../support/real-hosts/recording.js';
import { scaleRounds } from '../../support/rounds.js';
import { seededRandom, testSeed } from '../../support/seeded-random.js';
import { clusterOf, membersOf, observed } from '../../support/triage/cluster-evidence.js';
import { addNoise } from '../../support/triage/noise/add-noise.js';
import { memberNoise } from '../../support/triage/noise/members.js';
import { objectNoise } from '../../support/triage/noise/objects.js';
import { day, hour, type Noise, system } from '../../support/triage/noise/scene.js';
import { test } from '../../support/untimed-test.js';

const seed = testSeed();
const kinds = Object.entries({ ...objectNoise, ...memberNoise });
const master = readRecording('healthy').observations;
const masters = [1, 2, 3].flatMap((number) => controlPlaneOf(`master-${number}`, newVersion));
const threeMembers: Observations = {
  etcd: clusterOf(membersOf(3)),
  kubernetes: observed(await lookAtFake(kubernetesWith([...configurationOf(newVersion), ...masters]), nowMs)),
  gaps: [],
};

/** @param given the noise. Without it, the round has a random mix */
async function diagnoseWithNoise(observations: Observations, round: number, given?: typeof kinds) {
  const random = seededRandom(seed + round);
  const percent = random.pick([10, 30, 80]);
  const mix = given ?? kinds.filter(() => random.chance(percent));
  const { findings } = diagnose(
    await addNoise(
      observations,
      mix.map(([, noise]) => noise),
      random,
    ),
    [],
  );
  const problems = findings.filter(({ severity }) => isProblem(severity));
  const lines = problems.map(({ code, title, evidence }) => `[${code}] ${title}: ${formatFacts(evidence)}`);
  return {
    problems,
    message: [`TEST_SEED=${seed}, with ${mix.map(([name]) => name).join('; ')}`, ...lines].join('\n'),
  };
}

for (const [index, kind] of kinds.entries()) {
  test(`a healthy master gives no warning with ${kind[0]}`, async () => {
    for (let round = 0; round < scaleRounds(5); round++) {
      const { problems, message } = await diagnoseWithNoise(master, round * kinds.length + index, [kind]);
      assert.equal(problems.length, 0, message);
    }
  });
}

test('no mix of noise gives a warning on a healthy cluster', async () => {
  for (let round = 0; round < scaleRounds(50); round++) {
    const { problems, message } = await diagnoseWithNoise(round % 2 === 0 ? master : threeMembers, round);
    assert.equal(problems.length, 0, message);
  }
});

const outages = [...readRecordings()].filter(([name]) => name !== 'healthy');
for (const [index, [name, { observations }]] of outages.entries()) {
  test(`${name}: noise leaves the first finding unchanged`, async () => {
    const identify = ({ code, cause, severity, title, change }: Finding) => [
      code,
      cause,
      severity,
      title,
      change,
    ];
    const expected = identify(diagnose(observations, machineRules).headline ?? assert.fail());
    for (let round = 0; round < scaleRounds(5); round++) {
      const { problems, message } = await diagnoseWithNoise(observations, round * outages.length + index);
      assert.deepEqual(problems.map(identify)[0], expected, message);
    }
  });
}

test('a real fault among all the noise is found in objects, certificates, logs and metrics', async () => {
  const stall = { level: 'warn', msg: 'slow fdatasync', took: '14s' };
  const faults: Readonly<Record<string, Noise>> = {
    'node-not-reporting': (s) => s.addNode({}, hour),
    'system-pods-missing': (s) => s.addDeployment(`${system}/dns`, 0, { spec: { replicas: 2 } }),
    'kube-certificate-expired': (s) => s.certificates.set('apiserver', { age: 366 * day, left: -day }),
    'certificate-file-expired': (s) => s.certificates.set('etcd/peer', { age: 366 * day, left: -day }),
    'slow-disk': (s) => s.logLines.push([10, stall], [30, stall]),
    'open-files-near-limit': (s) =>
      s.series.set('process_max_fds', s.series.get('process_open_fds') ?? assert.fail()),
  };
  const { problems, message } = await diagnoseWithNoise(master, 0, [...kinds, ...Object.entries(faults)]);
  const missed = Object.keys(faults).filter((fault) => !problems.some(({ code }) => code === fault));
  assert.deepEqual(missed, [], message);
});
