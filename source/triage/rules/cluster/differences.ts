/** Names the settings in which the members differ. A difference that causes a fault is part of that fault's finding. */

import { toMinorVersion } from '../../../../node-core/shared/etcd-version.js';
import { listGroups } from '../../../base/collections.js';
import { formatList } from '../../../base/text/format-list.js';
import { markRestart, message, setting, type Text } from '../../../messages/message.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { type Difference, listDifferences, type SettingId } from '../../evidence/cluster/member-settings.js';
import { findRespondingMembers, memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import { findSmallerQuota } from '../../evidence/cluster/storage.js';
import { buildTitle } from '../../evidence/title.js';
import { buildSubject, type Codes, defineRule, type Verdict } from '../rule.js';
import { adviseEqualQuota } from '../steps/raise-quota.js';
import { isQuotaReported } from './storage.js';

const codes = {
  'different-releases': {
    severities: ['remark'],
    when: 'Members run different releases of one minor version.',
  },
  'different-quotas': {
    severities: ['remark'],
    when: 'Members have different quotas. If a quota is full or almost full, that finding names the difference instead.',
    threshold:
      'It advises raising a quota that is below 80 % of the largest quota, if the data fits the largest.',
  },
  'different-schemes': {
    severities: ['remark'],
    when: 'Some members have client or peer URLs with `http`, and others with `https`.',
  },
  'different-issuers': {
    severities: ['remark'],
    when: "The client or peer certificates of the members come from different CAs. Two CAs with the same name are told apart by their key identifiers. Only a member's host sees the peer certificates.",
  },
} satisfies Codes;
type Code = keyof typeof codes;
export const differencesRule = defineRule({
  id: 'differences',
  subject: 'members',
  section: 'space',
  codes,
  judge: judgeDifferences,
});

const settings: Readonly<Record<SettingId, { code: Code; port?: string; flag?: string }>> = {
  version: { code: 'different-releases' },
  quota: { code: 'different-quotas', flag: 'quota-backend-bytes' },
  'client-scheme': { code: 'different-schemes', port: 'client', flag: 'advertise-client-urls' },
  'peer-scheme': { code: 'different-schemes', port: 'peer' },
  'client-issuer': { code: 'different-issuers', port: 'client', flag: 'cert-file' },
  'peer-issuer': { code: 'different-issuers', port: 'peer', flag: 'peer-cert-file' },
};

function judgeDifferences(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const differences = listDifferences(evidence).filter((each) => !isReportedElsewhere(evidence, each));
  // The client port and the peer port of a member usually change together.
  return listGroups(differences, (each) => settings[each.setting].code + describeValues(each)).map(
    (group) => {
      const [first] = group;
      const { code } = settings[first.setting];
      const ports = formatList(group.flatMap((each) => settings[each.setting].port ?? []));
      const { noun, why, next } = explain(first, ports, evidence);
      const odd = first.groups.slice(0, -1).flatMap(({ members }) => members);
      return {
        severity: 'ok',
        code,
        ...buildSubject(odd.map(memberLabel)),
        ...buildTitle(`the members differ in ${noun}`, describeValues(first)),
        why,
        evidence: group.map(describeSource),
        next,
        ...(code !== 'different-releases' && { awaitsOperator: true }),
      };
    },
  );
}

/** `m3 has 2.1 GB; m1 and m2 have 8.6 GB` */
const describeValues = ({ groups }: Difference): string =>
  groups
    .map(({ value, members }) => `${namesOf(members)} ${members.length === 1 ? 'has' : 'have'} ${value}`)
    .join('; ');

function describeSource({ setting: id }: Difference): string {
  const { flag, port } = settings[id];
  if (flag !== undefined) {
    return `--${flag}`;
  }
  return port === undefined ? 'the versions that they report' : 'the peer URLs in the member list';
}

function isReportedElsewhere(evidence: ClusterEvidence, { setting: id }: Difference): boolean {
  switch (id) {
    case 'version':
      return (
        new Set(findRespondingMembers(evidence).map(({ status }) => toMinorVersion(status.version))).size > 1
      );
    case 'quota':
      return isQuotaReported(evidence);
    default:
      return false;
  }
}

function explain(
  { setting: id, groups }: Difference,
  ports: string,
  evidence: ClusterEvidence,
): { noun: string; why: string; next: Text } {
  switch (settings[id].code) {
    case 'different-releases':
      return {
        noun: 'their release of etcd',
        why: 'a bug that the newer release has fixed still affects the other members',
        next: message`upgrade the members with an older release, one at a time${markRestart([])}`,
      };
    case 'different-quotas': {
      const smaller = findSmallerQuota(evidence);
      return {
        noun: 'their quota',
        why: 'the smallest quota stops all writes when it is full',
        next:
          smaller === undefined
            ? message`give all members the same ${setting('quota-backend-bytes')}, and restart one at a time${markRestart([])}`
            : adviseEqualQuota(evidence, smaller),
      };
    }
    case 'different-schemes': {
      const left = groups.flatMap(({ value, members }) => (value === 'https' ? [] : members));
      return {
        noun: `their ${ports} scheme`,
        why: 'the traffic to a URL with http is not encrypted, and anybody can connect there',
        next: message`if you are moving to TLS, and triage reports no problem, continue with ${namesOf(left)}, as "Planned changes" in the manual says${markRestart(left.map(memberLabel))}`,
      };
    }
    case 'different-issuers':
      return {
        noun: `the issuer of their ${ports} certificate`,
        why: 'every member and client must trust each of these CAs',
        next: 'if you are changing the CA, replace the remaining certificates. Keep the old CA in the CA files until then',
      };
  }
}
