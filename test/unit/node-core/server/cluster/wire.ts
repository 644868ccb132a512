import type { TestContext } from 'node:test';
import type { PeerTransport, PeerTransportOptions } from '../../../../../node-core/peers/types.js';
import type { Message } from '../../../../../proto/generated/raftpb.js';
import {
  startTestMember,
  type TestMember,
  type TestMemberOptions,
} from '../../../../support/node-core/test-member.js';

export const clusterToken = 'etcd-cluster';
export const cluster = new Map([
  ['m1', ['http://m1:2380']],
  ['m2', ['http://m2:2380']],
]);

/** Carries messages between members of this process. */
export class Wire {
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

/** Starts one of the two members of `cluster`. */
export function startOn(
  t: TestContext,
  wire: Wire,
  name: string,
  options: TestMemberOptions = {},
): Promise<TestMember> {
  return startTestMember(t, {
    founder: { name, peerUrls: cluster.get(name) ?? [], clusterToken, cluster },
    peers: {
      createTransport: (options) => wire.createTransport(options),
      contacts: [],
      isStrict: false,
      maxLearners: 1,
    },
    ...options,
  });
}
