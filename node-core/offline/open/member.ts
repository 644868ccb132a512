import type { Disk } from '../../ports/disk.js';
import { realClock } from '../../ports/real-clock.js';
import { realEntropy } from '../../ports/real-entropy.js';
import type { Turns } from '../../ports/turns.js';
import { Quota } from '../../server/apply/quota.js';
import type { Member, MemberIdentity } from '../../server/member.js';
import { MemberAuth } from '../../server/member-auth.js';
import { Activity } from '../../server/metrics/activity.js';
import { createDiskDurations } from '../../server/metrics/disk-durations.js';
import { RunningMember } from '../../server/running-member.js';
import type { MemberState } from '../../server/state.js';
import { etcdVersion } from '../../server/version.js';
import { AuthStore } from '../../storage/auth/auth-store.js';
import { noTokens } from '../../storage/auth/no-tokens.js';
import { Passwords } from '../../storage/auth/passwords.js';
import { SnapshotMaker } from '../../storage/snapshot/snapshot-maker.js';
import { OfflineError } from './errors.js';
import { FileBackend } from './file-backend.js';

export interface OfflineMemberOptions {
  readonly identity: MemberIdentity;
  readonly state: MemberState;
  readonly turns: Turns;
  /** A directory for the files of snapshot streams. */
  readonly temporaryDirectory: string;
  readonly disk: Disk;
}

const noLimitBytes = -1;

/**
 * Creates a member that responds from files. It is always the leader, nothing expires, and every change is
 * refused. Reads need no login, because the user can read the files anyway.
 */
export function createOfflineMember(options: OfflineMemberOptions): Member {
  const { identity, turns } = options;
  const openToAll = new AuthStore(new FileBackend({ database: undefined }), noTokens);
  const state = { ...options.state, auth: openToAll };
  const { term, index } = state.store.applied;
  const linearizableRead = () => Promise.resolve();
  const refuse = () => Promise.reject(new OfflineError('a file is only read'));
  const proposals = { propose: refuse, proposeChange: refuse, pendingCount: 0, failedCount: 0 };
  return new RunningMember({
    identity,
    version: etcdVersion,
    state,
    auth: new MemberAuth({
      store: openToAll,
      tokens: noTokens,
      passwords: new Passwords(bcryptCost, realEntropy),
      trustCommonName: false,
      proposals,
      linearizableRead,
    }),
    node: {
      status: () => ({
        id: identity.memberId,
        term,
        vote: identity.memberId,
        commit: index,
        applied: index,
        lastIndex: index,
        leader: identity.memberId,
        role: 'leader',
        progress: new Map(),
      }),
    },
    driver: {
      term,
      leader: identity.memberId,
      linearizableRead,
      reads: { timedOutCount: 0, failedCount: 0 },
    },
    proposals,
    own: { setDowngrade: refuse },
    expiry: { revokeExpired: refuse },
    quota: new Quota(noLimitBytes, () => 0),
    space: { requireSpace: () => Promise.resolve() },
    snapshots: new SnapshotMaker(options.disk, options.temporaryDirectory, state.backend),
    ids: { next: () => 0n },
    clock: realClock,
    turns,
    leaderChanges: () => 0,
    diskDurations: createDiskDurations(),
    activity: new Activity(() => realClock.wallMs()),
    logger: () => undefined,
  });
}

/** Nobody logs in, so this cost is never used. */
const bcryptCost = 4;
