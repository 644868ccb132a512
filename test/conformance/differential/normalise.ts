import type { Fields } from '../../support/wire/random-program.js';
import type { Answer } from '../../support/wire/wire-client.js';

/**
 * Returns the parts of a response that must be equal. It leaves out times, sizes and random ids, and sorts
 * lists that have no order.
 */
export function normalise(method: string, request: Fields, answer: Answer<unknown>): unknown {
  if (!('response' in answer)) {
    return { ...answer, message: answer.message.replace(sizeBeyondClient, '') };
  }
  const response = answer.response as Record<string, unknown>;
  const rule = rules[method];
  return rule === undefined ? response : { ...response, ...rule(response, request) };
}

/** The size of a response that is too large for the client depends on the ids in its headers. */
const sizeBeyondClient = /(?<=^Received message larger than max) \(\d+ vs \d+\)$/;

/** Random ids of servers are far above the ids in programs. */
const drawnIdMin = 1_000_000n;

type Rule = (response: Record<string, unknown>, request: Fields) => Record<string, unknown>;

const rules: Readonly<Record<string, Rule>> = {
  leaseTimeToLive: ({ ttl, keys }) => ({
    ttl: Number(ttl) > 0 ? 'left' : ttl,
    keys: (keys as Uint8Array[]).map((key) => Buffer.from(key).toString('latin1')).sort(),
  }),
  leaseLeases: ({ leases }) => ({
    leases: (leases as { id: bigint }[]).map(({ id }) => (id > drawnIdMin ? 'drawn' : id)).sort(),
  }),
  leaseGrant: ({ id }, request) => ({ id: (request['id'] ?? 0) === 0 ? 'drawn' : id }),
  /** This revision counts every change of users and roles since the server was created. */
  authStatus: () => ({ authRevision: 'some' }),
  /** Members and addresses differ between servers. */
  memberList: ({ members }) => ({ members: (members as unknown[]).length }),
  status: (response) => ({
    ...Object.fromEntries(sizes.map((name) => [name, 'some'])),
    errors: response['errors'],
  }),
};

const sizes: readonly string[] = [
  'version',
  'dbSize',
  'dbSizeInUse',
  'dbSizeQuota',
  'leader',
  'raftIndex',
  'raftTerm',
  'raftAppliedIndex',
];
