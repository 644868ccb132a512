import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Metadata, status } from '@grpc/grpc-js';
import {
  DeleteRangeRequest,
  PutRequest,
  RequestOp,
  TxnRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import { classifyCallFailure } from '../../../../source/etcd/client/call-failure.js';
import { txnPolicy } from '../../../../source/etcd/client/kv.js';

test('a full database advises etcdctl del only for a transaction that deletes and puts nothing', () => {
  const full = {
    code: status.RESOURCE_EXHAUSTED,
    details: 'etcdserver: mvcc: database space exceeded',
    metadata: new Metadata(),
  };
  const deletion = RequestOp.create({ requestDeleteRange: DeleteRangeRequest.create({}) });
  const put = RequestOp.create({ requestPut: PutRequest.create({}) });
  const nest = (operation: RequestOp) =>
    RequestOp.create({ requestTxn: TxnRequest.create({ failure: [operation] }) });
  const advise = (success: RequestOp[]) =>
    classifyCallFailure(full, txnPolicy({ success }), 'm1').error.message;
  for (const operations of [[deletion], [nest(deletion)]]) {
    assert.match(advise(operations), /use etcdctl del/u);
  }
  for (const operations of [[], [put], [deletion, nest(put)]]) {
    assert.match(advise(operations), /compact, defragment/u);
  }
});
