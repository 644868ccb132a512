/** The messages of etcd 3.4 to 3.7, of its bbolt and Raft, and of k3s and RKE2. */

import { controlUnits } from '../../etcd/distributions/steps/operations.js';
import { markRestart, message, setting } from '../../messages/message.js';
import { hostCommand, onExamined } from '../../messages/typed-command.js';
import { validityTraits } from '../evidence/configuration/validity.js';
import type { Catalogue } from './known-cause.js';

/**
 * Errors of the operating system are matched first, because "failed to open database: permission denied" is no damage.
 */
const hostMessages = {
  'unit-sandbox': {
    texts: ['Failed at step NAMESPACE', 'Failed to set up mount namespacing', 'status=226/NAMESPACE'],
    requires: ['same-settings'],
    title: 'the sandbox of its unit lacks or denies a path',
    concerns: 'configuration',
    correction: message`check that each path in ReadWritePaths=, BindPaths= and similar settings of the unit exists, and run "${controlUnits('daemon-reload', [])}"`,
  },
  'disk-full': {
    texts: ['no space left on device', 'disk quota exceeded'],
    requires: ['path-is-data'],
    title: 'its disk is full',
    concerns: 'host',
    link: 'host',
    traits: ['blames-no-file'],
    correction:
      'free space or inodes on the file system of the data directory. Do not remove anything below member/',
  },
  'read-only-directory': {
    texts: ['read-only file system'],
    requires: ['path-is-data'],
    title: 'its data directory is read-only',
    concerns: 'host',
    link: 'host',
    correction: 'look for disk errors in dmesg, check the file system, and mount it read-write',
  },
  'disk-error': {
    texts: ['input/output error', 'structure needs cleaning'],
    requires: [],
    title: 'its disk or file system fails',
    concerns: 'host',
    link: 'host',
    traits: ['blames-no-file'],
    correction: 'read dmesg, and copy the data directory to a healthy disk before you repair the file system',
  },
  'out-of-memory': {
    texts: ['cannot allocate memory', 'fatal error: …out of memory'],
    requires: [],
    title: 'it cannot allocate more memory',
    concerns: 'host',
    link: 'host',
    correction: 'free memory on this host, or raise the memory limit of etcd',
  },
  'open-files': {
    texts: ['too many open files', 'file descriptor limit…of etcd process is too low'],
    requires: ['same-settings'],
    title: 'its limit on open files is too low',
    concerns: 'host',
    correction: 'raise LimitNOFILE in the unit of etcd, or of the container runtime',
  },
  'address-missing': {
    texts: ['bind: cannot assign requested address'],
    requires: ['same-settings'],
    title: 'this host does not have the address that it listens on',
    concerns: 'configuration',
    correction:
      'put an address of this host into the URLs that etcd listens on. If the host has moved, also change the certificates and the peer URL of the member',
  },
  'port-in-use': {
    texts: ['bind: address already in use'],
    requires: ['same-settings'],
    title: 'another process uses its port',
    concerns: 'host',
    traits: ['follows-restart'],
    correction: message`find that process with "${hostCommand('ss', '-ltnp')}", and stop it or give it another port`,
  },
  'port-forbidden': {
    texts: ['bind: permission denied'],
    requires: ['same-settings'],
    title: 'it is not allowed to listen on its port',
    concerns: 'host',
    correction: 'allow the port in SELinux or AppArmor, or use a port above 1023',
  },
  'data-locked': {
    texts: ['file already locked'],
    requires: [],
    title: 'another process has locked its data',
    concerns: 'host',
    traits: ['follows-restart'],
    correction: 'stop the other etcd that uses this data directory',
  },
  'key-mismatch': {
    texts: ['private key does not match public key', 'private key type does not match public key type'],
    requires: ['same-settings', 'same-files'],
    title: 'a private key does not belong to its certificate',
    concerns: 'configuration',
    traits: ['about-certificate', 'about-credentials'],
    correction: 'put the matching key in place, or issue the certificate again',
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
    traits: ['about-certificate', 'about-credentials'],
    correction:
      'put the file in place, readable for the user of etcd and mounted into its container; or correct the flag that names it',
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
    correction: 'correct the file that --config-file names',
  },
  'wrong-owner': {
    texts: ['cannot access data directory', 'error listing data dir', 'permission denied'],
    requires: ['path-is-data', 'same-files'],
    title: 'it has no permission to use its data directory',
    concerns: 'host',
    // If the operator has changed the user of etcd, the remedy is to change the owner of the data, and not to revert that
    // edit.
    traits: ['blames-no-file'],
    correction:
      'make the user of etcd the owner of the data directory, with mode 700. If the owner is right, check SELinux and the mount',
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
    traits: ['follows-new-version'],
    correction: message`start the version that wrote the data. To return to the older version, then run "${onExamined('downgrade', 'enable', 'VERSION')}", which shows the steps`,
  },
  'newer-entry': {
    texts: ['panic: not implemented', 'not implemented apply'],
    requires: ['same-settings'],
    title: 'it crashes on a WAL entry of a newer etcd',
    concerns: 'configuration',
    correction:
      'install the next minor version of etcd on this host, such as 3.5 after 3.4. The entry is in its WAL, so its present version crashes at each start. Other members with that version need the same upgrade',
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
    traits: ['follows-new-version'],
    correction: 'start the minor version of etcd that the other members run',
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
    correction: message`go back to etcd 3.5, with ${setting('enable-v2')}. "${onExamined('check', 'upgrade', '3.6')}" then shows how to remove the v2 data`,
  },
  'leftover-learners': {
    texts: ['too many learner members in cluster'],
    requires: ['same-settings'],
    title: 'its database lists more learners than are allowed',
    concerns: 'configuration',
    traits: ['follows-new-version'],
    correction: message`after an upgrade to 3.6: go back to 3.5.26 or later, which repairs the member list, then upgrade again. Otherwise raise ${setting('max-learners')}`,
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
    link: 'membership',
  },
} as const satisfies Catalogue;

