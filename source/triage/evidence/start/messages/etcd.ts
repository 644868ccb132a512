/** The messages of etcd 3.4 to 3.7, of its bbolt and Raft, and of k3s and RKE2. */

import type { Catalogue } from './message.js';

/**
 * Errors of the operating system are matched first, because "failed to open database: permission denied" is no damage.
 */
const hostMessages = {
  'unit-sandbox': {
    texts: ['Failed at step NAMESPACE', 'Failed to set up mount namespacing', 'status=226/NAMESPACE'],
    requires: ['same-settings'],
    title: 'the sandbox of its unit lacks or denies a path',
    concerns: 'configuration',
  },
  'disk-full': {
    texts: ['no space left on device', 'disk quota exceeded'],
    requires: ['path-is-data'],
    title: 'its disk is full',
    concerns: 'host',
  },
  'read-only-directory': {
    texts: ['read-only file system'],
    requires: ['path-is-data'],
    title: 'its data directory is read-only',
    concerns: 'host',
  },
  'disk-error': {
    texts: ['input/output error', 'structure needs cleaning'],
    requires: [],
    title: 'its disk or file system fails',
    concerns: 'host',
  },
  'out-of-memory': {
    texts: ['cannot allocate memory', 'fatal error: …out of memory'],
    requires: [],
    title: 'it cannot allocate more memory',
    concerns: 'host',
  },
  'open-files': {
    texts: ['too many open files', 'file descriptor limit…of etcd process is too low'],
    requires: ['same-settings'],
    title: 'its limit on open files is too low',
    concerns: 'host',
  },
  'address-missing': {
    texts: ['bind: cannot assign requested address'],
    requires: ['same-settings'],
    title: 'this host does not have the address that it listens on',
    concerns: 'configuration',
  },
  'port-in-use': {
    texts: ['bind: address already in use'],
    requires: ['same-settings'],
    title: 'another process uses its port',
    concerns: 'host',
  },
  'port-forbidden': {
    texts: ['bind: permission denied'],
    requires: ['same-settings'],
    title: 'it is not allowed to listen on its port',
    concerns: 'host',
  },
  'data-locked': {
    texts: ['file already locked'],
    requires: [],
    title: 'another process has locked its data',
    concerns: 'host',
  },
  'key-mismatch': {
    texts: ['private key does not match public key', 'private key type does not match public key type'],
    requires: ['same-settings', 'same-files'],
    title: 'a private key does not belong to its certificate',
    concerns: 'configuration',
  },
  'certificate-file': {
    texts: [
      ...['.crt', '.key', '.pem'].flatMap((suffix) => [
        `open …${suffix}: no such file or directory`,
        `open …${suffix}: permission denied`,
      ]),
      'tls: failed to find…PEM',
      'tls: failed to parse private key',
      'x509: malformed',
      'KeyFile and CertFile must both be present',
      'TLS key/cert (--cert-file, --key-file) must be provided',
      'cannot listen on TLS for',
    ],
    requires: ['same-settings', 'same-files'],
    title: 'a certificate or key file cannot be used',
    concerns: 'configuration',
  },
  'config-file': {
    texts: [
      // `open sink` is about a file of --log-outputs.
      'failed to verify flags: open /',
      'error verifying flags, open /',
      'error converting YAML to JSON',
      'error unmarshaling JSON',
    ],
    requires: ['same-settings', 'same-files'],
    title: 'its configuration file cannot be read',
    concerns: 'configuration',
  },
  'wrong-owner': {
    texts: ['cannot access data directory', 'error listing data dir', 'permission denied'],
    requires: ['path-is-data', 'same-files'],
    title: 'it has no permission to use its data directory',
    concerns: 'host',
  },
} as const satisfies Catalogue;

const versionMessages = {
  'version-mismatch': {
    texts: [
      'invalid downgrade; server version is lower than determined cluster version',
      'cluster cannot be downgraded',
      'version "…" is not supported',
      'unsupported storage version',
      'cannot downgrade storage',
    ],
    requires: ['same-settings'],
    title: 'its data was written by a newer version of etcd',
    concerns: 'configuration',
  },
  'newer-entry': {
    texts: ['panic: not implemented', 'not implemented apply'],
    requires: ['same-settings'],
    title: 'it crashes on a WAL entry of a newer etcd',
    concerns: 'configuration',
  },
  'downgrade-enabled': {
    texts: ['server version is not allowed to join when downgrade is enabled'],
    requires: ['same-data'],
    title: 'its data has a downgrade that etcd 3.5 cannot perform',
    concerns: 'data',
  },
  'cluster-version': {
    texts: ['incompatible with current running cluster'],
    requires: ['same-settings'],
    title: 'its version is not compatible with the cluster',
    concerns: 'configuration',
  },
  'v2-data': {
    texts: [
      'illegal v2store content',
      'detected disallowed v2 WAL',
      'detected disallowed custom content in v2store',
    ],
    requires: ['same-settings'],
    title: 'it has v2 data, which this version refuses',
    concerns: 'configuration',
  },
  'leftover-learners': {
    texts: ['too many learner members in cluster'],
    requires: ['same-settings'],
    title: 'its database lists more learners than are allowed',
    concerns: 'configuration',
  },
} as const satisfies Catalogue;

