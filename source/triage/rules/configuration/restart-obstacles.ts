/** Finds the reasons why this host's member, which runs, would not work after a restart. */

import { byteSize } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { reloadUnits } from '../../../etcd/distributions/supervisors/unit.js';
import { parseUrls } from '../../../host/network/flag-urls.js';
import { findValue } from '../../../host/probe-result.js';
import { markRestart, message, setting, type Text } from '../../../messages/message.js';
import { onExamined, onOtherHost } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { memberLabel, namesOf } from '../../evidence/cluster/responding-members.js';
import { findChangedFiles, findEdit, hasNewClientUrls } from '../../evidence/configuration/unloaded-files.js';
import { findLocal, findMemberOnHost } from '../../evidence/host/own-member.js';
import { listBrokenPaths } from '../../evidence/peers/broken-paths.js';
import { findPeerRow } from '../../evidence/peers/responses.js';
import { isOfCertificate } from '../../evidence/start/cause.js';
import { type Finding, listSteps } from '../../result/finding.js';
import { buildStep, joinAdvice } from '../advice.js';
import { describeCorrection } from '../start/correction.js';
import { appendRestart, commandsOf } from '../steps/member-commands.js';

/** `title` follows "m1 cannot be restarted now: ". */
export type Obstacle = Pick<Finding, 'title' | 'why' | 'evidence' | 'next' | 'commands'>;

export function listRestartObstacles(evidence: ClusterEvidence): readonly Obstacle[] {
  const etcd = findLocal(evidence)?.etcd;
  const ofFiles = (findChangedFiles(evidence)?.nextStart.causes ?? []).map((cause) => ({
    title: cause.title,
    why: 'etcd runs, but its next start would fail',
    evidence: cause.evidence,
    ...describeCorrection(cause, etcd),
  }));
  const others = [judgeDirectories, judgeQuota, judgePeerUrls, judgeHandshakes, judgeSchemes].flatMap(
    (judge) => judge(evidence) ?? [],
  );
  return [...ofFiles, ...others];
}

/** systemd starts a unit with the settings that it has loaded. */
export const adviseRestart = (evidence: ClusterEvidence, step: string): readonly Text[] =>
  listSteps(
    findLocal(evidence)?.etcd?.needsReload ? message`reload the units: ${reloadUnits.command}` : undefined,
    appendRestart(step, evidence),
  );

function judgeDirectories(evidence: ClusterEvidence): Obstacle | undefined {
  const [changed, etcd] = [findChangedFiles(evidence), findLocal(evidence)?.etcd];
  const edit = findEdit(changed, 'data-dir') ?? findEdit(changed, 'wal-dir');
  if (changed?.leavesData !== true || edit === undefined || etcd === undefined) {
    return undefined;
  }
  const [running, configured] = [edit.running, edit.configured].map((path) =>
    safeText(path ?? 'the default directory'),
  );
  return {
    title: `its settings name ${configured}, but its data is in ${running}`,
    why: 'after a restart, etcd would begin empty, fail, or run on an outdated copy',
    evidence: '',
    next: message`set ${setting(edit.flag)} back. Or move the data: stop etcd${markRestart()}, copy the contents of the old directory with their owner into the new directory, which must be empty, and start etcd`,
  };
}

function judgeQuota(evidence: ClusterEvidence): Obstacle | undefined {
  const [changed, quota] = [findChangedFiles(evidence), findLocal(evidence)?.etcd?.quotaBytes];
  const status = findValue(findMemberOnHost(evidence)?.status);
  // A member with an alarm is full under its present quota too.
  if (
    !changed?.settings.length ||
    typeof quota !== 'number' ||
    status?.alarms.length !== 0 ||
    status.dbSize <= quota
  ) {
    return undefined;
  }
  return {
    title: `its new quota of ${byteSize(quota)} is below the size of its database`,
    why: 'the first write after a restart would raise the alarm NOSPACE, which stops the writes of the whole cluster',
    evidence: `its database has ${byteSize(status.dbSize)}`,
    next: message`raise ${commandsOf(evidence).quota}`,
  };
}

