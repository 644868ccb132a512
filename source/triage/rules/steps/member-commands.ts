import { cacheLast } from '../../../base/cache-last.js';
import type { Distribution } from '../../../etcd/distributions/distribution.js';
import {
  listStartCommands,
  listStopCommands,
  markControl,
} from '../../../etcd/distributions/printed-steps.js';
import { distributionOf, supervisorOf } from '../../../etcd/distributions/registry.js';
import type { Supervisor } from '../../../etcd/distributions/supervisors/supervisor.js';
import {
  isCommand,
  joinTexts,
  listParts,
  mapCommands,
  markRestart,
  message,
  safeMessage,
  setting,
  type Text,
} from '../../../messages/message.js';
import { renderPlain } from '../../../messages/render.js';
import { hostCommand, repairCommand, type TypedCommand } from '../../../messages/typed-command.js';
import type { ClusterEvidence, MemberEvidence } from '../../evidence/cluster/evidence.js';
import { namesOf } from '../../evidence/cluster/responding-members.js';
import type { DownMember } from '../../evidence/host/down-member.js';
import { isMissingHere } from '../../evidence/host/missing-member.js';
import {
  findHostEtcd,
  findStatefulSet,
  findViewOf,
  hasSeveralLocal,
} from '../../evidence/host/own-member.js';
import { nameOwn } from '../../evidence/host/shared-host.js';
import { isStartSafe } from '../../evidence/host/way-back.js';
import type { StartCause } from '../../evidence/start/cause.js';
import { isSetToJoin } from '../../evidence/start/member-list.js';
import { findAddition, hasTriedToStart } from '../../evidence/start/member-past.js';
import { mayAdviseMove } from '../../evidence/start/start-doubt.js';

type MemberCommands = Supervisor['commands'] & Pick<Distribution, 'renewal' | 'quota'>;

/**
 * Commands to type on the hosts of these members. A host with one member is taken as the model for the other hosts.
 * @param members without them, the commands are for this host's member
 */
export function commandsOf(
  evidence: ClusterEvidence,
  members: readonly MemberEvidence[] = [],
): MemberCommands {
  if (!hasSeveralLocal(evidence) && !members.some((member) => isMissingHere(evidence, member))) {
    return findOwnCommands(evidence);
  }
  const remote = { ...evidence, installations: [] };
  const views = new Set(members.map((member) => findViewOf(evidence, member) ?? remote));
  const [first = findOwnCommands(evidence), ...rest] = [...views].map(findOwnCommands);
  const join = (field: keyof Supervisor['commands'] | 'quota'): Text => {
    const byText = new Map([first, ...rest].map((each) => [renderPlain(each[field]), each[field]]));
    return joinTexts([...byText.values()], '; ');
  };
  const isAlike = rest.every(({ renewal }) => renewal.command === first.renewal.command);
  const { command: _command, ...wording } = first.renewal;
  const renewal = isAlike ? first.renewal : wording;
  return {
    status: join('status'),
    log: join('log'),
    restart: join('restart'),
    quota: join('quota'),
    renewal,
  };
}

const findOwnCommands = cacheLast((evidence: ClusterEvidence): MemberCommands => {
  const set = findStatefulSet(evidence);
  if (set !== undefined) {
    const { renewal, quota } = distributionOf(set);
    const { commands } = supervisorOf({ installation: set });
    return { ...commands, renewal, quota };
  }
  const etcd = findHostEtcd(evidence);
  const { commands, log: source } = supervisorOf(etcd);
  const { renewal, quota } = distributionOf(etcd?.installation);
  const { file, exceptions } = etcd?.settingPlace ?? {};
  const hasQuotaInFile = file !== undefined && !exceptions?.includes('quota-backend-bytes');
  return {
    ...commands,
    restart: mapCommands(joinTexts([commands.restart]), (command) =>
      etcd ? markControl(command, 'start', etcd) : command,
    ),
    log: joinTexts(
      listParts(commands.log).map((part) =>
        isCommand(part) ? { ...part, log: { name: nameOwn(evidence, 'etcd'), source } } : part,
      ),
    ),
    renewal,
    quota: hasQuotaInFile ? safeMessage`${setting('quota-backend-bytes')} in ${file}` : quota,
  };
});

/**
 * Ends a step such as "restart etcd" with its command. The note about the quorum stands before the command, so that it is
 * read first, and so that no full stop is copied with the command.
 * @param labels the members that the note is about, if the finding names others
 */
export const appendRestart = (
  step: Text,
  evidence: ClusterEvidence,
  members?: readonly MemberEvidence[],
  labels?: readonly string[],
): Text => message`${step}${markRestart(labels, 'here')}: ${commandsOf(evidence, members).restart}`;

/** Advises how to check the service and read the log on the host of a member that does not serve. */
export function describeFirstChecks(
  evidence: ClusterEvidence,
  members: readonly MemberEvidence[] = [],
): Text {
  const missing = members.filter((member) => isMissingHere(evidence, member));
  const present = members.filter((member) => !missing.includes(member));
  const { status, log } = commandsOf(evidence, present);
  const check = message`check etcd: ${status}; read its log: ${log}`;
  if (missing.length === 0) {
    return check;
  }
  const isContainer = findHostEtcd(evidence)?.container !== undefined;
  const search = `no ${isContainer ? 'container' : 'unit or process'} of ${namesOf(missing)} was found. ${isContainer ? 'Create' : 'Start'} ${missing.length === 1 ? 'it' : 'them'} as before, but only on the old data`;
  return present.length === 0 ? search : message`${search}. For ${namesOf(present)}, ${check}`;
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
export function listSafeStartCommands(down: DownMember): readonly TypedCommand[] {
  const { etcd, causes, isRunning, manifestProof } = down;
  const wouldFail = causes.some(({ concerns }) => concerns !== 'self-repair');
  if (wouldFail || !isStartSafe(down)) {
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
