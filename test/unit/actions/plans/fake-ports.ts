import assert from 'node:assert/strict';
import * as etcd from '../../../../proto/generated/etcdserverpb.js';
import type { AuditLog } from '../../../../source/actions/plans/audit.js';
import { checkPlan } from '../../../../source/actions/plans/effects/check-plan.js';
import { failedChecks, type MaintenancePlan } from '../../../../source/actions/plans/plan.js';
import type { MaintenancePorts } from '../../../../source/actions/plans/run.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { renderPlain } from '../../../../source/messages/render.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { refuseStream } from '../../../support/network/refuse-stream.js';
import { clusterId, probedAtMs } from '../../../support/triage/cluster-evidence.js';

/** A scripted cluster for the runner. It records its calls in order. */
export interface FakePorts extends MaintenancePorts {
  /** The calls in their order, such as `defragment https://…`, `audit …` and `pause 1000`. */
  readonly calls: string[];
  readonly auditLines: string[];
  /** The present evidence: that of the last look, until a test changes it. */
  now: ClusterEvidence;
}

interface Script {
  /** The evidence of each look in turn. The last one repeats. */
  readonly probes: readonly [ClusterEvidence, ...ClusterEvidence[]];
  /** A test throws here to make the member refuse. */
  readonly onDefragment?: (endpoint: string) => void;
  readonly auditError?: Error;
}

export function fakePorts(script: Script): FakePorts {
  const calls: string[] = [];
  const auditLines: string[] = [];
  let nowMs = probedAtMs;
  const probes = [...script.probes];
  const audit: AuditLog = {
    path: '/state/etcdscope/audit.log',
    append: async (line) => {
      if (script.auditError !== undefined) {
        throw script.auditError;
      }
      calls.push('audit');
      auditLines.push(line);
    },
  };
  const ports: FakePorts = {
    commandFlags: noCommandFlags,
    calls,
    auditLines,
    now: script.probes[0],
    audit,
    actor: { user: 'root', sudoUser: 'alice', host: 'master-1', processId: 42 },
    rememberSnapshot: async () => undefined,
    client: fakeClient(calls, () => ports.now, script.onDefragment ?? (() => {})),
    collect: async () => {
      ports.now = probes.shift() ?? ports.now;
      return ports.now;
    },
    nowMs: () => nowMs,
    pause: async (ms) => {
      calls.push(`pause ${ms}`);
      nowMs += ms;
    },
  };
  return ports;
}

function fakeClient(
  calls: string[],
  current: () => ClusterEvidence,
  onDefragment: (endpoint: string) => void,
): FakePorts['client'] {
  const refuse = (): Promise<never> =>
    Promise.reject(new EtcdError('unimplemented', 'The script does not answer this.', ''));
  return {
    commandTimeoutMs: 5_000,
    checkHistory: async () => {},
    metricsPage: refuse,
    watch: () => assert.fail('The script has no watch.'),
    openBulkConnection: refuse,
    cluster: {
      memberList: refuse,
      memberAdd: refuse,
      memberRemove: refuse,
      memberUpdate: refuse,
      memberPromote: refuse,
    },
    lease: { grant: refuse, revoke: refuse, keepAliveOnce: refuse, timeToLive: refuse, list: refuse },
    kv: {
      range: async () => etcd.RangeResponse.create(),
      rangeStream: refuseStream,
      put: refuse,
      deleteRange: refuse,
      txn: refuse,
      compact: async ({ revision, physical }) => {
        calls.push(`compact ${revision}${physical === true ? ' physical' : ''}`);
        return etcd.CompactionResponse.create();
      },
    },
    maintenance: {
      alarm: refuse,
      hash: refuse,
      hashKv: refuse,
      downgrade: refuse,
      snapshot: () => {
        throw new Error('no snapshot');
      },
      status: async (options) => statusAt(current(), options?.endpoint ?? ''),
      defragment: async (options) => {
        onDefragment(options?.endpoint ?? '');
        calls.push(`defragment ${options?.endpoint}`);
        return etcd.DefragmentResponse.create();
      },
      moveLeader: async (targetId, options) => {
        calls.push(`move-leader ${options?.endpoint} ${targetId}`);
        return etcd.MoveLeaderResponse.create();
      },
    },
  };
}

function statusAt(evidence: ClusterEvidence, endpoint: string): etcd.StatusResponse {
  const member = evidence.members.find((each) => each.endpoint === endpoint);
  if (member?.status.known !== true) {
    throw new EtcdError('unreachable', `${endpoint} refused`, '', endpoint);
  }
  const { memberId, revision, term, dbSize, dbSizeInUse, leader } = member.status.value;
  return etcd.StatusResponse.create({
    header: etcd.ResponseHeader.create({ clusterId, memberId, revision, raftTerm: term }),
    dbSize,
    dbSizeInUse: dbSizeInUse ?? 0,
    leader: leader ?? 0n,
  });
}

/** Returns the failed checks of a plan as it is shown. */
export async function listRefusals(plan: MaintenancePlan): Promise<readonly string[]> {
  assert.ok(plan.evidence !== undefined);
  const { checks } = await checkPlan(plan, fakePorts({ probes: [plan.evidence] }));
  return failedChecks(checks).map(({ text }) => renderPlain(text));
}
