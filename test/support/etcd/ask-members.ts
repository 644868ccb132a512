import { MaintenanceService } from '../../../proto/generated/etcdserverpb.js';
import type { MethodDefinition } from '../../../proto/wire.js';
import { eventually } from '../eventually.js';
import { WireClient } from '../wire/wire-client.js';

/** A member of node-core or of a real etcd, which tests ask about its cluster. */
interface Reachable {
  /** Host and port for clients. */
  readonly address: string;
}

/** Makes one call. @returns undefined if it fails */
export async function askMember<Request, Response>(
  { address }: Reachable,
  method: MethodDefinition<Request, Response>,
  request: Partial<Request>,
): Promise<Response | undefined> {
  const client = new WireClient(address);
  const answer = await client.call(method, request);
  client.close();
  return 'response' in answer ? answer.response : undefined;
}

export const readStatus = (member: Reachable) => askMember(member, MaintenanceService.status, {});

/** Waits until one of the members leads, and returns it. */
export function findLeader<Member extends Reachable>(members: readonly Member[]): Promise<Member> {
  return eventually('a member leads', async () => {
    for (const member of members) {
      const status = await readStatus(member);
      if (status !== undefined && status.leader === status.header?.memberId) {
        return member;
      }
    }
    return undefined;
  });
}

/** Waits until all members have the same revision and the same HashKV. */
export async function waitForSameData(members: readonly Reachable[]): Promise<void> {
  await eventually('all members have the same hash', async () => {
    const answers = await Promise.all(
      members.map((member) => askMember(member, MaintenanceService.hashKV, {})),
    );
    const hashes = new Set(answers.map((answer) => `${answer?.header?.revision}:${answer?.hash}`));
    return hashes.size === 1 && !answers.includes(undefined);
  });
}
