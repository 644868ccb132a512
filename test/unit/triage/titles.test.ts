import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isProblem } from '../../../source/triage/result/severity.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { exampleFaults } from '../../support/kubernetes/example-faults.js';
import { judgeFake } from '../../support/kubernetes/fake-kubernetes.js';
import { nowMs } from '../../support/kubernetes/objects.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';

test('a problem whose title has a detail or a duration declares the statement that the top line can show', async () => {
  const fakes = Object.values(exampleFaults).flat();
  const problems = [
    ...Object.values(exampleClusters).flat().flatMap(judgeCluster),
    ...(await Promise.all(fakes.map((fake) => judgeFake(fake, nowMs)))).flat(),
  ].filter(({ severity }) => isProblem(severity));
  const titles = problems.flatMap((finding) => [finding, finding.shortTitle ?? finding]);
  const wrong = titles.filter(({ title, titleParts }) => {
    const [beginning] = title.split(/: | for (?:\d+[smhdy])+$/u);
    return beginning !== (titleParts?.statement ?? title);
  });
  assert.ok(titles.some(({ titleParts }) => titleParts !== undefined));
  assert.deepEqual([...new Set(wrong.map(({ title }) => title))], []);
});
