import type { Salvage } from '../../../node-core/offline/open/salvage.js';

const none = { proven: 0, unverified: 0, stale: 0, lost: 0, guessed: 0 };
const namespaces = Array.from({ length: 40 }, (_, at) => `team-${at}`);

/** A partial salvage of Kubernetes, with more groups than a screen has rows, and a hostile key. */
export const exampleSalvage: Salvage = {
  damage: ['/var/lib/etcd/member/snap/db is damaged at page 7: it is zeros.'],
  sources: [
    { kind: 'pages', path: '/var/lib/etcd/member/snap/db', detail: 'the reachable pages' },
    { kind: 'log', path: '/var/lib/etcd/member/wal', detail: 'entries 21 to 134' },
  ],
  rejected: [],
  isComplete: false,
  isRenumbered: true,
  lastEntry: 134,
  doubts: ['The lost page may have had keys that nothing names.'],
  counts: { proven: 500, unverified: 0, stale: 40, lost: 2, guessed: 0 },
  directories: [
    { ...none, directory: '/registry/minions/', proven: 100, lost: 1 },
    { ...none, directory: '/app/', lost: 1 },
    ...namespaces.map((name) => ({ ...none, directory: `/registry/pods/${name}/`, proven: 10, stale: 1 })),
  ],
  keys: {
    unverified: [],
    stale: namespaces.map((name) => `/registry/pods/${name}/web`),
    lost: ['/app/\u001b[2J\u00ff', '/registry/minions/node-1'],
    guessed: [],
  },
};
