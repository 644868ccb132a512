import { Request } from '../../../proto/generated/etcdserverpb.js';
import {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
} from '../../../proto/generated/membershippb.js';
import { MalformedMessageError } from '../../../proto/wire.js';
import type { ProposalKind } from '../apply/results.js';

/**
 * Members of etcd 3.5 and older publish their name and the cluster's version as requests of the v2 API. A
 * cluster that was upgraded from there still has them in its log. As in etcd 3.6, there are no others.
 */
export interface OldRequest {
  readonly id: bigint;
  readonly kind: ProposalKind;
  /** The same request in its present form. */
  readonly body: Uint8Array;
}

/** The method of these requests. Its field has the same number as a message in the present requests. */
export const oldMethod = Buffer.from('PUT');

/** @throws MalformedMessageError for any other request of the v2 API */
export function convertOldRequest(data: Uint8Array): OldRequest {
  const { id, path, val } = Request.decode(data);
  if (path === '/0/version') {
    return { id, kind: 'clusterVersionSet', body: ClusterVersionSetRequest.encode({ ver: val }) };
  }
  const [, member] = /^\/0\/members\/([0-9a-f]+)\/attributes$/.exec(path) ?? [];
  if (member === undefined) {
    throw new MalformedMessageError(`the log holds a request of etcd's v2 API for ${JSON.stringify(path)}`);
  }
  const { name = '', clientURLs: clientUrls = [] } = parseAttributes(val);
  const body = ClusterMemberAttrSetRequest.encode({
    memberID: BigInt(`0x${member}`),
    memberAttributes: { name, clientUrls },
  });
  return { id, kind: 'clusterMemberAttrSet', body };
}

function parseAttributes(text: string): { readonly name?: string; readonly clientURLs?: string[] } {
  try {
    return JSON.parse(text);
  } catch {
    throw new MalformedMessageError("the log holds a member's attributes that are not JSON");
  }
}
