import type { KnownCause } from './known-cause.js';

/** The causes that no known log message shows. The check that finds such a cause gives its title. */
export const unloggedCauses = {
  'certificate-usage': {
    when: 'The extended key usage of a certificate lacks `serverAuth` or `clientAuth`.',
    traits: ['about-certificate', 'about-credentials'],
  },
  'duplicate-manifest': {
    when: 'The manifest directory has a second, different manifest for the pod of etcd.',
    traits: ['about-other-data', 'about-manifest-copy', 'blames-no-file'],
  },
  'invalid-config-file': {
    when: 'The file that `--config-file` names is not valid YAML.',
  },
  'ignored-key': {
    when: 'etcd ignores a key of its configuration file, and fails without that setting.',
  },
  'ignored-directory': {
    when: 'etcd uses the wrong data or WAL directory: a setting is misspelt, or its line in an environment file has `export`, a comment or a byte-order mark.',
    traits: ['about-other-data'],
  },
  'missing-volume': {
    when: 'The data or the configuration file is not mounted into the pod.',
    traits: ['about-other-data'],
  },
  'unmounted-directory': {
    when: 'The disk of the data directory is not mounted. Do not start etcd on the empty directory.',
    link: 'host',
    traits: ['about-other-data', 'blames-no-file'],
  },
  'empty-database': {
    when: 'The database file has no data, although the member has a Raft snapshot.',
  },
  'torn-wal': {
    when: 'The end of the WAL is incomplete, for example after a power cut. etcd repairs a torn last record itself. If the WAL ends before the database, etcd drops writes, so stop it.',
  },
  'kubelet-down': {
    when: 'The kubelet does not run, and its log shows no known cause.',
    link: 'host',
    traits: ['about-kubelet'],
  },
  'start-pending': {
    correction:
      'wait up to two minutes, because the kubelet is slow while the API server hangs without etcd. Or end the API server, which the kubelet starts again',
    when: 'The manifest was just put in place, and the kubelet has not started etcd yet. The kubelet is slow while the API server hangs because etcd is down.',
    traits: ['follows-restart'],
  },
  'port-blocked': {
    when: 'etcd listens on a port, but a firewall on this host drops or rejects connections to it.',
    traits: ['blames-no-file'],
  },
  'process-frozen': {
    when: 'A signal has stopped the etcd process.',
    traits: ['blames-no-file'],
  },
  'cgroup-frozen': {
    when: 'The cgroup of etcd, or a parent of it, is frozen, for example by `systemctl freeze` or because the container is paused. Triage checks both cgroup v1 and v2.',
    link: 'host',
    traits: ['blames-no-file'],
  },
  'disk-hung': {
    when: 'A direct read of the database or the WAL has not returned within 8 s. Triage also reports this if etcd serves no requests, and one of its threads has been in uninterruptible sleep (state D) for 8 s.',
    link: 'host',
    traits: ['blames-no-file'],
  },
  'unknown-failure': {
    when: 'etcd exits with an error that etcdscope does not know, or [the facts contradict](#when-a-message-counts) its known message. The finding quotes the log.',
    traits: ['follows-new-version'],
    correction: 'read its log, and copy the data directory before you change anything in it',
  },
} as const satisfies Readonly<Record<string, KnownCause & { readonly when: string }>>;