/** The peers call a member at its URL in the member list, which no setting changes after the first start. */
function judgePeerUrls(evidence: ClusterEvidence): Obstacle | undefined {
  const [changed, own, etcd] = [
    findChangedFiles(evidence),
    findMemberOnHost(evidence),
    findLocal(evidence)?.etcd,
  ];
  const configured = etcd?.settings?.get('listen-peer-urls') ?? '';
  const isEdited = findEdit(changed, 'listen-peer-urls') !== undefined;
  const mayBeEdited = isEdited || (changed?.edited.length === 0 && changed.settings.length > 0);
  // The member list must not get a new URL while etcd cannot start with it.
  const causes = findLocal(evidence)?.checks?.setup?.causes ?? [];
  const wouldFail = (changed?.nextStart.causes.length ?? 0) > 0 || causes.some(isOfCertificate);
  if (own === undefined || !mayBeEdited || wouldFail || evidence.members.length === 1) {
    return undefined;
  }
  const [listed, listeners] = [parseUrls('', own.peerUrls.join()), parseUrls('', configured)];
  const atPorts = listeners.filter(({ port }) => listed.some((url) => url.port === port));
  const isServed = atPorts.some(({ scheme }) => listed.some((url) => url.scheme === scheme));
  // Without a proven edit, another port may be the target of a port mapping.
  if (isServed || (atPorts.length === 0 && !isEdited)) {
    return undefined;
  }
  // Without endpoints, the command would use the client URL of the edited files.
  const isMoved =
    hasNewClientUrls(evidence) && !own.clientUrls.some((each) => etcd?.clientUrls.includes(each));
  const url = etcd?.peerUrls.join() ?? '';
  const wanted = url === '' || url === own.peerUrls.join() ? 'PEER_URL' : url;
  return {
    title: `its new settings do not serve ${safeText(own.peerUrls.join())}, its URL in the member list`,
    why: 'the other members could not call it after a restart',
    evidence: `the files of this host listen on ${safeText(configured)}`,
    ...joinAdvice(
      buildStep('update the member list. For https, the other members must run with the peer CA first', {
        ...onExamined('member', 'update', memberLabel(own), wanted),
        ...(isMoved && { endpoints: own.clientUrls }),
      }),
      adviseRestart(evidence, 'then restart etcd at once'),
    ),
  };
}

/** Only the connections that etcd has kept still work. A broken path has its own finding. */
function judgeHandshakes(evidence: ClusterEvidence): Obstacle | undefined {
  const refusals = listKeptPeers(evidence);
  const [first] = refusals;
  if (first === undefined) {
    return undefined;
  }
  const peers = refusals.filter(({ by }) => by === first.by);
  const names = namesOf(peers.map(({ member }) => member));
  const common = {
    why: 'etcd keeps its present connections, but every new connection between these members fails',
    evidence: peers.map(({ member, detail }) => `${memberLabel(member)}: ${detail}`),
  };
  if (first.by === 'this-host') {
    return {
      ...common,
      title: `its peer CA file does not trust ${names}`,
      next: message`add the CA of ${names} to ${setting('peer-trusted-ca-file')}. During a change of the CA, that file needs both CAs`,
    };
  }
  return {
    ...common,
    title: `${names} ${peers.length === 1 ? 'refuses' : 'refuse'} its peer certificate`,
    next: [
      message`put the previous certificate back into ${setting('peer-cert-file')}, which needs no restart`,
      message`on each other host, add the new CA to ${setting('peer-trusted-ca-file')}. etcd reads that file only at its start, and ${onOtherHost('triage')} there shows whether a restart is due`,
      'install the new certificates last',
    ],
  };
}

/** `member update` has changed the scheme of a peer, which has not been restarted since. */
function judgeSchemes(evidence: ClusterEvidence): Obstacle | undefined {
  const peers = listPeersOfOtherScheme(evidence);
  const names = namesOf(peers);
  return peers.length === 0
    ? undefined
    : {
        title: `the member list has another scheme than the peer port of ${names}`,
        why: 'etcd keeps its present connections, but could make no new connection after a restart',
        evidence: peers.map(({ peerUrls }) => `the member list has ${safeText(peerUrls.join())}`),
        next: message`first restart ${names} with the listed URL in ${setting('listen-peer-urls')}${markRestart(peers.map(memberLabel))}. Or change the list back with ${onExamined('member', 'update', 'NAME', 'PEER_URL')}`,
      };
}

export const listPeersOfOtherScheme = (evidence: ClusterEvidence): readonly MemberEvidence[] =>
  evidence.members.filter((member) => {
    const { response, hasConnection } = findPeerRow(evidence, member) ?? {};
    const isBroken = listBrokenPaths(evidence).some((path) => path.member === member);
    return response?.kind === 'other-scheme' && hasConnection === true && !isBroken;
  });

/** Lists the peers with which etcd has a connection, although a handshake with this host's files fails for its CA. */
export function listKeptPeers(evidence: ClusterEvidence) {
  const broken = listBrokenPaths(evidence).map(({ member }) => member);
  return evidence.members.flatMap((member) => {
    const { response, hasConnection } = findPeerRow(evidence, member) ?? {};
    if (response?.kind !== 'tls-fails' || hasConnection !== true || broken.includes(member)) {
      return [];
    }
    const { by, reason } = response.refusal;
    return reason === 'authority' || (reason === 'unknown' && by === 'peer')
      ? [{ member, by, detail: response.detail }]
      : [];
  });
}
