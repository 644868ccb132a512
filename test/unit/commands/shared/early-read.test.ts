import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type RangeRequest,
  RangeResponse,
  ResponseHeader,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Command, Invocation } from '../../../../source/commands/shared/command.js';
import { withConsistency } from '../../../../source/commands/shared/consistency.js';
import type { Confirmation, EtcdClient } from '../../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const key = Buffer.from('/a');
const confirmedRevision = 10;

/** The response of the member to a request that arrives before the quorum has confirmed the read. */
type Early = number | 'fails' | 'hangs';

/** Makes the first read of a command. @returns the revision of its result, and the requests that were sent */
async function readFirst(request: Partial<RangeRequest>, early: Early, isSameMember: boolean) {
  const sent: ('early' | 'later')[] = [];
  let isConfirmed = false;
  const range = async (): Promise<RangeResponse> => {
    sent.push(isConfirmed ? 'later' : 'early');
    const revision = isConfirmed ? confirmedRevision : early;
    if (typeof revision !== 'number') {
      return revision === 'fails' ? Promise.reject(new Error('refused')) : new Promise(() => undefined);
    }
    return RangeResponse.create({ header: ResponseHeader.create({ revision }) });
  };
  const confirmRead = async (): Promise<Confirmation> => {
    await Promise.resolve();
    isConfirmed = true;
    return { kind: 'confirmed', revision: confirmedRevision, isSameMember };
  };
  const client = { kv: { range }, confirmRead } as unknown as EtcdClient;
  let revision: number | undefined;
  const command: Command = {
    name: 'get',
    summary: '',
    operands: '',
    flags: [],
    examples: {},
    async run({ wrapClient }) {
      revision = (await wrapClient?.(client, noCommandFlags).kv.range(request))?.header?.revision;
      return 0;
    },
  };
  const io = { signal: new AbortController().signal };
  await withConsistency(command).run({ operands: [], flags: new Map(), io } as unknown as Invocation);
  return { revision, sent };
}

test('a read is never older than the confirmed revision, whatever becomes of its early request', async () => {
  const random = seededRandom(testSeed());
  for (let round = 0; round < 200; round += 1) {
    const isSameMember = random.chance(70);
    // A member that has confirmed the read responds to the early request too.
    const early = random.pick<Early>([9, 10, 11, 'fails', ...(isSameMember ? [] : ['hangs' as const])]);
    const request = random.pick([{ key }, { key, rangeEnd: Buffer.from('/b'), limit: random.below(64) }]);
    const { revision = 0 } = await readFirst(request, early, isSameMember);
    assert.ok(revision >= confirmedRevision, JSON.stringify({ early, isSameMember, revision }));
  }
});

test('a single key costs no round trip after the confirmation, and a whole range is never read twice', async () => {
  assert.deepEqual((await readFirst({ key }, confirmedRevision, true)).sent, ['early']);
  assert.deepEqual((await readFirst({ key, rangeEnd: Buffer.from('/b') }, 9, true)).sent, ['later']);
});
