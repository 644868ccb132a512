import { planLeaderMove } from '../../actions/plans/membership-plan.js';
import type { Command } from '../shared/command.js';
import { findMember } from './find-member.js';
import { changeMembers } from './member.js';
import { gateFlags } from './run-maintenance.js';

export const moveLeaderCommand: Command = {
  name: 'move-leader',
  summary: 'make another member the leader',
  description: 'Shows a plan and asks for confirmation.',
  operands: 'MEMBER',
  flags: gateFlags,
  examples: {
    'etcdscope move-leader m2': 'transfer the leadership to m2, for example before a restart of m1',
  },
  run: (invocation) => {
    const [member = ''] = invocation.operands;
    return changeMembers((facts) => planLeaderMove(facts, findMember(facts.evidence, member)), invocation);
  },
};
