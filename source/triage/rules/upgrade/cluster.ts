import { formatList } from '../../../base/text/format-list.js';
import { safeText } from '../../../base/text/safe-text.js';
import { message } from '../../../messages/message.js';
import { onExamined, onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isRunning } from '../../evidence/cluster/member-state.js';
import {
  findRespondingMembers,
  findVoters,
  memberLabel,
  quorumSize,
} from '../../evidence/cluster/responding-members.js';
import { findMemberOnHost } from '../../evidence/host/own-member.js';
import { omitLeftOverMembers } from '../../evidence/membership/left-over-members.js';
import { listResponding, type UpgradeEvidence } from '../../evidence/upgrade/evidence.js';
import { hasTrait } from '../../result/traits.js';
import { judgeCluster } from '../judge-etcd.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { findPresentMinor } from './versions.js';

const healthCodes = {
  'upgrade-cluster-unhealthy': {
    severities: ['warning', 'critical'],
    when: "Triage has a critical finding, or a warning about the quorum, leader, members, lag or disk space. Such a warning becomes critical if a voting member is down, and stopping this host's member would end the quorum.",
  },
  'upgrade-member-stopped': {
    severities: ['remark'],
    when: 'The only member does not respond, so only its files were checked.',
  },
} satisfies Codes;
export const healthRule = defineRule({
  id: 'health',
  section: 'upgrade',
  codes: healthCodes,
  judge: judgeHealth,
});
export const authenticationRule = defineRule({
  id: 'authentication',
  section: 'upgrade',
  codes: {
    'upgrade-auth-enabled': {
      severities: ['warning'],
      when: 'Authentication is enabled, which rules out a rolling upgrade from 3.4 to 3.5.',
    },
  },
  judge: judgeAuthentication,
});
export const otherHostsRule = defineRule({
  id: 'other-hosts',
  codes: {},
  judge: judgeOtherHosts,
});
export const backupRule = defineRule({
  id: 'backup',
  section: 'upgrade',
  codes: {
    'upgrade-save-snapshot': {
      severities: ['remark'],
      when: 'The cluster still runs the older version, so you can save a snapshot for it.',
    },
  },
  judge: remindOfBackup,
});

function judgeHealth({ cluster, data }: UpgradeEvidence): readonly Verdict<keyof typeof healthCodes>[] {
  if (!cluster.known || findRespondingMembers(cluster.value).length === 0) {
    const reason = cluster.known ? 'no member responds' : safeText(cluster.why.message);
    const why =
      'its files were checked for the upgrade, but not for damage or other faults. The triage command checks for those';
    return data.known && data.value.raftMembers.length === 1
      ? [{ ...reportOk('the only member does not respond'), code: 'upgrade-member-stopped', why }]
      : [reportUnknown('the health of the cluster', reason, 'start the members, then check again')];
  }
  const problems = judgeCluster(cluster.value).filter(
    (finding) =>
      finding.rule !== 'versions' &&
      (finding.severity === 'critical' ||
        (finding.severity === 'warning' && hasTrait(finding, 'endangers-restart'))),
  );
  if (problems.length === 0) {
    return [reportOk('a healthy cluster')];
  }
  const isCritical =
    problems.some(({ severity }) => severity === 'critical') || needsHostForQuorum(cluster.value);
  return [
    {
      code: 'upgrade-cluster-unhealthy',
      severity: isCritical ? 'critical' : 'warning',
      title: 'the cluster is not healthy',
      why: 'an upgrade stops each member in turn, and the other members must keep the quorum',
      evidence: problems.map(({ title }) => title),
      next: 'repair the cluster before you upgrade',
      commands: [onExamined('triage')],
    },
  ];
}

/** True when a voter is down, and the quorum ends if this host's member stops too. */
function needsHostForQuorum(listed: ClusterEvidence): boolean {
  const evidence = omitLeftOverMembers(listed);
  const [voters, own] = [findVoters(evidence), findMemberOnHost(evidence)];
  const running = voters.filter(isRunning);
  return (
    running.length < voters.length &&
    running.length === quorumSize(voters.length) &&
    (own === undefined || running.includes(own))
  );
}

/** etcd 3.5 hashes a password before it enters the WAL, and 3.4 cannot read that form. */
function judgeAuthentication(evidence: UpgradeEvidence): readonly Verdict<'upgrade-auth-enabled'>[] {
  const { data, target } = evidence;
  if (target.minor !== 5 || findPresentMinor(evidence) !== 4) {
    return [];
  }
  if (!data.known) {
    return [reportUnknown('authentication', safeText(data.why.message))];
  }
  return data.value.database.isAuthEnabled && data.value.raftMembers.length > 1
    ? [
        {
          code: 'upgrade-auth-enabled',
          severity: 'warning',
          title: 'a rolling upgrade to 3.5 is not supported with authentication',
          why: 'etcd 3.5 writes user changes to the WAL in a different format from 3.4',
          evidence: 'authentication is enabled in the database',
          next: 'stop all members, and start them all with 3.5',
        },
      ]
    : [reportOk('authentication does not prevent a rolling upgrade')];
}

function judgeOtherHosts({ cluster, data, target }: UpgradeEvidence): readonly Verdict<never>[] {
  const listed =
    cluster.known && cluster.value.membership.known ? omitLeftOverMembers(cluster.value) : undefined;
  const ownId = data.known ? data.value.log.memberId : listed && findMemberOnHost(listed)?.id;
  const stored = data.known ? data.value.raftMembers : [];
  const names =
    listed?.members.filter(({ id }) => id !== ownId).map(memberLabel) ??
    stored.filter(({ id }) => id !== ownId).map(({ name, id }) => safeText(name) || id.toString(16));
  const title = `the flags and the data of ${formatList(names)}`;
  const next = message`run ${onOtherHost('check', 'upgrade', target.text)} as root on ${names.length === 1 ? 'its host' : 'each of their hosts'}`;
  return names.length === 0 ? [] : [reportUnknown(title, 'only the files of this host can be read', next)];
}

function remindOfBackup(evidence: UpgradeEvidence): readonly Verdict<'upgrade-save-snapshot'>[] {
  const { target } = evidence;
  const isRunningOlder =
    listResponding(evidence).length > 0 && (findPresentMinor(evidence) ?? 0) < target.minor;
  return isRunningOlder
    ? [
        {
          ...reportOk('save a snapshot just before the upgrade'),
          code: 'upgrade-save-snapshot',
          why: `once all members run ${target.text}, the older etcd refuses their data`,
          commands: [onExamined('snapshot', 'save', `before-${target.text}.db`)],
        },
      ]
    : [];
}