const dataMessages = {
  'stale-database': {
    texts: [
      'failed to recover v3 backend from snapshot',
      'recovering backend from snapshot error',
      'failed to find database snapshot file',
      'database file (…) does not match with snapshot',
    ],
    requires: ['same-data'],
    title: 'its database is older than its Raft snapshot, or missing',
    concerns: 'data',
  },
  'missing-database': {
    texts: ['database file (…) of the backend is missing'],
    requires: ['same-data'],
    title: 'its database is missing',
    concerns: 'data',
  },
  'damaged-database': {
    texts: [
      'freepages: failed to get all reachable pages',
      'assertion failed: Page expected to be: …, but self identifies as',
      'assertion failed: page …has unexpected type/flags',
      'invalid page type',
      'invalid freelist page',
      'page … already freed',
      ...['failed to open database', 'cannot open database at'].flatMap((head) =>
        ['invalid database', 'checksum error', 'version mismatch', 'file size too small'].map(
          (error) => `${head}…${error}`,
        ),
      ),
      'unexpected fault address…bbolt',
      'fatal error: fault…bbolt',
      'panic: runtime error…bbolt',
      'failed to unmarshal mvccpb.KeyValue',
      'cannot unmarshal event',
      "'put' with an unexpected smaller revision",
      'put with unexpected smaller revision',
      'range failed to find revision pair',
      'range cannot find rev',
      'failed to Unmarshal lease proto item',
      'failed to unmarshal lease proto item',
    ],
    requires: ['same-data'],
    title: 'its database is damaged',
    concerns: 'data',
  },
  // A restore by etcdctl 3.4 leaves the old members in the database, from which etcd 3.6 reads the member list.
  'stale-member-list': {
    texts: ['failed to update; member unknown'],
    requires: ['same-data'],
    title: 'its member list is outdated, as after a restore by etcdctl 3.4',
    concerns: 'data',
  },
  'mixed-wal': {
    texts: ['wal: conflicting metadata found'],
    requires: ['same-data'],
    title: 'its WAL has files of two members',
    concerns: 'data',
  },
  'missing-wal': {
    texts: [
      'wal: file not found',
      'wal: snapshot not found',
      'do not increase continuously',
      'wal: slice bounds out of range',
    ],
    requires: ['same-data'],
    title: 'files or entries of its WAL are missing',
    concerns: 'data',
  },
  'damaged-wal': {
    texts: [
      'walpb: crc mismatch',
      'wal: crc mismatch',
      'failed to read WAL, cannot be repaired',
      'failed to repair WAL',
      'read wal error (…) and cannot be repaired',
      'WAL error (…) cannot be repaired',
      'max entry size limit exceeded',
      'unexpected block type',
      'proto: Record: ',
    ],
    requires: ['same-data'],
    title: 'its WAL is damaged',
    concerns: 'data',
  },
  'damaged-raft-snapshot': {
    texts: [
      'state.commit … is out of range',
      'wal: snapshot mismatch',
      'snap: crc mismatch',
      'failed to recover from snapshot',
      'recovered store from snapshot error',
    ],
    requires: ['same-data'],
    title: 'its WAL and its Raft snapshots do not match',
    concerns: 'data',
  },
  'lost-entries': {
    texts: ['tocommit(…) is out of range [lastIndex('],
    requires: ['same-data'],
    title: 'it has lost entries that it had confirmed to the leader',
    concerns: 'membership',
  },
  'inconsistent-data': {
    texts: ['found data inconsistency with peers'],
    requires: ['same-data'],
    title: 'its data differs from the data of its peers',
    concerns: 'data',
  },
  'empty-directory': {
    texts: ['member … has already been bootstrapped'],
    requires: ['same-data', 'data-is-refused'],
    title: 'its data directory is empty, but it has run in this cluster before',
    concerns: 'membership',
  },
  'removed-member': {
    texts: [
      'the member has been permanently removed from the cluster',
      'data-dir used by this member must be removed',
    ],
    requires: ['same-data', 'data-is-refused'],
    title: 'it was removed from the cluster',
    concerns: 'membership',
  },
} as const satisfies Catalogue;

