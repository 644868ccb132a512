/** Reports files of this host's member that its running process has not read. */

import { formatList } from '../../../base/text/format-list.js';
import { formatAge } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findFailure } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { isUnprobed } from '../../evidence/cluster/member-state.js';
import { hasQuorum } from '../../evidence/cluster/quorum.js';
import { namesOf } from '../../evidence/cluster/responding-members.js';
import type { ChangedFile, ChangedFiles, EditedSetting } from '../../evidence/configuration/changed-files.js';
import {
  findChangedFiles,
  findUnloadedAuthority,
  hasNewClientUrls,
  listPathsOfOldAuthority,
} from '../../evidence/configuration/unloaded-files.js';
import { type Facts, listFacts, quoteOwnLog } from '../../evidence/facts.js';
import { findDownMember, nameOf } from '../../evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocal,
  findMemberOnHost,
  findServingOnHost,
} from '../../evidence/host/own-member.js';
import { formatPeerTable } from '../../evidence/peers/describe-table.js';
import { findPeerRow } from '../../evidence/peers/responses.js';
import { buildTitle } from '../../evidence/title.js';
import { type Finding, listSteps } from '../../result/finding.js';
import { type Codes, defineRule, reportOk, reportUnknown, type Verdict } from '../rule.js';
import { adviseRestart, listRestartObstacles } from './restart-obstacles.js';

const codes = {
  'ca-file-not-loaded': {
    severities: ['warning', 'critical'],
    when: 'etcd refuses this client or a peer whose CA is in its CA file, because that file has changed since etcd started.',
    threshold: 'It is critical if no quorum is seen.',
    traits: ['about-path', 'about-certificate', 'proven-by-answer'],
  },
  'restart-would-fail': {
    severities: ['warning'],
    when: "The member serves, but would not work after a restart: its edited settings are invalid, name another data directory, have a quota below the database's size or lack its peer URL, its data has another owner, its TLS files fail a new handshake with a peer, or a peer is listed with a scheme that it does not serve yet.",
    traits: ['independent'],
  },
  'restart-pending': {
    severities: ['remark'],
    when: 'A file with settings or trusted CAs has changed since etcd started.',
    threshold: 'A unit or a manifest does not count if the process has its arguments and variables.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const changedFilesRule = defineRule({
  id: 'changed-files',
  link: 'member',
  scope: 'local-member',
  subject: 'processes',
  section: 'host',
  traits: ['blames-no-file'],
  codes,
  judge: judgeChangedFiles,
});

function judgeChangedFiles(evidence: ClusterEvidence): readonly Verdict<Code>[] {
  const [etcd, member] = [findHostEtcd(evidence), findMemberOnHost(evidence)];
  if (etcd === undefined) {
    return [];
  }
  const [name, changed] = [nameOf({ etcd, member }), findChangedFiles(evidence)];
  // The findings about a failed start judge the files of a member that was asked, and does not serve.
  const isUnasked = member !== undefined && isUnprobed(member) && findDownMember(evidence) === undefined;
  const obstacles =
    findLocal(evidence)?.start === undefined || isUnasked ? listRestartObstacles(evidence) : [];
  const warnings = obstacles.map(
    ({ title, evidence: facts, ...advice }): Verdict<Code> => ({
      severity: 'warning',
      code: 'restart-would-fail',
      link: 'none',
      subject: name,
      ...buildTitle(`${name} cannot be restarted now`, title),
      evidence: listFacts(
        facts,
        changed && describeChanges(evidence, { ...changed, edited: [] }, changed.settings),
      ),
      ...advice,
    }),
  );
  if (changed === undefined) {
    const failure = findFailure(findLocal(evidence)?.checks?.changedFiles);
    const unknown = `whether the files of ${name} have changed since its start`;
    return [...warnings, ...(failure === undefined ? [] : [reportUnknown(unknown, failure, '', name)])];
  }
  const cause = judgeOldAuthority(evidence, changed, name, warnings.length > 0);
  const isBlocked = warnings.length > 0 || hasOtherFault(evidence);
  const remark = cause === undefined && !isBlocked ? remarkOnFiles(evidence, changed, name) : undefined;
  return [...(cause ? [cause] : []), ...warnings, ...(remark ? [remark] : [])];
}

