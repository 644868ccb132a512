import type { ConfChange, ConfState } from '../../../proto/generated/raftpb.js';
import { decodeDowngradeTarget, encodeDowngradeJson } from '../../formats/membership/downgrade-json.js';
import {
  applyMemberChange,
  decodeMemberChange,
  type MembershipFailure,
  validateMemberChange,
} from '../../formats/membership/member-change.js';
import {
  type ClusterMember,
  decodeMemberJson,
  encodeMemberJson,
} from '../../formats/membership/member-json.js';
import { ExpectedError } from '../../shared/expected-error.js';
import type { Backend, BackendReader } from '../backend/types.js';
import { decodeConfStateJson, encodeConfStateJson } from './conf-state-json.js';
import { formatId } from './member-id.js';

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const clusterVersionKey = encoder.encode('clusterVersion');
const downgradeKey = encoder.encode('downgrade');
const storageVersionKey = encoder.encode('storageVersion');
const confStateKey = encoder.encode('confState');
const removed = encoder.encode('removed');

/** A member with the same id or the same peer URL exists. The configuration entry changes nothing. */
export class MemberExistsError extends ExpectedError {
  override readonly name = 'MemberExistsError';
}

export function readMembers(backend: BackendReader): ClusterMember[] {
  return [...backend.range('members', {})].map(({ value }) => decodeMemberJson(decoder.decode(value)));
}

/** Reads Raft's configuration after the last applied entry. */
export function readConfState(backend: BackendReader): ConfState | undefined {
  const value = backend.get('meta', confStateKey);
  return value === undefined ? undefined : decodeConfStateJson(decoder.decode(value));
}

/**
 * The members of the cluster, and its version. The buckets `members`, `members_removed`, `cluster` and `meta`
 * store them. Changes only come from Raft entries. The caller marks each entry as applied.
 */
export class Cluster {
  readonly #backend: Backend;
  readonly #members = new Map<bigint, ClusterMember>();

  constructor(backend: Backend) {
    this.#backend = backend;
    for (const member of readMembers(backend)) {
      this.#members.set(member.id, member);
    }
  }

  /** Sorted by id, as in etcd. */
  members(): readonly ClusterMember[] {
    return [...this.#members.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  member(id: bigint): ClusterMember | undefined {
    return this.#members.get(id);
  }

  /** Returns whether a member with this id was removed. Its id is never used again. */
  isRemoved(id: bigint): boolean {
    return this.#backend.get('members_removed', encoder.encode(formatId(id))) !== undefined;
  }

  /**
   * Carries out a committed configuration change. All members must decide the same, so the result depends
   * only on the members and `maxLearners`.
   * @returns the reason why the change does not fit; nothing is changed then
   */
  change(change: ConfChange, maxLearners: number): MembershipFailure | undefined {
    const failure = this.findObjection(change, maxLearners);
    if (failure !== undefined) {
      return failure;
    }
    const member = applyMemberChange(decodeMemberChange(change), this.#members.get(change.nodeId));
    if (member === undefined) {
      this.remove(change.nodeId);
    } else {
      this.#save(member);
    }
    return undefined;
  }

  /** Returns etcd's reason to refuse a configuration change, or undefined if it fits. */
  findObjection(change: ConfChange, maxLearners: number): MembershipFailure | undefined {
    const wasRemoved = this.isRemoved(change.nodeId);
    return validateMemberChange(decodeMemberChange(change), this.members(), { wasRemoved, maxLearners });
  }

  /** @throws MemberExistsError */
  add(member: ClusterMember): void {
    if (this.#members.has(member.id)) {
      throw new MemberExistsError(`member ${formatId(member.id)} is already in the cluster`);
    }
    const taken = new Set(this.members().flatMap((other) => other.peerUrls));
    const url = member.peerUrls.find((candidate) => taken.has(candidate));
    if (url !== undefined) {
      throw new MemberExistsError(`peer URL ${url} belongs to another member`);
    }
    this.#save(member);
  }

  remove(id: bigint): void {
    this.#members.delete(id);
    this.#backend.delete('members', encoder.encode(formatId(id)));
    this.#backend.put('members_removed', encoder.encode(formatId(id)), removed);
  }

  /**
   * Stores the name and client URLs that a member reports when it starts. As in etcd, unknown members are
   * ignored.
   */
  setAttributes(id: bigint, name: string, clientUrls: readonly string[]): void {
    const member = this.#members.get(id);
    if (member !== undefined) {
      this.#save({ ...member, name, clientUrls: [...clientUrls] });
    }
  }

  /** The version that all members have agreed on, such as `3.6.0`. Undefined until then. */
  get version(): string | undefined {
    return this.#text('cluster', clusterVersionKey);
  }

  setVersion(version: string): void {
    this.#backend.put('cluster', clusterVersionKey, encoder.encode(version));
  }

  /** The version to which the cluster is being downgraded, such as `3.5.0`. Undefined when it is not. */
  get downgradeTarget(): string | undefined {
    const text = this.#text('cluster', downgradeKey);
    return text === undefined ? undefined : decodeDowngradeTarget(text);
  }

  /** Stores a downgrade as etcd does. The leader carries it out. */
  setDowngrade({ enabled, ver }: { readonly enabled: boolean; readonly ver: string }): void {
    this.#backend.put('cluster', downgradeKey, encoder.encode(encodeDowngradeJson(enabled, ver)));
  }

  /** The version of the storage format. */
  get storageVersion(): string | undefined {
    return this.#text('meta', storageVersionKey);
  }

  /** @param version undefined for a format before 3.6, which does not state its version */
  setStorageVersion(version: string | undefined): void {
    if (version === undefined) {
      this.#backend.delete('meta', storageVersionKey);
    } else {
      this.#backend.put('meta', storageVersionKey, encoder.encode(version));
    }
  }

  get confState(): ConfState | undefined {
    return readConfState(this.#backend);
  }

  setConfState(state: ConfState): void {
    this.#backend.put('meta', confStateKey, encoder.encode(encodeConfStateJson(state)));
  }

  #save(member: ClusterMember): void {
    this.#members.set(member.id, member);
    this.#backend.put(
      'members',
      encoder.encode(formatId(member.id)),
      encoder.encode(encodeMemberJson(member)),
    );
  }

  #text(bucket: 'cluster' | 'meta', key: Uint8Array): string | undefined {
    const value = this.#backend.get(bucket, key);
    return value === undefined ? undefined : decoder.decode(value);
  }
}
