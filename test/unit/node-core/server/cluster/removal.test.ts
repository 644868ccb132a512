import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bootstrapMemberId } from '../../../../../node-core/storage/membership/member-id.js';
import { EntryType, type Message, MessageType } from '../../../../../proto/generated/raftpb.js';
import { eventually } from '../../../../support/eventually.js';
import { cluster, clusterToken, startOn, Wire } from './wire.js';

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
