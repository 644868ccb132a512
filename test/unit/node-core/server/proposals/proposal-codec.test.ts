import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proposalKinds } from '../../../../../node-core/server/apply/results.js';
import { decodeProposal, encodeProposal } from '../../../../../node-core/server/proposals/proposal-codec.js';
import { anonymous } from '../../../../../node-core/storage/auth/types.js';
import {
  CompactionRequest,
  InternalRaftRequest,
  LeaseRevokeRequest,
  PutRequest,
  RangeRequest,
  Request,
} from '../../../../../proto/generated/etcdserverpb.js';
import {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
} from '../../../../../proto/generated/membershippb.js';

const id = 0x8e9e_0123_4567_89abn;

test('an entry is an InternalRaftRequest of etcd', () => {
  const put = PutRequest.create({ key: Buffer.of(1), value: Buffer.alloc(300), lease: -1n });
  const decoded = InternalRaftRequest.decode(
    encodeProposal({ id, caller: anonymous, kind: 'put', body: PutRequest.encode(put) }),
  );
  assert.equal(decoded.header?.id, id);
  assert.deepEqual(decoded.put, put);
  const version = encodeProposal({
    id,
    caller: anonymous,
    kind: 'clusterVersionSet',
    body: ClusterVersionSetRequest.encode({ ver: '3.6.0' }),
  });
  assert.equal(InternalRaftRequest.decode(version).clusterVersionSet?.ver, '3.6.0');
});

test('an entry that etcd wrote is read', () => {
  const header = { id, username: 'root', authRevision: 7 };
  const compaction = CompactionRequest.create({ revision: 5, physical: true });
  const read = decodeProposal(InternalRaftRequest.encode({ header, compaction }));
  assert.equal(read.id, id);
  assert.deepEqual(read.caller, { username: 'root', authRevision: 7 });
  assert.equal(read.kind, 'compaction');
  assert.deepEqual(CompactionRequest.decode(read.body), compaction);
});

test('every kind comes back as it went in', () => {
  for (const kind of proposalKinds) {
    for (const body of [Buffer.alloc(0), Buffer.alloc(200, 7)]) {
      for (const caller of [anonymous, { username: 'alice', authRevision: 300 }]) {
        const read = decodeProposal(encodeProposal({ id, caller, kind, body }));
        assert.deepEqual({ ...read, body: Buffer.from(read.body) }, { id, caller, kind, body });
      }
    }
  }
});

test('a request from before the header has its id in the field of then', () => {
  const leaseRevoke = LeaseRevokeRequest.create({ id: 4n });
  assert.equal(decodeProposal(InternalRaftRequest.encode({ id: 99n, leaseRevoke })).id, 99n);
});

test('what members of etcd 3.5 publish is read as the present requests', () => {
  const put = (path: string, val: string) =>
    decodeProposal(Request.encode({ id: 7n, method: 'PUT', path, val }));
  const version = put('/0/version', '3.5.0');
  assert.deepEqual([version.id, version.kind], [7n, 'clusterVersionSet']);
  assert.equal(ClusterVersionSetRequest.decode(version.body).ver, '3.5.0');
  const attributes = put('/0/members/8e9e/attributes', '{"name":"a","clientURLs":["http://a:1"]}');
  assert.equal(attributes.kind, 'clusterMemberAttrSet');
  assert.deepEqual(ClusterMemberAttrSetRequest.decode(attributes.body), {
    memberID: 0x8e9en,
    memberAttributes: { name: 'a', clientUrls: ['http://a:1'] },
  });
  assert.throws(() => put('/1/key', 'v'), { name: 'MalformedMessageError' });
});

test('a kind that is not known, and bytes that are no request, are refused', () => {
  const range = RangeRequest.create();
  const header = { id, username: '', authRevision: 0 };
  const unknown = InternalRaftRequest.encode({ header, range });
  assert.throws(() => decodeProposal(unknown), /a kind that this version does not know/);
  assert.throws(() => decodeProposal(Buffer.from([0x22, 0xff])), { name: 'MalformedMessageError' });
});