/** An endpoint from this host's files is not dead while the member serves at the URL from before their edit. */
export const isOfPendingEndpoint = ({ code }: Finding, evidence: ClusterEvidence): boolean =>
  (code === 'dead-endpoint' || code === 'configured-endpoints-down') &&
  evidence.host?.isSource === true &&
  findServingOnHost(evidence) !== undefined &&
  hasNewClientUrls(evidence);

/** These faults of the files and the data must be corrected before a restart, and their findings say how. */
const hasOtherFault = (evidence: ClusterEvidence): boolean =>
  (findDownMember(evidence)?.causes.length ?? 0) > 0 ||
  (findLocal(evidence)?.checks?.setup?.causes ?? []).some((cause) => cause.id !== 'port-blocked');

function judgeOldAuthority(
  evidence: ClusterEvidence,
  changed: ChangedFiles,
  name: string,
  hasObstacle: boolean,
): Verdict<Code> | undefined {
  const { clientRefusal } = changed;
  const peers = listPathsOfOldAuthority(evidence).map(({ member }) => member);
  const file = findUnloadedAuthority(changed, clientRefusal === undefined ? 'peer' : 'server');
  if (file === undefined || (clientRefusal === undefined && peers.length === 0)) {
    return undefined;
  }
  const row = peers[0] && findPeerRow(evidence, peers[0]);
  const refused = [...(clientRefusal === undefined ? [] : ['this client']), ...(row ? [namesOf(peers)] : [])];
  return {
    severity: hasQuorum(evidence) ? 'warning' : 'critical',
    code: 'ca-file-not-loaded',
    subject: name,
    ...buildTitle(`${name} refuses ${refused.join(', ')}`, 'it has not loaded its new CAs'),
    why: 'etcd reads its certificates at each handshake, but its trusted CAs only at the start',
    evidence: listFacts(
      describeChanges(evidence, changed, [file]),
      clientRefusal,
      row && listFacts(formatPeerTable(evidence), quoteOwnLog((row.dialError ?? row.rejected)?.line ?? '')),
    ),
    next: listSteps(
      hasObstacle ? `correct the reason why ${name} cannot be restarted now` : undefined,
      adviseRestart(evidence, 'restart etcd'),
      evidence.members.length > 1
        ? 'do the same on each other member that has run since before its CA file changed, one at a time'
        : undefined,
    ),
  };
}

function remarkOnFiles(
  evidence: ClusterEvidence,
  changed: ChangedFiles,
  name: string,
): Verdict<Code> | undefined {
  const { settings, edited, authorities } = changed;
  const all = [...settings, authorities.server, authorities.peer].filter((file) => file !== undefined);
  const files = [...new Map(all.map((file) => [file.path, file])).values()];
  if (files.length === 0) {
    return undefined;
  }
  const paths = formatList(files.map(({ path }) => safeText(path)));
  const isProven = edited.length > 0;
  return {
    ...reportOk(
      isProven
        ? `${name} needs a restart to load the changes in ${paths}`
        : `${paths} ${files.length === 1 ? 'is' : 'are'} newer than the process of ${name}: only a restart loads a change`,
      name,
    ),
    code: 'restart-pending',
    awaitsOperator: true,
    why: 'etcd reads its settings and its trusted CAs only at the start',
    evidence: listFacts(
      describeChanges(evidence, changed, files),
      changed.nextStart.unchecked.map((each) => `not checked: ${each}`),
    ),
    next: adviseRestart(evidence, isProven ? 'restart etcd' : 'if the content has changed, restart etcd'),
  };
}

const editsMax = 3;

function describeChanges(
  { probedAtMs }: ClusterEvidence,
  { startedAtMs, edited }: ChangedFiles,
  files: readonly ChangedFile[],
): Facts {
  const formatAgo = (atMs: number): string => `${formatAge(Math.max(0, probedAtMs - atMs))} ago`;
  const rest = edited.slice(editsMax).map(({ flag }) => safeText(flag));
  return [
    ...files.map(
      ({ path, changedAtMs }) =>
        `${safeText(path)} was changed ${formatAgo(changedAtMs)}, and etcd started ${formatAgo(startedAtMs)}`,
    ),
    ...edited.slice(0, editsMax).map(describeEdit),
    ...(rest.length === 0 ? [] : [`also changed: ${rest.join(', ')}`]),
  ];
}

const describeEdit = ({ flag, running, configured }: EditedSetting): string =>
  safeText(`${flag} is ${running ?? 'not set'} in the process, and ${configured ?? 'not set'} in the files`);