const flagMessages = {
  'member-list': {
    texts: ['error validating peerURLs', 'member count is unequal', 'no match found for existing member'],
    requires: ['same-settings'],
    title: '--initial-cluster differs from the member list',
    concerns: 'configuration',
  },
  'peers-unreachable': {
    texts: ['cannot fetch cluster info from peer urls'],
    requires: ['same-settings'],
    title: 'it wants to join, and gets no member list',
    concerns: 'configuration',
  },
  'initial-cluster': {
    texts: [
      "couldn't find local name",
      'but missing from --initial-cluster',
      'but missing from --initial-advertise-peer-urls',
      'to match --initial-cluster',
      'has duplicate url',
      'error setting up initial cluster',
    ],
    requires: ['same-settings'],
    title: '--initial-cluster does not match its name or peer URL',
    concerns: 'configuration',
  },
  'duplicate-name': {
    texts: ['member with duplicated name has'],
    requires: ['same-settings'],
    title: 'the discovery service has another member with the same name',
    concerns: 'configuration',
  },
  'unknown-flag': {
    texts: ['flag provided but not defined', 'unrecognized feature gate'],
    requires: ['same-settings', 'flag-is-set'],
    title: 'it is given a flag that its version does not have',
    concerns: 'configuration',
  },
  'conflicting-flags': {
    texts: [
      'conflicting environment variable…is shadowed',
      'multiple discovery or bootstrap flags are set',
      'cannot set --… at the same time',
      'cannot specify both flags',
    ],
    requires: ['same-settings', 'flag-is-set'],
    title: 'two of its settings contradict each other',
    concerns: 'configuration',
  },
  'invalid-flag': {
    texts: [
      'failed to verify flags',
      'error verifying flags',
      'invalid value "…" for ',
      'invalid boolean value "',
      'flag needs an argument',
      'bad flag syntax',
    ],
    requires: ['same-settings', 'flag-is-set'],
    title: 'one of its settings is not valid',
    concerns: 'configuration',
  },
  'other-token': {
    texts: ['bootstrap data already found and encrypted with different token'],
    requires: [],
    title: 'its token does not belong to its data',
    concerns: 'configuration',
  },
  'missing-file': {
    texts: ['open …: no such file or directory'],
    requires: ['same-settings', 'same-files'],
    title: 'a file that it needs is missing',
    concerns: 'configuration',
  },
  'cannot-execute': {
    texts: ['Failed at step … spawning', 'exec format error'],
    requires: ['same-settings', 'same-files'],
    title: 'its program cannot be started',
    concerns: 'host',
  },
} as const satisfies Catalogue;

/** Messages with which etcd exits. */
export const fatalMessages = { ...hostMessages, ...versionMessages, ...dataMessages, ...flagMessages };

/** Messages of an etcd that keeps running and does not serve. A healthy member writes them about a faulty peer. */
export const waitingMessages = {
  'other-cluster': {
    texts: ['cluster ID mismatch'],
    requires: ['data-is-refused'],
    title: 'its cluster ID differs from the cluster ID of its peers',
    concerns: 'membership',
  },
  'certificate-expired': {
    texts: ['x509: certificate has expired or is not yet valid', 'remote error: tls: expired certificate'],
    requires: ['fault-is-local'],
    title: 'a peer certificate has expired, or a clock is wrong',
    concerns: 'configuration',
  },
  'certificate-authority': {
    texts: [
      'x509: certificate signed by unknown authority',
      'remote error: tls: unknown certificate authority',
    ],
    requires: ['fault-is-local'],
    title: 'it and its peers do not trust the same CA',
    concerns: 'configuration',
  },
  'certificate-names': {
    texts: [
      'x509: certificate is valid for …, not ',
      "because it doesn't contain any IP SANs",
      'does not match any of DNSNames',
    ],
    requires: ['fault-is-local'],
    title: 'a peer certificate lacks the address of its member',
    concerns: 'configuration',
  },
  'certificate-rejected': {
    texts: ['remote error: tls: bad certificate', 'x509: certificate specifies an incompatible key usage'],
    requires: ['fault-is-local'],
    title: 'a peer certificate is rejected',
    concerns: 'configuration',
  },
  'peer-scheme': {
    texts: ['first record does not look like a TLS handshake', 'server gave HTTP response to HTTPS client'],
    requires: [],
    title: 'it and its peers disagree about TLS',
    concerns: 'configuration',
  },
  'database-locked': {
    texts: [
      'db file is flocked by another process, or taking too long',
      'another etcd process is using …and holds the file lock',
      'waiting for it to exit before starting',
    ],
    requires: [],
    title: 'its database is locked, or takes long to open',
    concerns: 'host',
  },
  'not-a-member': {
    texts: ['this server is a not a member of the etcd cluster'],
    requires: [],
    title: 'its name or address is not in the member list',
    concerns: 'configuration',
  },
  'no-quorum': {
    texts: [
      'failed to publish local member to cluster through raft',
      'publish error: etcdserver: request timed out',
    ],
    requires: ['no-quorum'],
    title: 'it runs, and waits for a quorum',
    concerns: 'host',
  },
} as const satisfies Catalogue;
