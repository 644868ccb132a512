/**
 * The version of etcd that this server is compatible with, and reports to clients. Unlike etcd 3.7, it requires the root
 * role for `auth status`, renews a lease only after earlier entries are applied, accepts the deprecated
 * `--experimental-…` flags, and has no metrics of the durations of requests and of the watch loop.
 * test/conformance/differential/version-differences.ts has the other differences.
 */
export const etcdVersion = '3.6.18';

/** The cluster version of such members, which has no patch level. */
export const etcdClusterVersion = '3.6.0';
