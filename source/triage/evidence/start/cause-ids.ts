/** Lists the causes of a failed start. It is apart from `cause.ts`, so that the first frame needs no catalogue. */

import { fatalMessages, waitingMessages } from './messages/etcd.js';
import { kernelMessages, kubeletMessages, podMessages, systemdMessages } from './messages/host.js';

const logged = {
  ...fatalMessages,
  ...waitingMessages,
  ...kubeletMessages,
  ...podMessages,
  ...systemdMessages,
  ...kernelMessages,
};

/** The causes that no known log message shows. */
const unloggedCauseIds = [
  'certificate-usage',
  'cgroup-frozen',
  'disk-hung',
  'duplicate-manifest',
  'empty-database',
  'ignored-directory',
  'ignored-key',
  'invalid-config-file',
  'kubelet-down',
  'missing-volume',
  'port-blocked',
  'process-frozen',
  'start-pending',
  'torn-wal',
  'unknown-failure',
  'unmounted-directory',
] as const;

export type CauseId = keyof typeof logged | (typeof unloggedCauseIds)[number];

type Logged = typeof logged;

/** The causes in the catalogues that have a correction of their own. */
export type CorrectableMessageId = {
  [Id in keyof Logged]: Logged[Id]['concerns'] extends 'configuration' | 'host' ? Id : never;
}[keyof Logged];

export const causeIds = [...Object.keys(logged), ...unloggedCauseIds] as readonly CauseId[];
