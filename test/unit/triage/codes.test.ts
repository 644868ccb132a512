import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { exampleClusters } from '../../../scripts/docs/example-clusters.js';
import { readPages } from '../../../scripts/docs/pages.js';
import { etcdRules, judgeCluster, triageExitCode } from '../../../source/triage/etcd/judge.js';
import { ignoreWarnings } from '../../../source/triage/finding.js';
import { kubernetesRules } from '../../../source/triage/kubernetes/judge.js';
import { summarizeEtcd } from '../../../source/triage/subject-verdict.js';
import { upgradeRules } from '../../../source/triage/upgrade/judge.js';
import { clusterOf, membersOf, withStatus } from '../../support/triage/cluster-evidence.js';

const rules = [...etcdRules, ...kubernetesRules, ...upgradeRules];
const listCodes = ({ id, codes }: (typeof rules)[number]) => [...codes, `${id}-ok`, `${id}-unknown`];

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

test('each code is an anchor in the manual', async () => {
  const pages = await readPages();
  const listAnchors = (name: string) => {
    const text =
      pages.find(({ file }) => file.endsWith(`reference/${name}`))?.current ??
      readFileSync(new URL(`../../../docs/reference/${name}`, import.meta.url), 'utf8');
    return [...text.matchAll(/^### (\S+)$|<a id="([^"]+)">/gmu)].map(([, heading, id]) => heading ?? id);
  };
  const [ofRules, ofCauses] = [listAnchors('findings.md'), listAnchors('start-failures.md')];
  const missing = etcdRules.flatMap((rule) =>
    listCodes(rule).filter((code) => {
      const isCause = rule.id === 'start-failure' && rule.codes.some((each) => each === code);
      return !(isCause ? ofCauses : ofRules).includes(code);
    }),
  );
  assert.deepEqual(missing, []);
  for (const [name, documented] of [
    ['kubernetes-findings.md', kubernetesRules],
    ['upgrading-etcd.md', upgradeRules],
  ] as const) {
    assert.deepEqual(listAnchors(name).toSorted(), documented.flatMap(listCodes).toSorted(), name);
  }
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
