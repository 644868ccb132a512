import { cacheLast } from '../../../base/cache-last.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { Distribution } from '../../../etcd/distributions/distribution.js';
import { listStartCommands, listStopCommands } from '../../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import type { Supervisor } from '../../../etcd/distributions/supervisors/supervisor.js';
import {
  isCommand,
  joinTexts,
  listParts,
  mapProse,
  markRestart,
  message,
  setting,
  type Text,
} from '../../../messages/message.js';
import { hostCommand, repairCommand, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import type { DownMember } from '../../evidence/host/down-member.js';
import { findHostEtcd, findStatefulSet } from '../../evidence/host/own-member.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { isSetToJoin } from '../../evidence/start/member-list.js';
import { findAddition, hasTriedToStart } from '../../evidence/start/member-past.js';
import { mayAdviseMove } from '../../evidence/start/start-doubt.js';

/** Commands to type on the hosts of this cluster's members. */
export const commandsOf = cacheLast(
  (evidence: ClusterEvidence): Supervisor['commands'] & Pick<Distribution, 'renewal' | 'quota'> => {
    const set = findStatefulSet(evidence);
    if (set !== undefined) {
      const { renewal, quota } = distributionOf(set);
      const { commands } = supervisorOf({ installation: set });
      return { ...commands, restart: message`${markRestart()}${commands.restart}`, renewal, quota };
    }
    const etcd = findHostEtcd(evidence);
    const { commands, log: source } = supervisorOf(etcd);
    const { renewal, quota } = distributionOf(etcd?.installation);
    const { file, exceptions } = etcd?.settingPlace ?? {};
    const hasQuotaInFile = file !== undefined && !exceptions?.includes('quota-backend-bytes');
    return {
      ...commands,
      restart: message`${markRestart()}${commands.restart}`,
      log: joinTexts(
        listParts(commands.log).map((part) =>
          isCommand(part) ? { ...part, log: { name: 'etcd', source } } : part,
        ),
      ),
      renewal,
      quota: mapProse(
        hasQuotaInFile ? message`${setting('quota-backend-bytes')} in ${file}` : quota,
        (prose) => safeText(prose),
      ),
    };
  },
);

/** Advises how to check the service and read the log on the host of a member that does not serve. */
export function describeFirstChecks(evidence: ClusterEvidence): Text {
  const { status, log } = commandsOf(evidence);
  return message`check etcd: ${status}; read its log: ${log}`;
}

/** The commands that stop etcd, and move a misplaced WAL to where etcd looks for it. Empty for any other fault. */
export const listWalMoveCommands = (down: DownMember | undefined): readonly TypedCommand[] =>
  down?.causes.flatMap((cause) => {
    const move = findWalMove(cause);
    return move === undefined ? [] : [...listStopCommands(down.etcd), move];
  }) ?? [];

export function findWalMove({ details }: StartCause): TypedCommand | undefined {
  if (details?.kind === 'misplaced-wal') {
    const { found, expected, segments } = details;
    return hostCommand('mv', ...(segments ? ['-n', ...segments] : ['-T', found]), expected);
  }
  // `ls` stops a repeated command before it moves the right WAL aside.
  const script =
    'ls "$1"/*.wal && kept=$(mktemp -d "$2/unused-XXXXXX") && mv "$2"/*.wal "$kept" && mv "$1"/*.wal "$2"';
  return details?.kind === 'second-wal'
    ? hostCommand('sh', '-c', script, 'sh', details.found, details.expected)
    : undefined;
}

/**
 * The commands that start the member, or restart it if it runs. Empty if the start is known to fail, or could bootstrap
 * a second cluster because the data is missing or `force-new-cluster` is set.
 */
export function listSafeStartCommands({
  etcd,
  data,
  causes,
  isRunning,
  manifestProof,
}: DownMember): readonly TypedCommand[] {
  const wouldFail = causes.some(({ concerns }) => concerns !== 'self-repair');
  if (wouldFail || data !== 'intact' || etcd.forceNewClusterIn !== undefined) {
    return [];
  }
  // If the manifest may be outdated, `repair` is advised, because its plan shows the differences and asks for
  // confirmation.
  return mayAdviseMove(manifestProof)
    ? listStartCommands(etcd, isRunning ? 'running' : 'down')
    : [repairCommand];
}

/**
 * Returns the start commands in a sentence with their condition, which only the operator can check. Undefined unless the
 * settings or the log suggest a first start. The kubelet needs no command while it has the manifest.
 */
export function describeConditionalStart(
  evidence: ClusterEvidence,
  { past, etcd, isRunning, manifestProof }: DownMember,
): Text | undefined {
  const isParked = etcd.parkedManifest !== undefined;
  // The kubelet deletes the log of a pod whose manifest is parked.
  const hasFailed = isParked || hasTriedToStart(evidence);
  const isAttempted = isSetToJoin(etcd) || (hasFailed && findAddition(evidence) === undefined);
  const commands =
    isParked || supervisorOf(etcd).manifest === undefined ? listStartCommands(etcd, 'down') : [];
  const mayBeNew = past === 'never-started' || (past === 'unknown' && isAttempted);
  if (
    !mayBeNew ||
    isRunning ||
    etcd.forceNewClusterIn !== undefined ||
    commands.length === 0 ||
    !mayAdviseMove(manifestProof)
  ) {
    return undefined;
  }
  const condition = isSetToJoin(etcd)
    ? 'this member was added and has not run since'
    : 'this cluster is new and has never had data';
  return message`only if ${condition}, start the member: ${joinTexts(commands, '; ')}`;
}
