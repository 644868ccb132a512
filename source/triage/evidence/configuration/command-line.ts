/** Parses etcd's arguments exactly as Go's flag package does. Discovery is more lenient. */

import { type Argument, parseGoFlags } from '../../../../node-core/shared/go-flags.js';
import { findFlagProblem } from '../../../etcd/distributions/etcd-flags.js';

export interface CommandLine {
  readonly flags: readonly Argument[];
  /** True when an argument that is no flag follows them. etcd refuses it. */
  readonly hasOperand: boolean;
}

/** The boolean flags of etcd 3.4 to 3.7, without `experimental-`. They take a value only after `=`. */
const booleans: ReadonlySet<string> = new Set(
  `auto-tls client-cert-auth compact-hash-check-enabled debug discovery-insecure-skip-tls-verify
  discovery-insecure-transport enable-distributed-tracing enable-grpc-gateway enable-lease-checkpoint
  enable-lease-checkpoint-persist enable-log-rotation enable-pprof enable-v2 force-new-cluster initial-corrupt-check
  initial-election-tick-advance memory-mlock next-cluster-version-compatible peer-auto-tls peer-client-cert-auth
  peer-skip-client-san-verification pre-vote socket-reuse-address socket-reuse-port stop-grpc-service-on-defrag
  strict-reconfig-check txn-mode-write-with-shared-buffer unsafe-no-fsync`.split(/\s+/u),
);

/** etcd ignores these flags, which have no value either. */
const ignored =
  /^(?:cluster-(?:active-size|remove-delay|sync-interval)|config|force|max-re(?:sult-buffer|try-attempts)|peer-(?:election-timeout|heartbeat-interval)|retry-interval|snapshot|test\..*|vv?)$/u;

/** etcd refuses a longer election timeout. */
export const electionMaxMs = 50_000;

export const stableName = (flag: string): string => flag.replace(/^experimental-/u, '');

export const isBooleanFlag = (flag: string): boolean => booleans.has(stableName(flag));

const releases = ['3.4.0', '3.5.0', '3.6.0', '3.7.0'];

export const isInEveryVersion = (flag: string): boolean =>
  releases.every((version) => findFlagProblem(flag, version) === undefined);

export function parseCommandLine(args: readonly string[]): CommandLine {
  const { flags, rest } = parseGoFlags(args, (name, next = '-') => {
    const isUnknown = findFlagProblem(name, '3.7')?.kind === 'unknown';
    return !isBooleanFlag(name) && !ignored.test(name) && !(isUnknown && next.startsWith('-'));
  });
  return { flags, hasOperand: rest.length > (rest[0] === '--' ? 1 : 0) };
}
