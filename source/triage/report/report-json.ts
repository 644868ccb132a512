import { maskQuote } from '../../base/credentials/mask-text.js';
import { type Json, jsonText } from '../../base/text/json-output.js';
import { hexId } from '../../base/text/quantities.js';
import { programVersion } from '../../base/version.js';
import { findValue } from '../../host/probe-result.js';
import type { ClusterEvidence, MemberEvidence } from '../evidence/cluster/evidence.js';
import { formatFacts } from '../evidence/facts.js';
import { findLocal } from '../evidence/host/own-member.js';
import { focusOnFailure } from '../evidence/host/shared-host.js';
import type { StartEvidence } from '../evidence/start/cause.js';
import { worseSeverity, worstSeverity } from '../result/severity.js';
import { findingJson } from './finding-json.js';
import { memberJson } from './member-status.js';
import type { HostFacts, Report, Sizes } from './report.js';

/** The report for programs. Fields that `triage`, `status` and `du` also print have the same names. */
export function reportJson(report: Report): string {
  const { evidence, findings, commandFlags, connection, sizes, notices } = report;
  const start = findLocal(focusOnFailure(evidence))?.start;
  const json: Json = {
    time: new Date(report.atMs).toISOString(),
    etcdscope: programVersion,
    connection,
    ...(evidence.clusterId === undefined ? {} : { clusterId: hexId(evidence.clusterId) }),
    verdict: report.kubernetesProblems
      .map(({ severity }) => severity)
      .reduce(worseSeverity, worstSeverity(findings)),
    ...report.verdicts,
    kubernetesProblems: report.kubernetesProblems,
    findings: findings.map((finding) => findingJson(finding, commandFlags)),
    members: evidence.members.map((member) => describeMember(evidence, member)),
    ...(sizes === undefined ? {} : { sizes: describeSizes(sizes) }),
    host: describeHost(report.host),
    ...(start === undefined ? {} : { start: describeStart(start) }),
    notices: notices.map(({ atMs, from, text }) => ({ time: new Date(atMs).toISOString(), from, text })),
  };
  return `${jsonText(maskAll(json))}\n`;
}

function describeMember(evidence: ClusterEvidence, member: MemberEvidence): Json {
  const certificate = findValue(member.certificate);
  return {
    ...memberJson(evidence, member),
    isLearner: member.isLearner,
    peerUrls: member.peerUrls,
    clientUrls: member.clientUrls,
    certificateValidTo: certificate && new Date(certificate.validToMs).toISOString(),
  };
}

function describeSizes({ by, keys, bytes, errorBytes, sampled, groups }: Sizes): Json {
  return {
    by,
    keys,
    ...(bytes === undefined ? {} : { bytes, bytesError: errorBytes, sampled }),
    groups: groups.map((group) => ({ ...group })),
  };
}

function describeHost({ system, processors, memoryBytes, etcd }: HostFacts): Json {
  return {
    system,
    processors,
    memoryBytes,
    etcd: etcd && { member: etcd.member, settings: Object.fromEntries(etcd.settings) },
  };
}

function describeStart({ causes, unchecked, lastRun }: StartEvidence): Json {
  return {
    causes: causes.map(({ id, title, evidence }) => ({ id, title, evidence: formatFacts(evidence) })),
    unchecked,
    ...(lastRun === undefined ? {} : { log: lastRun.source, failures: lastRun.failures.count }),
    ...(lastRun?.ending === undefined ? {} : { ending: lastRun.ending }),
    ...(lastRun?.fatal === undefined ? {} : { fatalLine: lastRun.fatal.text }),
  };
}

/** Masks every text, because members may advertise any URL, and errors quote what they get. */
function maskAll(value: Json | undefined): Json {
  if (typeof value === 'string') {
    return maskQuote(value);
  }
  if (typeof value !== 'object' || value === null) {
    return value ?? null;
  }
  return isList(value)
    ? value.map(maskAll)
    : Object.fromEntries(
        Object.entries(value).flatMap(([name, inner]) =>
          inner === undefined ? [] : [[name, maskAll(inner)]],
        ),
      );
}

const isList = (value: Json): value is readonly Json[] => Array.isArray(value);
