import { toV2 } from '../../../../node-core/raft/conf-change.js';
import {
  ConfChange,
  type ConfChangeSingle,
  ConfChangeTransition,
  ConfChangeType,
  ConfChangeV2,
  type ConfState,
} from '../../../../proto/generated/raftpb.js';
import { emptyBytes } from '../../../../proto/wire.js';
import type { Random } from '../host/random.js';
import { refusedChange } from './member.js';

const types = Object.values(ConfChangeType) as [ConfChangeType, ...ConfChangeType[]];
const transitions = Object.values(ConfChangeTransition) as [ConfChangeTransition, ...ConfChangeTransition[]];
const takesVote: ReadonlySet<ConfChangeType> = new Set([
  ConfChangeType.ConfChangeRemoveNode,
  ConfChangeType.ConfChangeAddLearnerNode,
]);

/**
 * Draws a change of the members, of either kind that Raft knows. Returns undefined for one that takes the vote of
 * half of the voters or more: if these then crash, the others need their votes forever, as they do not know that
 * the change is committed. Recovery would be impossible.
 */
export function drawChange(
  random: Random,
  ids: readonly [bigint, ...bigint[]],
  { voters }: ConfState,
): ConfChange | ConfChangeV2 | undefined {
  const change = drawAnyChange(random, ids);
  const losers = toV2(change).changes.filter(
    ({ type, nodeId }) => takesVote.has(type) && voters.includes(nodeId),
  );
  return losers.length <= Math.floor((voters.length - 1) / 2) ? change : undefined;
}

function drawAnyChange(random: Random, ids: readonly [bigint, ...bigint[]]): ConfChange | ConfChangeV2 {
  const context = random.chance(0.1) ? refusedChange : emptyBytes;
  const transition = random.pick(transitions);
  if (random.chance(0.2)) {
    return ConfChangeV2.create({ transition, changes: replaceOne(random.pick(ids), ids), context });
  }
  const drawSingle = (): ConfChangeSingle => ({ type: random.pick(types), nodeId: random.pick(ids) });
  if (random.chance(0.5)) {
    return ConfChange.create({ ...drawSingle(), context });
  }
  const changes = Array.from({ length: random.drawBelow(4) }, drawSingle);
  return ConfChangeV2.create({ transition, changes, context });
}

/**
 * Draws a change after which another majority can decide. Few voters get the votes of all others, and many lose as many
 * votes as they can.
 */
export function drawTurnover(
  random: Random,
  ids: readonly [bigint, ...bigint[]],
  { voters }: ConfState,
): ConfChangeV2 {
  const isGrowing = ids.length > voters.length;
  const losers = isGrowing ? 1 : Math.floor((voters.length - 1) / 2);
  const removed = voters.filter(() => random.chance(0.5)).slice(0, losers);
  const changes = ids.map((nodeId) => ({
    type: removed.includes(nodeId) ? ConfChangeType.ConfChangeRemoveNode : ConfChangeType.ConfChangeAddNode,
    nodeId,
  }));
  return ConfChangeV2.create({ transition: ConfChangeTransition.ConfChangeTransitionJointImplicit, changes });
}

/** Removes one member and makes all others voters, so that the old and the new majority may have none in common. */
function replaceOne(removed: bigint, ids: readonly bigint[]): ConfChangeSingle[] {
  return ids.map((nodeId) => ({
    type: nodeId === removed ? ConfChangeType.ConfChangeRemoveNode : ConfChangeType.ConfChangeAddNode,
    nodeId,
  }));
}
