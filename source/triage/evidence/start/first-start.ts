import type { DownMember } from '../host/down-member.js';
import { mayAdviseMove } from './manifest-doubt.js';
import { isSetToJoin } from './member-list.js';

/** True if the finding about this host's member has all the advice, so that no recovery is offered. */
export const awaitsFirstStart = (down: DownMember | undefined): boolean =>
  (down?.past === 'never-started' || down?.past === 'added') && down.causes.length > 0;

/** With other settings, a start could bootstrap a second cluster. */
export const canJoinByStart = ({ past, etcd, isRunning, manifestProof }: DownMember): boolean =>
  past === 'added' &&
  !isRunning &&
  isSetToJoin(etcd) &&
  etcd.forceNewClusterIn === undefined &&
  mayAdviseMove(manifestProof);
