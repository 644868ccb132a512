import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { PeerTransport, PeerTransportOptions } from '../../../../../node-core/peers/types.js';
import { bootstrapMemberId } from '../../../../../node-core/storage/membership/member-id.js';
import { EntryType, type Message, MessageType } from '../../../../../proto/generated/raftpb.js';
import { eventually } from '../../../../support/eventually.js';
import { startTestMember, type TestMember } from '../../../../support/node-core/test-member.js';

const clusterToken = 'etcd-cluster';
const cluster = new Map([
  ['m1', ['http://m1:2380']],
  ['m2', ['http://m2:2380']],
]);

/** Carries messages between members of this process. */
class Wire {
  readonly ends = new Map<bigint, PeerTransportOptions>();
  /** Returns whether a message is delivered. */
  passes: (message: Message) => boolean = () => true;

  deliver(message: Message): void {
    setImmediate(() => {
      if (this.passes(message)) {
        this.ends.get(message.to)?.service.receive(message);
      }
    });
  }

  createTransport(options: PeerTransportOptions): PeerTransport {
    const { identity } = options;
    return {
      identity,
      open: async () => void this.ends.set(identity.memberId, options),
      close: async () => void this.ends.delete(identity.memberId),
      send: (messages) => {
        for (const message of messages) {
          this.deliver(message);
        }
      },
      setPeer: () => undefined,
      removePeer: () => undefined,
      activeSinceMs: () => 0,
      sendRequest: async () => ({ status: 404, body: Buffer.alloc(0) }),
      sendSnapshot: async () => undefined,
    };
  }
}

function startOn(t: TestContext, wire: Wire, name: string): Promise<TestMember> {
  return startTestMember(t, {
    founder: { name, peerUrls: cluster.get(name) ?? [], clusterToken, cluster },
    peers: {
      createTransport: (options) => wire.createTransport(options),
      contacts: [],
      isStrict: false,
      maxLearners: 1,
    },
  });
}

test('a member that removes itself answers its client, also if another one refuses it before it knows', async (t) => {
  const wire = new Wire();
  const id = bootstrapMemberId(cluster.get('m2') ?? [], clusterToken);
  // The other member leads, because nobody hears that this one wants to.
  const passes = ({ from, type }: Message) =>
    from !== id || (type !== MessageType.MsgPreVote && type !== MessageType.MsgVote);
  wire.passes = passes;
  const [, leaving] = await Promise.all([startOn(t, wire, 'm1'), startOn(t, wire, 'm2')]);
  const late: Message[] = [];
  let removal = Number.POSITIVE_INFINITY;
  wire.passes = (message) => {
    if (message.to !== id) {
      return passes(message);
    }
    const change = message.entries.find(({ type }) => type === EntryType.EntryConfChange);
    removal = change?.index ?? removal;
    const isCommit = message.commit >= removal;
    if (isCommit) {
      late.push(message);
    }
    return !isCommit;
  };
  const answered = leaving.member.changes?.remove(id);
  answered?.catch(() => undefined);
  await eventually('the other member has applied the removal', () => late.length > 0);
  wire.ends.get(id)?.onRemoved();
  wire.passes = () => true;
  for (const message of late) {
    wire.deliver(message);
  }
  await answered;
  assert.deepEqual(
    leaving.member.members().map(({ name }) => name),
    ['m1'],
  );
});
