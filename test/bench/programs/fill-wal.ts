/**
 * Fills five WAL files of a running etcd with a control plane's last hours, and then removes its keys and their history.
 *
 *   fill-wal ENDPOINT PREFIX [CA CERTIFICATE KEY]
 *
 * PREFIX comes before each key. It hides the objects from an API server.
 */
import { readFileSync } from 'node:fs';
import { walSegmentBytes } from '../../../node-core/formats/wal/segment-size.js';
import {
  LeaseGrantRequest,
  LeaseRevokeRequest,
  RequestOp,
  TxnRequest,
} from '../../../proto/generated/etcdserverpb.js';
import { sumOf } from '../../../source/base/collections.js';
import { createEtcdClient } from '../../../source/etcd/client/client.js';
import { systemEnvironment } from '../../../source/etcd/client/environment.js';
import { localConnection } from '../../../source/etcd/connect/options.js';
import { ControlPlane } from '../support/history/control-plane.js';

/** The fifth file is nearly full, as it is at its worst. */
const walBytes = 4.8 * walSegmentBytes;
const options = { timeoutMs: 120_000 };

const [endpoint = '', prefix = '', ...files] = process.argv.slice(2);
const [ca, certificate, key] = files.map((file) => readFileSync(file));
const tls = ca && { ca, certificate, key, serverName: undefined, skipVerify: false };
const client = createEtcdClient({ ...localConnection(endpoint), ...(tls && { tls }) }, systemEnvironment);

const addPrefix = <Request extends { readonly key: Uint8Array }>(request: Request): Request => ({
  ...request,
  key: Buffer.concat([Buffer.from(prefix), request.key]),
});

interface Minute {
  readonly grants: LeaseGrantRequest[];
  readonly revokes: LeaseRevokeRequest[];
  readonly txns: TxnRequest[];
}

/** The writes of a second are one transaction, without their conditions. A request for each would take many minutes. */
function recordMinute(plane: ControlPlane, minute: number): Minute {
  const recorded: Minute = { grants: [], revokes: [], txns: [] };
  const writes = new Map<string, RequestOp>();
  plane.propose = (kind, body) => {
    if (kind === 'leaseGrant') {
      recorded.grants.push(LeaseGrantRequest.decode(body));
    } else if (kind === 'leaseRevoke') {
      recorded.revokes.push(LeaseRevokeRequest.decode(body));
    } else if (kind === 'txn') {
      const { compare, success } = TxnRequest.decode(body);
      const { requestPut: put, requestDeleteRange: deletion } = success[0] ?? {};
      const write = put
        ? { requestPut: addPrefix(put) }
        : deletion && { requestDeleteRange: addPrefix(deletion) };
      writes.set(Buffer.from(compare[0]?.key ?? []).toString(), RequestOp.create(write));
    }
  };
  for (let second = 0; second < 60; second += 1) {
    plane.run(minute * 60 + second);
    recorded.txns.push(TxnRequest.create({ success: [...writes.values()] }));
    writes.clear();
  }
  return recorded;
}

const lastMinute = Math.floor(Date.now() / 60_000);
const sample = recordMinute(new ControlPlane(), lastMinute);
const minutes = Math.floor(walBytes / sumOf(sample.txns, (txn) => TxnRequest.encode(txn).length));
const plane = new ControlPlane();
for (let minute = lastMinute - minutes; minute < lastMinute; minute += 1) {
  const { grants, revokes, txns } = recordMinute(plane, minute);
  await Promise.all(grants.map((grant) => client.lease.grant(grant, options)));
  await Promise.all(revokes.map(({ id }) => client.lease.revoke(id, options)));
  await Promise.all(txns.map((txn) => client.kv.txn(txn, options)));
}
await Promise.all(Array.from(plane.leases.keys(), (id) => client.lease.revoke(id, options)));
await client.kv.deleteRange(addPrefix({ key: Buffer.from('compact_rev_key') }), options);
const registry = { key: Buffer.from(`${prefix}/registry/`), rangeEnd: Buffer.from(`${prefix}/registry0`) };
const { header } = await client.kv.deleteRange(registry, options);
await client.kv.compact({ revision: header?.revision ?? 0, physical: true }, options);
for (const { clientURLs } of (await client.cluster.memberList()).members) {
  await client.maintenance.defragment({ ...options, endpoint: clientURLs[0] ?? endpoint });
}
client.close();
