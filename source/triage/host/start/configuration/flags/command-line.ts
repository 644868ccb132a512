/** Parses etcd's arguments exactly as Go's flag package does. Discovery is more lenient. */

import { findFlagProblem } from '../../../../../etcd/distributions/etcd-flags.js';
import type { Member } from '../member.js';

export interface Argument {
  /** The argument as it was written, with its dashes and with `=VALUE`. */
  readonly word: string;
  readonly name: string;
  /** Undefined when the flag needs a value, and is the last argument. */
  readonly value: string | undefined;
  readonly isOneWord: boolean;
}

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

export const stableName = (flag: string): string => flag.replace(/^experimental-/u, '');

export const isBooleanFlag = (flag: string): boolean => booleans.has(stableName(flag));

const releases = ['3.4.0', '3.5.0', '3.6.0', '3.7.0'];

export const isInEveryVersion = (flag: string): boolean =>
  releases.every((version) => findFlagProblem(flag, version) === undefined);

/** False also when the version is not known. etcd ignores a variable or a key for a flag that it lacks. */
export async function isKnownFlag({ readVersion }: Member, flag: string): Promise<boolean> {
  if (isInEveryVersion(flag)) {
    return true;
  }
  const version = await readVersion();
  return version !== undefined && findFlagProblem(flag, version) === undefined;
}

export function parseCommandLine(args: readonly string[]): CommandLine {
  const flags: Argument[] = [];
  for (let index = 0; index < args.length; index += 1) {
    const word = args[index] ?? '';
    const [, name, given] = /^--?(?!-$)([^=]+)(?:=(.*))?$/su.exec(word) ?? [];
    if (name === undefined) {
      return { flags, hasOperand: word !== '--' || index + 1 < args.length };
    }
    const isUnknown = findFlagProblem(name, '3.7')?.kind === 'unknown';
    const isOneWord =
      given !== undefined ||
      isBooleanFlag(name) ||
      ignored.test(name) ||
      (isUnknown && (args[index + 1] ?? '-').startsWith('-'));
    index += isOneWord ? 0 : 1;
    flags.push({ word, name, value: isOneWord ? (given ?? 'true') : args[index], isOneWord });
  }
  return { flags, hasOperand: false };
}
