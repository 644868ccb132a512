import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newDecoder, newEncoder } from '../../../../node-core/peers/frames.js';
import { Entry, Message, MessageType } from '../../../../proto/generated/raftpb.js';

const link = { from: 0xac4963c5f25feb56n, to: 0xc98ef39e75de0406n };

const fromHex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');

/** Frames that a leader of etcd 3.6 sent, recorded by a proxy. */
const firstAppend = fromHex(
  '02 000000000000002e 0803 108688f8aea7e7bbc7c901 18d6d6ff92f5e3d8a4ac01 2002 2801 3002 3a06080010021803 4002 5000 5800 6800',
);
const laterAppend = fromHex(
  '01 0000000000000001 0000000000000020 0800 1002 1806 2218a2060b0882c8ee87edd0a8abeb01a251070a05332e362e30 0000000000000003',
);

const linkHeartbeats = {
  '3.4': '000000000000001e 0808 1000 1800 2000 2800 3000 4000 4a0a12080a02280010001800 5000 5800',
  '3.6': '0000000000000014 0808 1000 1800 2000 2800 3000 4000 5000 5800 6800',
  '3.7': '0000000000000002 0808',
};

test('the appends of a real leader are read, wherever the network cuts them', () => {
  const bytes = Buffer.concat([firstAppend, Buffer.from([0]), laterAppend]);
  for (let cut = 0; cut <= bytes.length; cut += 1) {
    const decoder = newDecoder('msgapp', link);
    const messages = [...decoder.push(bytes.subarray(0, cut)), ...decoder.push(bytes.subarray(cut))];
    assert.equal(messages.length, 2);
    const [first, second] = messages;
    assert.deepEqual(
      [first?.type, first?.term, first?.logTerm, first?.index, first?.commit],
      [MessageType.MsgApp, 2, 1, 2, 2],
    );
    assert.deepEqual(
      first?.entries.map(({ term, index }) => [term, index]),
      [[2, 3]],
    );
    assert.equal(second?.from, link.from);
    assert.equal(second?.to, link.to);
    assert.deepEqual([second?.term, second?.logTerm, second?.index, second?.commit], [2, 2, 3, 3]);
    assert.match(String(second?.entries[0]?.data), /3\.6\.0$/);
  }
});

test('the heartbeats of a link are no messages', () => {
  for (const [version, hex] of Object.entries(linkHeartbeats)) {
    assert.deepEqual(newDecoder('message', link).push(fromHex(hex)), [], version);
  }
});

test('what one end writes the other reads, with positions left out where both know them', () => {
  const entry = (term: number, index: number) =>
    Entry.create({ term, index, data: Buffer.from(`e${index}`) });
  const append = (term: number, logTerm: number, index: number, entries: Entry[], commit: number) =>
    Message.create({ type: MessageType.MsgApp, ...link, term, logTerm, index, entries, commit });
  const messages = [
    append(3, 2, 7, [entry(3, 8), entry(3, 9)], 7),
    append(3, 3, 9, [entry(3, 10)], 9),
    append(3, 3, 10, [], 10),
    append(4, 3, 10, [entry(4, 11)], 10),
    // The leader begins again further back.
    append(4, 3, 8, [entry(3, 9)], 10),
  ];
  const encoder = newEncoder('msgapp');
  const decoder = newDecoder('msgapp', link);
  const frames = messages.map((message) => encoder.encode(message));
  assert.deepEqual(
    frames.map(([type]) => type),
    [2, 1, 1, 2, 2],
  );
  assert.deepEqual(decoder.push(Buffer.concat([...frames, encoder.heartbeat()])), messages);
});

test('a length beyond all limits ends the connection', () => {
  assert.throws(() => newDecoder('message', link).push(Buffer.alloc(8, 0xff)), { name: 'FrameError' });
  assert.throws(() => newDecoder('msgapp', link).push(Buffer.from([9])), { name: 'FrameError' });
});
