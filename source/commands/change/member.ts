import { setTimeout as pause } from 'node:timers/promises';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { auditPath, readAuditLog } from '../../actions/plans/audit-file.js';
import {
  type MembershipFacts,
  planAddition,
  planLeaderMove,
  planPromotion,
  planRemoval,
  planUpdate,
} from '../../actions/plans/membership-plan.js';
import { isMemberName, parsePeerUrl } from '../../actions/plans/new-member.js';
import type { NewMember, PlanResult } from '../../actions/plans/plan.js';
import { planInterrupted, planReplacement } from '../../actions/plans/replacement-plan.js';
import { collectMembershipFacts } from '../../actions/prepare/prepare-plan.js';
import { userHome } from '../../base/files/user-home.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { type Command, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { findMember, findMemberIfAny } from './find-member.js';
import { gateFlags, planAndRun } from './run-maintenance.js';

interface Action {
  /** The numbers of operands that it takes. */
  readonly operands: readonly number[];
  readonly plan: (facts: MembershipFacts, operands: readonly string[], waits: boolean) => PlanResult;
}

const actions: Readonly<Record<string, Action>> = {
  replace: {
    operands: [1, 3],
    plan: (facts, [member = '', name, url]) =>
      planReplace(facts, member, name === undefined ? undefined : parseNewMember(name, url)),
  },
  add: {
    operands: [2],
    plan: (facts, [name = '', url], waits) => planAddition(facts, parseNewMember(name, url), waits),
  },
  promote: {
    operands: [1],
    plan: (facts, [member = ''], waits) => planPromotion(facts, findMember(facts.evidence, member), waits),
  },
  remove: {
    operands: [1],
    plan: (facts, [member = '']) => planRemoval(facts, findMember(facts.evidence, member)),
  },
  update: {
    operands: [2],
    plan: (facts, [member = '', url]) =>
      planUpdate(facts, findMember(facts.evidence, member), readPeerUrls(url)),
  },
};

export const memberCommand: Command = {
  name: 'member',
  summary: 'replace, add, promote, remove or update a member',
  description: 'Every change shows a plan and asks for confirmation. Use replace for a lost member.',
  operands:
    'list | replace MEMBER [NAME PEER_URL] | add NAME PEER_URL | promote MEMBER | remove MEMBER | update MEMBER PEER_URL',
  flags: [
    {
      name: 'wait',
      type: 'boolean',
      actions: ['add', 'promote'],
      description: 'wait until the new member runs and has caught up, then promote it',
    },
    {
      name: 'peer-urls',
      type: 'string',
      placeholder: 'URL,…',
      actions: ['add', 'update'],
      description: "etcdctl's way to give PEER_URL; both accept several URLs, separated by commas",
    },
    {
      name: 'learner',
      type: 'boolean',
      actions: ['add'],
      description: 'add the member as a learner; accepted for compatibility with etcdctl, and always on',
    },
    {
      name: 'consistency',
      type: 'string',
      choices: ['l', 's'],
      actions: ['list'],
      description: 'l: linearizable (default); s: serializable, works without quorum',
    },
    ...gateFlags,
  ],
  examples: {
    'etcdscope member list -w table': 'list the members as etcdctl does; all its output formats work',
    'etcdscope member replace m3':
      'remove the lost m3, add it again, show how to start it, and promote it once it has caught up; if interrupted, run the command again',
    'etcdscope member remove m3 --dry-run': 'show whether the cluster keeps its quorum without m3',
    'etcdscope member add m4 https://10.0.0.4:2380': 'add m4 as a learner, and show how to start it',
    'etcdscope member promote m4': 'make the learner m4 a voting member, once it has caught up',
    'etcdscope member update m2 https://10.0.0.12:2380': 'change the URL at which the other members reach m2',
  },
  run: (invocation) => {
    const { flags } = invocation;
    const [name = '', ...operands] = invocation.operands;
    const wrong = memberCommand.flags.find(
      (flag) => flags.has(flag.name) && flag.actions?.includes(name) === false,
    );
    if (wrong !== undefined && (name === 'list' || Object.hasOwn(actions, name))) {
      throw new UsageError(`member ${name} does not take --${wrong.name}; leave it out`);
    }
    if (name === 'list' && operands.length === 0) {
      return import('../aliases/run-as-etcdctl.js').then(({ runAsEtcdctl }) =>
        runAsEtcdctl('member', invocation),
      );
    }
    const peerUrls = parseTextFlag(flags, 'peer-urls');
    operands.push(...(peerUrls === undefined ? [] : [peerUrls]));
    const action = actions[name];
    if (action === undefined || !action.operands.includes(operands.length)) {
      throw new UsageError(`usage: etcdscope member ${memberCommand.operands}`);
    }
    const waits = flags.has('wait');
    return changeMembers((facts) => action.plan(facts, operands, waits), invocation);
  },
};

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

function changeMembers(
  plan: (facts: MembershipFacts) => PlanResult,
  invocation: Invocation,
): Promise<number> {
  return planAndRun(invocation, async (client, target) =>
    plan(await collectFacts(client, target, invocation)),
  );
}

async function collectFacts(
  client: EtcdClient,
  { contextName, readHost, commandFlags }: ConnectionTarget,
  { io }: Invocation,
): Promise<MembershipFacts> {
  const ports = {
    client,
    signal: io.signal,
    nowMs: io.now,
    readHost,
    commandFlags,
    pause: (ms: number) => pause(ms),
    readAuditLog: () => readAuditLog(auditPath(io.env, userHome())),
  };
  const facts = await collectMembershipFacts(ports, contextName);
  const { membership } = facts.evidence;
  if (!membership.known) {
    throw new ExpectedError(`could not read the member list: ${membership.why.message}`);
  }
  return facts;
}

/** The member may be gone from the list already, because an earlier run was interrupted. */
function planReplace(facts: MembershipFacts, argument: string, by: NewMember | undefined): PlanResult {
  const member = findMemberIfAny(facts.evidence, argument);
  const planned =
    member === undefined ? planInterrupted(facts, argument, by) : planReplacement(facts, member, by);
  return planned ?? planReplacement(facts, findMember(facts.evidence, argument), by);
}

function parseNewMember(name: string, url: string | undefined): NewMember {
  if (!isMemberName(name)) {
    throw new UsageError(`${JSON.stringify(name)} cannot be the name of a member; write one such as m4`);
  }
  return { name, peerUrls: readPeerUrls(url) };
}

const readPeerUrls = (text = ''): readonly string[] => [...new Set(text.split(',').map(readPeerUrl))];

export function readPeerUrl(text = ''): string {
  const url = parsePeerUrl(text);
  if (url === undefined) {
    throw new UsageError(
      `${JSON.stringify(text)} is not a peer URL; write one such as https://10.0.0.4:2380`,
    );
  }
  return url;
}
