import type { ConfState } from '../../proto/generated/raftpb.js';
import { tryCommit } from './commit.js';
import { type AnyConfChange, nextConfiguration, toV2 } from './conf-change.js';
import { type Configuration, isVoter, toConfState } from './configuration.js';
import { type Leadership, trackMembers } from './leadership.js';
import { Progress } from './progress.js';
import type { Raft } from './raft.js';
import { sendDueAppends } from './replication.js';
import { noNode } from './types.js';

/**
 * Applies a committed change.
 * @param change undefined when the state machine has refused it; the configuration stays the same then
 * @throws ConfChangeError
 */
export function applyConfChange(raft: Raft, change: AnyConfChange | undefined): ConfState {
  const current = raft.replacedConfiguration ?? raft.configuration;
  const next = change === undefined ? current : nextConfiguration(current, toV2(change));
  if (raft.replacedConfiguration !== undefined) {
    raft.replacedConfiguration = next;
  } else if (change !== undefined) {
    switchConfiguration(raft, next);
  }
  return toConfState(next);
}

/**
 * Switches to the configuration of a snapshot at once, because the protocol no longer needs the older
 * configuration.
 */
export function restoreConfiguration(raft: Raft, configuration: Configuration): void {
  raft.replacedConfiguration ??= raft.configuration;
  switchConfiguration(raft, configuration);
}

/**
 * Makes `configuration` the current configuration. As in etcd, a leader that was removed continues leading,
 * but accepts no proposals: the others must learn from it that its removal is committed. Its driver stops it
 * after a while.
 */
function switchConfiguration(raft: Raft, configuration: Configuration): void {
  raft.configuration = configuration;
  const { leadership } = raft;
  if (leadership === undefined) {
    return;
  }
  // The change may be applied before the next Ready. This is a removed member's last chance to hear of the commit.
  sendDueAppends(raft, leadership);
  trackNewMembers(raft, leadership);
  if (!isVoter(configuration, leadership.transferee)) {
    leadership.transferee = noNode;
  }
  // A smaller quorum may commit more entries, and new members need their first message soon.
  tryCommit(raft, leadership);
  leadership.appendsDue = true;
}

/**
 * Adds progress for new members. They count as active, so that the next quorum check does not end the
 * leader's term.
 */
function trackNewMembers(raft: Raft, leadership: Leadership): void {
  leadership.progress = trackMembers(raft.configuration, leadership.progress, () => {
    const member = new Progress(Math.max(raft.log.lastIndex(), 1), raft.config);
    member.recentlyActive = true;
    return member;
  });
}
