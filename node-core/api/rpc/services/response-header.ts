import { ResponseHeader } from '../../../../proto/generated/etcdserverpb.js';
import type { Member } from '../../../server/member.js';
import type { HeaderEncoder } from './encode-response.js';

/** The header of a response. @param revision 0 for the store's current revision */
export function responseHeader(member: Member, revision = 0): ResponseHeader {
  return {
    ...member.identity,
    revision: revision === 0 ? member.store.revision : revision,
    raftTerm: member.term,
  };
}

export function headerEncoder(member: Member): HeaderEncoder {
  return (revision) => ResponseHeader.encode({ ...member.identity, revision, raftTerm: member.term });
}
