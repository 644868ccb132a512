import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { type OwnCalls, ownCalls } from '../../../../../node-core/api/rpc/services/own-calls.js';
import { clientServices } from '../../../../../node-core/api/rpc/services.js';
import type { CallContext } from '../../../../../node-core/api/rpc/transport/call.js';
import { readWal } from '../../../../../node-core/formats/wal/read.js';
import { realDisk } from '../../../../../node-core/ports/real-disk.js';
import { decodeProposal } from '../../../../../node-core/server/proposals/proposal-codec.js';
import {
  AuthService as Auth,
  KVService,
  LeaseService,
  MaintenanceService,
  type ResponseHeader,
} from '../../../../../proto/generated/etcdserverpb.js';
import { EntryType } from '../../../../../proto/generated/raftpb.js';
import type { MethodDefinition } from '../../../../../proto/wire.js';
import { startTestMember } from '../../../../support/node-core/test-member.js';

const lease = 7n;
const rootUser = { name: 'root', password: 'root' };

/** Makes calls as one user, and records the revisions in the headers by kind of request. */
class Caller {
  readonly revisions = new Map<string, number[]>();
  token: string | undefined;
  readonly #calls: OwnCalls;

  constructor(calls: OwnCalls) {
    this.#calls = calls;
  }

  async call<Request, Response extends { readonly header: ResponseHeader | undefined }>(
    kind: string,
    method: MethodDefinition<Request, Response>,
    request: Partial<Request>,
  ): Promise<Response> {
    const { token } = this;
    const context: CallContext = {
      metadata: (name) => (name === 'token' ? token : undefined),
      commonName: () => undefined,
      onClose: () => undefined,
    };
    const answer = await this.#calls(method, request, context);
    this.revisions.set(kind, [...(this.revisions.get(kind) ?? []), answer.header?.revision ?? 0]);
    return answer;
  }

  /** Makes a call between writes, so that their log entries are applied in the same turn. */
  async among<Response>(call: () => Promise<Response>): Promise<Response> {
    const write = () =>
      Promise.all(['a', 'b', 'c'].map((key) => this.call('put', KVService.put, { key: Buffer.from(key) })));
    const [, answer] = await Promise.all([write(), call(), write()]);
    return answer;
  }
}

/** Returns the expected revisions: the store's revision after each log entry. */
async function revisionsByLog(directory: string): Promise<Map<string, number[]>> {
  const { entries } = await readWal(realDisk, join(directory, 'member', 'wal'));
  const revisions = new Map<string, number[]>();
  let revision = 1;
  for (const { type, data } of entries) {
    if (type === EntryType.EntryNormal && data.length > 0) {
      const { kind } = decodeProposal(data);
      // The lease has a key, which is deleted when the lease is revoked.
      revision += kind === 'put' || kind === 'leaseRevoke' ? 1 : 0;
      revisions.set(kind, [...(revisions.get(kind) ?? []), revision]);
    }
  }
  return revisions;
}

test('every answer has the revision at which its own entry was applied, with writers next to it', async (t) => {
  const { member, directory, stop } = await startTestMember(t);
  const services = clientServices(member, { maxTxnOperations: 128, maxRequestBytes: 1_572_864 });
  const caller = new Caller(ownCalls([...services]));
  const perm = { permType: 0, key: Buffer.from('a'), rangeEnd: Buffer.alloc(0) } as const;
  const requests = [
    () => caller.call('leaseGrant', LeaseService.leaseGrant, { id: lease, ttl: 600 }),
    () => caller.call('put', KVService.put, { key: Buffer.from('leased'), lease }),
    () => caller.call('leaseRevoke', LeaseService.leaseRevoke, { id: lease }),
    () => caller.call('compaction', KVService.compact, { revision: 3 }),
    () => caller.call('alarm', MaintenanceService.alarm, {}),
    () => caller.call('authRoleAdd', Auth.roleAdd, { name: 'root' }),
    () => caller.call('authRoleAdd', Auth.roleAdd, { name: 'r' }),
    () => caller.call('authRoleGrantPermission', Auth.roleGrantPermission, { name: 'r', perm }),
    () => caller.call('authUserAdd', Auth.userAdd, rootUser),
    () => caller.call('authUserAdd', Auth.userAdd, { name: 'ann', password: 'a' }),
    () => caller.call('authUserChangePassword', Auth.userChangePassword, { name: 'ann', password: 'b' }),
    () => caller.call('authUserGrantRole', Auth.userGrantRole, { user: 'root', role: 'root' }),
    () => caller.call('authUserGrantRole', Auth.userGrantRole, { user: 'ann', role: 'r' }),
    () => caller.call('authUserGet', Auth.userGet, { name: 'ann' }),
    () => caller.call('authUserList', Auth.userList, {}),
    () => caller.call('authRoleGet', Auth.roleGet, { role: 'r' }),
    () => caller.call('authRoleList', Auth.roleList, {}),
    () => caller.call('authUserRevokeRole', Auth.userRevokeRole, { name: 'ann', role: 'r' }),
    () => caller.call('authRoleRevokePermission', Auth.roleRevokePermission, { role: 'r', key: perm.key }),
    () => caller.call('authRoleDelete', Auth.roleDelete, { role: 'r' }),
    () => caller.call('authUserDelete', Auth.userDelete, { name: 'ann' }),
    () => caller.call('authStatus', Auth.authStatus, {}),
  ];
  for (const request of requests) {
    await caller.among<unknown>(request);
  }
  // From here on, writers without a login would be refused.
  await caller.call('authEnable', Auth.authEnable, {});
  caller.token = (await caller.call('authenticate', Auth.authenticate, rootUser)).token;
  await caller.among(() => caller.call('authenticate', Auth.authenticate, rootUser));
  await caller.among(() => caller.call('authDisable', Auth.authDisable, {}));
  await stop();
  const expected = await revisionsByLog(directory);
  expected.delete('clusterMemberAttrSet');
  expected.delete('clusterVersionSet');
  const sorted = new Map([...caller.revisions].map(([kind, all]) => [kind, all.toSorted((a, b) => a - b)]));
  assert.deepEqual(sorted, expected);
});
