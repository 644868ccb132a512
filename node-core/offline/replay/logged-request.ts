import { InternalRaftRequest, Request } from '../../../proto/generated/etcdserverpb.js';
import { type Entry, EntryType } from '../../../proto/generated/raftpb.js';
import { unlessMalformed } from '../../formats/unless-malformed.js';
import { decodeProposal, type LoggedRequest } from '../../server/proposals/proposal-codec.js';

/** Requests of the v2 API begin with their id. Requests of the v3 API have it in their header. */
const idTag = 0x08;

/**
 * Returns the request of an entry, or undefined if it has none that changes the database.
 * @throws as `decodeProposal`
 */
export function decodeLoggedRequest({ type, data }: Entry): LoggedRequest | undefined {
  if (type === EntryType.EntryConfChange || data.length === 0) {
    return undefined;
  }
  if (isV2Request(data)) {
    // Up to etcd 3.5, members publish their names and the version this way. The keys of v2 are not in the database.
    return unlessMalformed(() => decodeProposal(data));
  }
  try {
    return decodeProposal(data);
  } catch (error) {
    if (InternalRaftRequest.decode(data).downgradeVersionTest === undefined) {
      throw error;
    }
    return undefined;
  }
}

/** An entry does not say which API it belongs to, but only v2 requests have a method. */
function isV2Request(data: Uint8Array): boolean {
  return data[0] === idTag && (unlessMalformed(() => Request.decode(data).method) ?? '') !== '';
}
