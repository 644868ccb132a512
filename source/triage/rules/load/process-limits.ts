import { formatList } from '../../../base/text/format-list.js';
import { byteSize, formatNumber, percent } from '../../../base/text/quantities.js';
import { message } from '../../../messages/message.js';
import { onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findMeasuredMembers, type MeasuredMember } from '../../evidence/cluster/measured-members.js';
import { memberLabel } from '../../evidence/cluster/responding-members.js';
import { findLocal, findMemberOnHost, findServingOnHost } from '../../evidence/host/own-member.js';
import { reservedFiles } from '../../evidence/load/shortage.js';
import { isOutOfConnections } from '../../evidence/start/cause.js';
import { buildTitle } from '../../evidence/title.js';
import { buildSubject, defineRule, reportOk, type Verdict } from '../rule.js';
import { adviseOnCause } from '../start/correction.js';

const filesWarning = 0.8;
const filesCritical = 0.95;

export const openFilesRule = defineRule({
  id: 'open-files',
  subject: 'processes',
  section: 'speed',
  codes: {
    'open-files-near-limit': {
      severities: ['warning', 'critical'],
      when: "A member is near its limit on open files. It is always critical if this host's member accepts no more connections.",
      threshold:
        'Warning: it uses 80 % of the limit, or has at most 150 files left.<br>Critical: it uses 95 % of the limit.',
    },
  },
  judge: judgeOpenFiles,
});

function judgeOpenFiles(evidence: ClusterEvidence): readonly Verdict<'open-files-near-limit'>[] {
  const measured = findMeasuredMembers(evidence);
  const [own, cause] = [
    findServingOnHost(evidence),
    findLocal(evidence)?.checks?.setup?.causes.find(isOutOfConnections),
  ];
  if (own === undefined || cause === undefined) {
    return judgeFileMetrics(measured);
  }
  return [
    {
      severity: 'critical',
      code: 'open-files-near-limit',
      link: 'member',
      traits: ['blames-no-file'],
      subject: memberLabel(own),
      ...buildTitle(memberLabel(own), cause.title),
      why: 'existing connections continue, but new clients at that address get no response',
      evidence: cause.evidence,
      next: adviseOnCause(cause, findLocal(evidence)?.etcd).next,
    },
    ...judgeFileMetrics(measured.filter(({ member }) => member !== own)).filter(
      ({ severity }) => severity !== 'ok',
    ),
  ];
}

function judgeFileMetrics(measured: readonly MeasuredMember[]): readonly Verdict<'open-files-near-limit'>[] {
  const used = measured.flatMap(({ name, metrics: { openFiles, openFilesMax } }) =>
    openFiles === undefined || !openFilesMax
      ? []
      : [{ name, openFiles, openFilesMax, ratio: openFiles / openFilesMax }],
  );
  const [fullest] = used.toSorted((one, other) => other.ratio - one.ratio);
  if (fullest === undefined) {
    return [];
  }
  const scarce = used.filter(
    (each) => each.ratio >= filesWarning || each.openFiles >= each.openFilesMax - reservedFiles,
  );
  if (scarce.length === 0) {
    return [
      reportOk(`${formatNumber(fullest.openFiles)} of ${formatNumber(fullest.openFilesMax)} files open`),
    ];
  }
  const names = scarce.map(({ name }) => name);
  return [
    {
      severity: fullest.ratio >= filesCritical ? 'critical' : 'warning',
      code: 'open-files-near-limit',
      ...buildSubject(names),
      title: `${formatList(names)} ${names.length === 1 ? 'has' : 'have'} used ${percent(fullest.ratio)} of the limit on open files`,
      why: `each connection needs a file descriptor, and a member stops accepting clients about ${reservedFiles} files below the limit`,
      evidence: scarce
        .map((each) => `${each.name} ${formatNumber(each.openFiles)} of ${formatNumber(each.openFilesMax)}`)
        .join(', '),
      next: message`find out which clients open so many connections (${onOtherHost('top', '--by', 'client')}, on the host). If they need them, raise the limit of the service (LimitNOFILE)`,
    },
  ];
}

const memoryWarning = 0.7;

export const memoryRule = defineRule({
  id: 'memory',
  subject: 'processes',
  section: 'host',
  codes: {
    'high-memory-use': {
      severities: ['warning'],
      when: "etcd uses most of this host's memory. The cached pages of the database file are not counted.",
      threshold: 'etcd uses 70 % of the memory.',
    },
  },
  judge: judgeMemory,
});

/**
 * Judges the memory of the member on this host, because only this host's memory is known. Pages of the database
 * file are left out: the kernel can drop them.
 */
function judgeMemory(evidence: ClusterEvidence): readonly Verdict<'high-memory-use'>[] {
  const measured = findMeasuredMembers(evidence);
  const sizes = measured.flatMap(({ metrics }) => metrics.residentBytes ?? []);
  if (sizes.length === 0) {
    return [];
  }
  const own = findMemberOnHost(evidence);
  const here = measured.find(({ member }) => member === own);
  const { residentBytes = 0, dbSize = 0 } = here?.metrics ?? {};
  const ownBytes = Math.max(0, residentBytes - dbSize);
  const hostBytes = evidence.host?.memoryBytes;
  if (here === undefined || hostBytes === undefined || ownBytes < hostBytes * memoryWarning) {
    return [reportOk(`${byteSize(Math.max(...sizes))} of memory`)];
  }
  return [
    {
      severity: 'warning',
      code: 'high-memory-use',
      subject: here.name,
      title: `${here.name} uses ${percent(ownBytes / hostBytes)} of the memory of its host`,
      why: 'when memory runs out, the OOM killer ends a process, usually the largest',
      evidence: `${byteSize(ownBytes)} of ${byteSize(hostBytes)}, without the database file`,
      next: 'find clients that read very many keys at once or keep many watches, and see what else runs on the host',
    },
  ];
}
