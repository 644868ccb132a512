/** The guide for a cluster that works, but has lost the data that it had before. */

import { formatList } from '../../base/text/format-list.js';
import { safeText } from '../../base/text/safe-text.js';
import { toWord } from '../../etcd/distributions/procedures/script.js';
import { unknownBackup } from '../../etcd/distributions/procedures/source.js';
import { type CommandFlags, commandText, etcdscopeCommand } from '../../etcd/distributions/typed-command.js';
import { findEarlierData } from '../../triage/etcd/earlier-data.js';
import type { ClusterEvidence } from '../../triage/etcd/evidence.js';
import { findHostEtcd } from '../../triage/etcd/host.js';
import { describeEarlierBackup, judgeSameCluster } from '../../triage/etcd/rules/same-cluster.js';
import { describeDirectory } from '../../triage/etcd/start-doubt.js';
import { describeJoin } from './left-cluster.js';
import type { RecoveryGuide, RecoveryProcedure } from './outline.js';
import { describeDistributionRestore } from './procedures.js';
import { commandElsewhere } from './steps.js';

export function describeReplacedCluster(
  evidence: ClusterEvidence,
  flags: CommandFlags,
): Pick<RecoveryGuide, 'title' | 'first' | 'ways'> | undefined {
  const { seenBefore, probedAtMs } = evidence;
  const [verdict] = judgeSameCluster(evidence);
  if (seenBefore === undefined || verdict?.severity !== 'critical') {
    return undefined;
  }
  const data = findEarlierData(evidence, seenBefore);
  const source = (data.directory ?? data.backup)?.path ?? unknownBackup;
  const others = seenBefore.olderData
    .filter((each) => each !== data.directory)
    .map((each) => describeDirectory(each, probedAtMs));
  const accept = commandText(etcdscopeCommand('triage', '--accept-cluster'), flags);
  const { title, steps } =
    describeDistributionRestore(evidence, source) ??
    describeOwnRestore(evidence, source, data.directory !== undefined);
  const last = {
    text: 'Here, only after you have seen that the data is back: accept the restored cluster, if triage still reports the loss',
    lines: [`# ${accept}`],
  };
  return {
    title: verdict.title,
    first: [
      `If you have just restored or rebuilt the cluster, restore nothing, and accept it: ${accept}`,
      ...(data.directory === undefined
        ? []
        : [`The newest earlier data on this host is in ${describeDirectory(data.directory, probedAtMs)}.`]),
      `${describeEarlierBackup(data, probedAtMs)}.`,
      ...(others.length === 0
        ? []
        : [
            `This host also has earlier data in ${others.join(', ')}. If the cluster was emptied more than once, the data that you want may be there: check with etcdscope open DIRECTORY before you restore.`,
          ]),
      'Run etcdscope triage on the host of each member: it may find the cause, or newer data. If other members still serve the earlier cluster, restore nothing, and join this host to them. A restore gives up all later writes.',
    ],
    ways: listWays(evidence, { title, steps: [...steps, last] }),
  };
}

/** Earlier members that did not respond here may still serve, and a restore would then make a split brain. */
function listWays(evidence: ClusterEvidence, restore: RecoveryProcedure): readonly RecoveryProcedure[] {
  const peers = evidence.seenBefore?.absentPeers ?? [];
  if (peers.length === 0) {
    return [restore];
  }
  const check = (condition: string) => ({
    text: `On the host of each other earlier member, at ${formatList(peers.map(safeText))}: see whether the earlier cluster still runs, or can be started. Continue only ${condition}`,
    lines: [commandElsewhere('triage')],
  });
  return [
    {
      title: 'If the earlier cluster still exists, join it and restore nothing',
      steps: [
        check('once it has a quorum. If it still lists the emptied member, follow the advice there instead'),
        describeJoin(evidence),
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
    lines: [`etcdscope snapshot save ${file} --file ${toWord(source)}`],
  };
  const restore = {
    text: `${findHostEtcd(evidence) === undefined ? 'On the host of a member' : 'Here'}: restore the snapshot. This shows its plan, asks first, and keeps the present data`,
    lines: [
      `# ${commandElsewhere('repair', '--from', file)}`,
      `# Where repair cannot run, stop all members, and use: ${commandElsewhere('rescue', file)}`,
      '# Both ask for --allow-other-cluster if the present cluster has an unrelated history.',
    ],
  };
  return { title: 'Go back to the earlier data', steps: isDirectory ? [save, restore] : [restore] };
}
