import {
  type Member as ClusterMember,
  ClusterService,
  type ResponseHeader,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Member } from '../../../server/member.js';
import { rpcError, unimplemented } from '../errors.js';
import { type ServiceEntry, unary } from '../transport/service-entry.js';

/**
 * The cluster service. In a member that runs alone, a change that etcd would refuse there gets etcd's error.
 * Adding a member gets an error of our own: the new member could never be reached, and the cluster would lose
 * its quorum at once.
 */
export function clusterService(member: Member): ServiceEntry[] {
  return [
    unary(ClusterService.memberList, async ({ linearizable }, context) => {
      if (linearizable) {
        await member.linearizableRead();
      }
      member.auth.requireLogin(context);
      return { header: header(member), members: listMembers(member) };
    }),
    unary(ClusterService.memberAdd, async ({ peerURLs, isLearner }, context) => {
      requirePeerUrls(peerURLs);
      member.auth.requireRoot(context);
      if (member.changes === undefined) {
        throw unimplemented('adding a member without --experimental-cluster');
      }
      const id = await member.changes.add(peerURLs, isLearner);
      const members = listMembers(member);
      return { header: header(member), member: members.find((added) => added.id === id), members };
    }),
    unary(ClusterService.memberRemove, async ({ id }, context) => {
      member.auth.requireRoot(context);
      requireMember(member, id);
      if (member.changes === undefined) {
        throw rpcError('not-enough-started');
      }
      await member.changes.remove(id);
      return { header: header(member), members: listMembers(member) };
    }),
    unary(ClusterService.memberUpdate, async ({ id, peerURLs }, context) => {
      member.auth.requireRoot(context);
      requireMember(member, id);
      await member.updateMember(id, peerURLs);
      return { header: header(member), members: listMembers(member) };
    }),
    unary(ClusterService.memberPromote, async ({ id }, context) => {
      member.auth.requireRoot(context);
      requireMember(member, id);
      if (member.changes === undefined) {
        throw rpcError('member-not-learner');
      }
      await member.promoteMember(id);
      return { header: header(member), members: listMembers(member) };
    }),
  ];
}

function header(member: Member): ResponseHeader {
  return { ...member.identity, revision: 0, raftTerm: member.term };
}

function listMembers(member: Member): ClusterMember[] {
  return member.members().map(({ id, name, peerUrls, clientUrls, isLearner }) => ({
    id,
    name,
    peerURLs: [...peerUrls],
    clientURLs: [...clientUrls],
    isLearner,
  }));
}

function requireMember(member: Member, id: bigint): void {
  if (!member.members().some((known) => known.id === id)) {
    throw rpcError('member-not-found');
  }
}

/**
 * etcd's rule: at least one URL, each `http` or `https` with an address and a port, and nothing after the
 * port.
 */
function requirePeerUrls(urls: readonly string[]): void {
  const isValidPeerUrl = (url: string) => /^(https?:\/\/[^/?#\s]+:\d+|unixs?:\/\/[^?#\s]+)$/.test(url);
  if (urls.length === 0 || !urls.every(isValidPeerUrl)) {
    throw rpcError('member-urls-invalid');
  }
}
