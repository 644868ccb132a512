import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { ignoreWarnings } from '../../../source/triage/result/finding.js';
import { triageExitCode } from '../../../source/triage/result/outcome.js';
import { summarizeEtcd } from '../../../source/triage/result/subject-verdict.js';
import { etcdRules } from '../../../source/triage/rules/etcd-rules.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { kubernetesRules } from '../../../source/triage/rules/kubernetes/kubernetes-rules.js';
import { listCodes } from '../../../source/triage/rules/rule.js';
import { upgradeRules } from '../../../source/triage/rules/upgrade/judge.js';
import { exampleFaults } from '../../support/kubernetes/example-faults.js';
import { judgeFake } from '../../support/kubernetes/fake-kubernetes.js';
import { nowMs } from '../../support/kubernetes/objects.js';
import { clusterOf, membersOf, withStatus } from '../../support/triage/cluster-evidence.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';

const rules = [...etcdRules, ...kubernetesRules, ...upgradeRules];

test('codes and rule ids are kebab-case, and unique among all kinds of triage', () => {
  for (const names of [rules.flatMap(listCodes), rules.map(({ id }) => id)]) {
    assert.deepEqual(
      names.filter((name, index) => names.indexOf(name) !== index),
      [],
    );
    assert.deepEqual(
      names.filter((name) => !/^[a-z][a-z\d]*(?:-[a-z\d]+)*$/u.test(name)),
      [],
    );
  }
});

/** Returns the cells of the table rows that have an anchor. The first cell is the code. */
function readRows(page: string): readonly (readonly string[])[] {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  return [...text.matchAll(/^(?:\| )?<a id="([^"]+)"><\/a>(.+)$/gmu)].map(([, id, row = '']) => {
    const cells = row.replaceAll('`', '').split(' | ');
    assert.equal(id, cells[0], `the anchor of a row in ${page} is its code`);
    return cells;
  });
}

const hasOwnPage = ({ id }: (typeof rules)[number]): boolean => id === 'start-failure';

test('each code has exactly one row in the manual, and each row has a code and its rule', () => {
  assert.deepEqual(
    readRows('reference/findings.md')
      .map(([code, rule]) => `${code} of ${rule}`)
      .toSorted(),
    rules
      .filter((rule) => !hasOwnPage(rule))
      .flatMap(({ id, codes }) => Object.keys(codes).map((code) => `${code} of ${id}`))
      .toSorted(),
  );
  const causes = rules.filter(hasOwnPage).flatMap(({ codes }) => Object.keys(codes));
  for (const page of ['reference/start-failures.md', 'zh-CN/start-failures.md']) {
    const listed = readRows(page).map(([code]) => code);
    assert.deepEqual(listed.toSorted(), causes.toSorted(), page);
  }
});

test('the manual names each rule id, which --ignore takes', () => {
  const text = readFileSync(new URL('../../../docs/reference/findings.md', import.meta.url), 'utf8');
  assert.deepEqual(
    rules.map(({ id }) => id).filter((id) => !text.includes(`\`${id}\``)),
    [],
  );
});

test('the row of a code has each severity that the example clusters give it', async () => {
  const severities = new Map(readRows('reference/findings.md').map(([code, , listed]) => [code, listed]));
  const fakes = Object.values(exampleFaults).flat();
  const findings = [
    ...Object.values(exampleClusters).flat().flatMap(judgeCluster),
    ...(await Promise.all(fakes.map((fake) => judgeFake(fake, nowMs)))).flat(),
  ];
  const unlisted = findings
    .filter(
      ({ code, severity }) =>
        severities.get(code)?.includes(severity === 'ok' ? 'remark' : severity) === false,
    )
    .map(({ code, severity }) => `${code}: ${severity}`);
  assert.deepEqual(unlisted, []);
});

test('a warning is ignored by its code or by its rule, and is still counted', () => {
  const evidence = clusterOf(membersOf(4));
  const judge = (...names: readonly string[]) => ignoreWarnings(judgeCluster(evidence), names);
  assert.equal(triageExitCode(evidence, judge('slow-disk')), 1);
  for (const name of ['even-member-count', 'member-count']) {
    assert.equal(triageExitCode(evidence, judge(name)), 0);
    assert.equal(summarizeEtcd(judge(name)).text, 'healthy, 1 ignored');
  }
});

test('an ignored warning is reported again when it becomes critical', () => {
  const exitCodeAt = (share: number) => {
    const evidence = clusterOf(
      [1, 2, 3].map((ordinal) =>
        withStatus(ordinal, { dbSize: share * 2 * 1024 ** 3, dbSizeInUse: share * 2 * 1024 ** 3 }),
      ),
    );
    return triageExitCode(evidence, ignoreWarnings(judgeCluster(evidence), ['quota-almost-full']));
  };
  assert.deepEqual([exitCodeAt(0.85), exitCodeAt(0.97)], [0, 2]);
});

test('ignoring everything hides neither a critical finding nor a cluster that could not be judged', () => {
  const everything = rules.flatMap((rule) => [rule.id, ...listCodes(rule)]);
  for (const evidence of Object.values(exampleClusters).flat()) {
    const findings = judgeCluster(evidence);
    const [before, after] = [findings, ignoreWarnings(findings, everything)].map((each) =>
      triageExitCode(evidence, each),
    );
    const isQuorumUnknown = findings.some(({ code }) => code === 'quorum-unknown');
    assert.equal(after, before === 1 ? (isQuorumUnknown ? 3 : 0) : before, findings[0]?.code);
  }
});
