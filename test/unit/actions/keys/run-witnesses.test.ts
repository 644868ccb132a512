import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RangeRequest, RangeResponse } from '../../../../proto/generated/etcdserverpb.js';
import { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { RunWitnesses } from '../../../../source/actions/keys/run-witnesses.js';
import { fromBytes } from '../../../../source/base/bytes/byte-string.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';

const planned = [
  { key: '/a', modRevision: 7 },
  { key: '/b', modRevision: 9 },
];

/** Continues a deletion that was planned at revision 10, on a cluster whose keys have these revisions. */
function continueOn(revisions: Readonly<Record<string, number>>): Promise<void> {
  const range = async ({ key = new Uint8Array() }: { readonly key?: Uint8Array }) =>
    RangeResponse.create({ kvs: [KeyValue.create({ key, modRevision: revisions[fromBytes(key)] ?? 0 })] });
  return new RunWitnesses({ range }, 10, planned).check(
    { kind: 'unknown', reason: 'compacted', seenRevision: 11, revision: 20 },
    [{ remove: '/a' }, { remove: '/b' }],
  );
}

test('after a reconnection, one key at another revision stops a deletion, although another key agrees', async () => {
  await continueOn({ '/a': 7, '/b': 9 });
  await assert.rejects(continueOn({ '/a': 7, '/b': 8 }), { kind: 'other-cluster' });
});

test('witnesses that prove nothing are read once for a reconnection, and each batch is still checked', async () => {
  const read: string[] = [];
  const range = async ({ key = new Uint8Array(), revision = 0 }: Partial<RangeRequest>) => {
    if (revision > 0) {
      throw new EtcdError('compacted', 'the revision is compacted', 'compacted');
    }
    read.push(fromBytes(key));
    const kvs = fromBytes(key) === '/old' ? [KeyValue.create({ key, modRevision: 3 })] : [];
    return RangeResponse.create({ kvs });
  };
  const witnesses = new RunWitnesses({ range }, 10, planned);
  const found = { kind: 'unknown', reason: 'compacted', seenRevision: 11, revision: 20 } as const;
  await witnesses.check(found, [{ remove: '/1' }]);
  await witnesses.check(found, [{ remove: '/2' }]);
  await assert.rejects(witnesses.check(found, [{ remove: '/old' }]), { kind: 'other-cluster' });
  assert.deepEqual(read, ['/a', '/b', '/1', '/2', '/old']);
  await witnesses.check({ ...found }, [{ remove: '/3' }]);
  assert.deepEqual(read.slice(5), ['/a', '/b', '/3']);
});
