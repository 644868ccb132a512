import type { Member } from '../../server/member.js';
import { rpcError } from './errors.js';
import { authService } from './services/auth-service.js';
import { clusterService } from './services/cluster-service.js';
import { electionService } from './services/concurrency/election-service.js';
import { lockService } from './services/concurrency/lock-service.js';
import { healthService } from './services/health-service.js';
import { holdCalls } from './services/hold-calls.js';
import { type KvOptions, kvService } from './services/kv-service.js';
import { refuseAsLearner } from './services/learner.js';
import { leaseService } from './services/lease-service.js';
import { maintenanceService } from './services/maintenance-service.js';
import { ownCalls } from './services/own-calls.js';
import { watchService } from './services/watch-service.js';
import type { CallContext, MethodHandler, ServiceTable } from './transport/call.js';

/** Every method of etcd's client API. Some of them return Unimplemented. */
export function clientServices(member: Member, options: KvOptions): ServiceTable {
  const keysAndLeases = [...kvService(member, options), ...leaseService(member)];
  const hold = (handler: MethodHandler) => holdCalls(handler, (context) => waitForMember(member, context));
  const calls = ownCalls(keysAndLeases.map(([path, handler]) => [path, hold(handler)]));
  const entries = [
    ...keysAndLeases,
    ...watchService(member),
    ...clusterService(member),
    ...maintenanceService(member),
    ...authService(member),
    ...lockService(member, calls),
    ...electionService(member, calls),
    ...healthService(),
  ];
  return new Map(entries.map(([path, handler]) => [path, hold(refuseWhileBehind(member, path, handler))]));
}

/**
 * Returns a promise while a snapshot replaces the member's data, or while the member has not applied the caller's login.
 * Clients log in at one member and use the token at another right away.
 */
function waitForMember(member: Member, context: CallContext): Promise<void> | undefined {
  if (member.auth.loginIndexOf(context) <= member.appliedIndex()) {
    return member.suspension;
  }
  // Without a quorum the token stays unknown, and the call is refused for that.
  const next = () => member.suspension;
  return member.linearizableRead().then(next, next);
}

/**
 * Refuses calls instead of serving them stale data: calls with the metadata `hasleader` while this member
 * has no leader, and most calls to a learner.
 */
function refuseWhileBehind(member: Member, path: string, handler: MethodHandler): MethodHandler {
  const isAlone = member.changes === undefined;
  const check = (context: CallContext, request?: Uint8Array) => {
    if (context.metadata('hasleader') === 'true' && !member.hasLeader()) {
      throw rpcError('no-leader');
    }
    if (!isAlone) {
      refuseAsLearner(member, path, request);
    }
  };
  switch (handler.kind) {
    case 'unary':
      return {
        kind: 'unary',
        handle: (request, context) => {
          check(context, request);
          return handler.handle(request, context);
        },
      };
    case 'server-stream':
      return {
        kind: 'server-stream',
        handle: (request, context) => {
          check(context, request);
          handler.handle(request, context);
        },
      };
    case 'bidirectional':
      return {
        kind: 'bidirectional',
        handle: (context) => {
          check(context);
          return handler.handle(context);
        },
      };
  }
}
