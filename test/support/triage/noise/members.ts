/** The past of a healthy member and its host, and the errors that normal clients cause. */

import { day, hour, minute, type Noise, type Scene } from './scene.js';

const expired = (s: Scene) => ({ age: 900 * day, left: -s.between(hour, 500 * day) });
const slowShare = (s: Scene) => [[s.between(200, 3_000) / 1_000, s.between(11, 50) / 1_000]] as const;

export const memberNoise: Readonly<Record<string, Noise>> = {
  'short-lived certificates'(s) {
    const lifetime = s.between(day, 60 * day);
    // cert-manager renews a certificate after two thirds of its lifetime.
    const age = s.between(hour, (lifetime * 2) / 3);
    for (const name of ['etcd/server', 'etcd/peer', 'apiserver']) {
      s.certificates.set(name, { age, left: lifetime - age });
    }
  },
  'an expired certificate that nothing uses'(s) {
    s.certificates.set(
      s.random.pick(['developer', 'apiserver-old', 'admin', 'etcd/server-2025']),
      expired(s),
    );
  },
  'a retired CA in a bundle'(s) {
    s.retiredAuthorities.set(s.random.pick(['ca', 'etcd/ca']), {
      ...expired(s),
      isFirst: s.random.chance(50),
    });
  },
  'a disk that was slow'(s) {
    s.slowShares[s.random.pick(['walFsync', 'backendCommit'] as const)] = slowShare(s);
  },
  'a network that was slow'(s) {
    s.slowShares.roundTrips = slowShare(s);
  },
  'old errors'(s) {
    const end = {
      level: 'fatal',
      msg: 'failed to save Raft hard state and entries',
      error: 'no space left on device',
    };
    s.restarts ??= { count: s.between(1, 200), ranFor: s.between(10, 30 * day), end };
    s.repeat(50, () =>
      s.logLines.push([s.between(day, 9 * day), { level: 'warn', msg: 'slow fdatasync', took: '9s' }]),
    );
  },
  'old counters'(s) {
    s.series.set('etcd_server_leader_changes_seen_total', [s.between(1, 500), 0]);
    for (const name of ['proposals_failed', 'slow_apply', 'slow_read_indexes', 'heartbeat_send_failures']) {
      s.series.set(`etcd_server_${name}_total`, [s.between(1, 100_000), 0]);
    }
  },
  'a few slow requests'(s) {
    const line = {
      level: 'warn',
      msg: 'apply request took too long',
      prefix: 'read-only range ',
      request: 'key:"/registry/health" ',
    };
    s.repeat(6, () =>
      s.logLines.push([s.between(5, 10 * minute), { ...line, took: `${s.between(101, 200)}ms` }]),
    );
  },
  'two deliberate restarts'(s) {
    s.uptime = s.between(2 * minute, 9 * minute);
    const end = { msg: 'received signal; shutting down', signal: 'terminated' };
    s.restarts = { count: s.between(2, 40), ranFor: s.between(minute, 9 * minute), end };
  },
  'a small database that is fragmented'(s) {
    s.sizes = { dbSize: s.between(1e8, 4e8), dbSizeInUse: s.between(4e7, 8e7) };
  },
  'cancelled streams'(s) {
    for (const call of ['Watch/Watch', 'Lease/LeaseKeepAlive']) {
      s.addCalls(call, s.random.pick(['Canceled', 'Unavailable']), s.between(1, 1e6), s.between(1, 50));
    }
  },
  'a few compacted and cancelled reads'(s) {
    const rate = s.between(50, 500);
    s.addCalls('KV/Range', 'OK', 1e7, rate);
    s.addCalls(
      'KV/Range',
      s.random.pick(['OutOfRange', 'Canceled']),
      s.between(1, 1e5),
      rate / s.between(100, 1_000),
    );
  },
  'revocations of leases that have expired'(s) {
    s.addCalls('Lease/LeaseRevoke', 'NotFound', s.between(1, 1e5), s.between(1, 20) / 10);
  },
  'requests that were refused long ago'(s) {
    const codes = [
      'Unauthenticated',
      'PermissionDenied',
      'InvalidArgument',
      'ResourceExhausted',
      'Unavailable',
    ];
    s.addCalls(s.random.pick(['KV/Put', 'KV/Txn']), s.random.pick(codes), s.between(1, 1e7), 0);
  },
  'clients that hold connections, watchers and leases'(s) {
    const [revoked, rate] = [s.between(1, 1e7), s.between(1, 20)];
    s.series.set('process_open_fds', [s.between(100, 10_000), 0]);
    s.series.set('etcd_debugging_mvcc_watcher_total', [s.between(100, 20_000), 0]);
    s.series.set('etcd_debugging_mvcc_watch_stream_total', [s.between(50, 100), 0]);
    s.series.set('etcd_debugging_lease_granted_total', [revoked + s.between(1, 5_000), rate]);
    s.series.set('etcd_debugging_lease_revoked_total', [revoked, rate]);
  },
};
