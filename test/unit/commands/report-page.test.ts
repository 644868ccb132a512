import assert from 'node:assert/strict';
import { test } from 'node:test';
import { safeText } from '../../../source/base/text/safe-text.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import type { Report } from '../../../source/triage/report/report.js';
import { reportPage } from '../../../source/triage/report/report-page.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { clusterOf, memberOf, probedAtMs, silentMember } from '../../support/triage/cluster-evidence.js';

/** Markup of Markdown and HTML, and what readers turn into links, mentions or pictures. */
const hostile = '<img src=x>[a](http://x.io)`|` *b* @root www.x.io #12 \n# title';

test('names from a cluster are no markup in a report', () => {
  const evidence = clusterOf([
    memberOf(1, { name: hostile, endpoint: `https://${hostile}:2379` }),
    { ...silentMember(2), name: hostile },
    { ...silentMember(3), name: hostile },
  ]);
  const report: Report = {
    atMs: probedAtMs,
    evidence,
    findings: judgeCluster(evidence),
    commandFlags: noCommandFlags,
    connection: { source: 'flags', endpoints: [hostile] },
    host: {
      system: hostile,
      processors: 2,
      memoryBytes: 8e9,
      etcd: { member: hostile, settings: new Map([['name', hostile]]) },
    },
    sizes: {
      by: 'kind',
      keys: 1,
      bytes: 1,
      errorBytes: 0,
      sampled: 1,
      groups: [{ name: safeText(hostile), keys: 1, bytes: 1 }],
    },
    kubernetesProblems: [],
    notices: [{ atMs: probedAtMs, from: 'etcd', text: safeText(hostile) }],
  };
  const page = reportPage(report);
  assert.ok(page.split('img').length > 10, page);
  // A run of backticks begins code, and the next run of the same length ends it (CommonMark 6.1).
  const outside = page.replace(/(?<!`)(`+)(?!`)[\s\S]*?(?<!`)\1(?!`)/gu, '');
  assert.doesNotMatch(outside, /img|[<>[\]*@\\`]|x\.io|#12/u);
  assert.deepEqual(page.match(/^# .*$/gmu), ['# etcd cluster report']);
});
