import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkDiscoveredName } from '../../../../../source/triage/collect/configuration/flags/first-start.js';
import type { Member } from '../../../../../source/triage/collect/configuration/member.js';

const [own, other] = ['http://10.0.0.1:2380', 'http://10.0.0.2:2380'];

async function judge(entry: object, revision = 1, discovery = 'http://10.0.0.9:2379') {
  const member = {
    hasWal: true,
    sources: { paths: [], lines: [] },
    settings: new Map([
      ['initial-advertise-peer-urls', own],
      ['discovery-endpoints', discovery],
    ]),
    readStored: async () => ({
      revision,
      members: [{ name: 'same', peerUrls: [own, other], clientUrls: [], ...entry }],
    }),
  };
  return (await checkDiscoveredName(member as unknown as Member))?.id;
}

test('discovery has merged two hosts only if their common member has never served', async () => {
  assert.equal(await judge({}), 'duplicate-name');
  assert.equal(await judge({ peerUrls: [own] }), undefined);
  assert.equal(await judge({ clientUrls: ['http://10.0.0.1:2379'] }), undefined);
  assert.equal(await judge({}, 2), undefined);
  assert.equal(await judge({}, 1, ''), undefined);
});
