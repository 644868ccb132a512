/** The guide for a cluster that works, but has lost the data that it had before. */

import { formatList } from '../../base/text/format-list.js';
import { safeText } from '../../base/text/safe-text.js';
import { capitalize } from '../../base/text/sentence.js';
import { unknownBackup } from '../../etcd/distributions/procedures/source.js';
import { message } from '../../messages/message.js';
import { comment } from '../../messages/script.js';
import { onExamined, onOtherHost, onThisHost, withoutCluster } from '../../messages/typed-command.js';
import { explainWipe } from '../../triage/advise.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import {
  describeEarlierBackup,
  findEarlierData,
  isRestored,
} from '../../triage/evidence/data-directories/earlier-data.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import { describeDirectory } from '../../triage/evidence/start/start-doubt.js';
import { judgeSameCluster } from '../../triage/single-rules.js';
import { describeJoin } from './left-cluster.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';
import { describeDistributionRestore } from './procedures.js';

export function describeReplacedCluster(
  evidence: ClusterEvidence,
): Pick<RecoveryGuide, 'title' | 'first' | 'ways' | 'restore' | 'hasLostData'> | undefined {
  const { seenBefore, probedAtMs } = evidence;
  const [verdict] = judgeSameCluster(evidence);
  if (
    seenBefore === undefined ||
    verdict === undefined ||
    (verdict.severity !== 'critical' && !seenBefore.restoredData)
  ) {
    return undefined;
  }
  const data = findEarlierData(evidence, seenBefore);
  const source = (data.directory ?? data.backup)?.path ?? unknownBackup;
  const others = seenBefore.olderData
    .filter((each) => each !== data.directory)
    .map((each) => describeDirectory(each, probedAtMs));
  const accept = onExamined('triage', '--accept-cluster');
  const restore =
    describeDistributionRestore(evidence, source) ??
    describeOwnRestore(evidence, source, data.directory !== undefined);
  const wasRestored = isRestored(evidence, seenBefore);
  const condition = wasRestored
    ? 'The cluster runs on restored data. If it has the data that you want'
    : 'If you have just restored or rebuilt the cluster';
  return {
    title: verdict.title,
    ...(verdict.severity === 'critical' && { hasLostData: true }),
    first: [
      message`${condition}, restore nothing, and accept it on each host that reports this: ${accept}`,
      ...(data.directory === undefined
        ? []
        : [`The newest earlier data on this host is in ${describeDirectory(data.directory, probedAtMs)}.`]),
      `${describeEarlierBackup(data, probedAtMs)}.`,
      ...(others.length === 0
        ? []
        : [
            message`This host also has earlier data in ${others.join(', ')}. If the cluster was emptied more than once, the data that you want may be there: check with ${withoutCluster('open', 'DIRECTORY')} before you restore.`,
          ]),
      ...explainWipe(evidence, seenBefore).map((step) => `${capitalize(step)}.`),
      message`Run ${onOtherHost('triage')} on the host of each member: it may find the cause, or newer data. If other members still serve the earlier cluster, restore nothing, and join this host to them. A restore gives up all later writes.`,
    ],
    ...(wasRestored ? { ways: [], restore } : { ways: listWays(evidence, restore) }),
  };
}

/** Earlier members that did not respond here may still serve, and a restore would then make a split brain. */
function listWays(evidence: ClusterEvidence, restore: RecoveryProcedure): readonly RecoveryProcedure[] {
  const peers = evidence.seenBefore?.absentPeers ?? [];
  if (peers.length === 0) {
    return [restore];
  }
  // Earlier peers are remembered without their scheme, which all members of a cluster share.
  const scheme = evidence.members[0]?.peerUrls[0]?.startsWith('https:') ? 'https' : 'http';
  const check = (condition: string) => ({
    text: `On the host of each other earlier member, at ${formatList(peers.map(safeText))}: see whether the earlier cluster still runs, or can be started. Continue only ${condition}`,
    lines: [onOtherHost('triage')],
  });
  return [
    {
      title: 'If the earlier cluster still exists, join it and restore nothing',
      steps: [
        check('once it has a quorum. If it still lists the emptied member, follow the advice there instead'),
        describeJoin(evidence, `${scheme}://${peers[0]}`),
      ],
    },
    {
      title: `Only if it is lost. ${restore.title}`,
      steps: [check('if none of these hosts has its data'), ...restore.steps],
    },
  ];
}

/** The restore is a comment, so that a pasted guide gives up no write. */
function describeOwnRestore(
  evidence: ClusterEvidence,
  source: string,
  isDirectory: boolean,
): RecoveryProcedure {
  const file = isDirectory ? `/root/etcd-earlier-${Math.floor(evidence.probedAtMs / 1_000)}.db` : source;
  const save = {
    text: 'Here: save the earlier data as a snapshot',
    lines: [withoutCluster('snapshot', 'save', file, '--file', source)],
  };
  const onHost = findHostEtcd(evidence) === undefined ? onOtherHost : onThisHost;
  const restore = {
    text: `${findHostEtcd(evidence) === undefined ? 'On the host of a member' : 'Here'}: restore the snapshot. This shows its plan, asks first, and keeps the present data`,
    lines: [
      comment(onHost('repair', '--from', file)),
      comment(message`Where repair cannot run, stop all members, and use: ${onHost('rescue', file)}`),
      comment('Both ask for --allow-other-cluster if the present cluster has an unrelated history.'),
    ],
  };
  return { title: 'Go back to the earlier data', steps: isDirectory ? [save, restore] : [restore] };
}