const flagMessages = {
  'member-list': {
    texts: ['error validating peerURLs', 'member count is unequal', 'no match found for existing member'],
    requires: ['same-settings'],
    title: '--initial-cluster differs from the member list',
    concerns: 'configuration',
    correction: message`add this member to the cluster if it is not listed, and set ${setting('initial-cluster')} to exactly the listed members`,
  },
  'peers-unreachable': {
    texts: ['cannot fetch cluster info from peer urls'],
    requires: ['same-settings'],
    title: 'it wants to join, and gets no member list',
    concerns: 'configuration',
    link: 'peers',
    traits: ['follows-restart'],
    correction: message`check that the members in ${setting('initial-cluster')} run, the network to their peer ports, and the peer certificates`,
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
    correction: message`list the member in ${setting('initial-cluster')} once, with its ${setting('name')} and its ${setting('initial-advertise-peer-urls')}`,
  },
  'duplicate-name': {
    texts: ['member with duplicated name has'],
    requires: ['same-settings'],
    title: 'the discovery service has another member with the same name',
    concerns: 'configuration',
    correction: message`give each member a unique ${setting('name')}, and all members a new discovery token`,
  },
  'unknown-flag': {
    texts: ['flag provided but not defined', 'unrecognized feature gate'],
    requires: ['same-settings', 'flag-is-set'],
    title: 'it is given a flag that its version does not have',
    concerns: 'configuration',
    traits: ['follows-new-version'],
    correction:
      'remove or correct the flag. 3.6 has dropped --enable-v2 and --proxy*, and 3.7 all --experimental-* flags',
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
    traits: ['follows-new-version'],
    correction:
      'keep only one of the two settings. Remove each flag that is also set as an ETCD_* variable, and keep its value in the variable',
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
    traits: ['follows-new-version'],
    correction: 'correct the setting that the message names',
  },
  'other-token': {
    texts: ['bootstrap data already found and encrypted with different token'],
    requires: [],
    title: 'its token does not belong to its data',
    concerns: 'configuration',
    correction:
      'give k3s or RKE2 the token with which the cluster was created. It is the file server/token in the data directory of another server, or in a backup',
  },
  'missing-file': {
    texts: ['open …: no such file or directory'],
    requires: ['same-settings', 'same-files'],
    title: 'a file that it needs is missing',
    concerns: 'configuration',
    correction: 'put the file in place, or correct the setting that names it',
  },
  'cannot-execute': {
    texts: ['Failed at step … spawning', 'exec format error'],
    requires: ['same-settings', 'same-files'],
    title: 'its program cannot be started',
    concerns: 'host',
    traits: ['follows-new-version'],
    correction:
      'check that the program exists and is built for this CPU, and that the user and the directories of its unit exist',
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
    link: 'membership',
  },
  'certificate-expired': {
    texts: ['x509: certificate has expired or is not yet valid', 'remote error: tls: expired certificate'],
    requires: ['fault-is-local'],
    title: 'a peer certificate has expired, or a clock is wrong',
    concerns: 'configuration',
    traits: validityTraits.expired,
    correction: 'check the clocks of the members, and renew the peer certificates that have expired',
  },
  'certificate-authority': {
    texts: [
      'x509: certificate signed by unknown authority',
      'remote error: tls: unknown certificate authority',
    ],
    requires: ['fault-is-local'],
    title: 'it and its peers do not trust the same CA',
    concerns: 'configuration',
    traits: ['about-certificate', 'about-credentials'],
    correction: message`sign the peer certificates of all members with a CA that is in the ${setting('peer-trusted-ca-file')} of every member`,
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
    traits: ['about-certificate', 'about-credentials'],
    correction:
      'issue a new peer certificate for the member with that address, and include the address in its SANs',
  },
  'certificate-rejected': {
    texts: ['remote error: tls: bad certificate', 'x509: certificate specifies an incompatible key usage'],
    requires: ['fault-is-local'],
    title: 'a peer certificate is rejected',
    concerns: 'configuration',
    traits: ['about-certificate', 'about-credentials', 'about-tls'],
    correction:
      'check the dates, the SANs and the CA of the peer certificate, and that it allows both server and client use. The log of a peer says which check failed',
  },
  'peer-scheme': {
    texts: ['first record does not look like a TLS handshake', 'server gave HTTP response to HTTPS client'],
    requires: [],
    title: 'it and its peers disagree about TLS',
    concerns: 'configuration',
    correction: message`on each member, set ${setting('listen-peer-urls')} back to the scheme in the member list, and restart it${markRestart()}. To switch the scheme once there is a quorum, run "${onExamined('member', 'update', 'NAME', 'PEER_URL')}" and restart, one member at a time`,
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
    traits: ['follows-restart'],
    correction:
      'stop any other process that has member/snap/db open. If there is none, wait: a large database takes minutes on a slow disk',
  },
  'not-a-member': {
    texts: ['this server is a not a member of the etcd cluster'],
    requires: [],
    title: 'its name or address is not in the member list',
    concerns: 'configuration',
    link: 'membership',
    correction:
      'if the host was renamed, give it its former name back. Otherwise let it join again, or run the only server once with --cluster-reset',
  },
  'no-quorum': {
    texts: [
      'failed to publish local member to cluster through raft',
      'publish error: etcdserver: request timed out',
    ],
    requires: ['no-quorum'],
    title: 'it runs, and waits for a quorum',
    concerns: 'host',
    traits: ['follows-restart'],
    correction:
      'start the other members. If they run, check the network to their peer ports, and the peer certificates',
  },
} as const satisfies Catalogue;
