import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import { collectReport, type ReportPorts } from '../../../source/triage/report/report.js';
import { reportJson } from '../../../source/triage/report/report-json.js';
import { judgeCluster } from '../../../source/triage/rules/judge-etcd.js';
import { emptyFolder } from '../../support/empty-folder.js';
import { exampleClusters } from '../../support/triage/example-clusters.js';

test('a report counts slow requests without their prefixes', async (t) => {
  const evidence = exampleClusters['slow-requests'][0] ?? assert.fail();
  const findings = judgeCluster(evidence);
  assert.match(findings.map((each) => formatFacts(each.evidence)).join(), /registry\/secrets/u);
  const subject = {
    evidence,
    findings,
    kubernetesFindings: undefined,
    commandFlags: noCommandFlags,
    connection: { source: 'flags', endpoints: [] },
  };
  // Without a client, the report has no sizes and no events.
  const ports = {
    auditPath: join(await emptyFolder(t), 'audit'),
    signal: t.signal,
    nowMs: () => 0,
  } as ReportPorts;
  const json = reportJson(await collectReport(subject, ports));
  assert.match(json, /42 × range from 10\.0\.0\.5/u);
  assert.doesNotMatch(json, /registry/u);
});
