import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';

/** 3.4 is Debian's package. `scripts/build-etcd.sh` builds the others from their Go modules. */
export type EtcdVersion = '3.4' | '3.5' | '3.6' | '3.7';

/** Versions for tests of the client, and of commands that change a cluster. */
export const etcdVersions: readonly [EtcdVersion, ...EtcdVersion[], EtcdVersion] = ['3.4', '3.6'];

/**
 * Versions for tests of whole programs and their screens. These depend less on the version, so two are
 * enough. `ETCDSCOPE_TEST_ETCD` chooses one: `npm test` takes the oldest, and leaves the newest to the long tests.
 */
export const oldestAndNewest: readonly EtcdVersion[] = (['3.4', '3.7'] as const).filter(
  (version) => version === (process.env['ETCDSCOPE_TEST_ETCD'] ?? version),
);

/**
 * Returns all versions for a slow test. Under `ETCDSCOPE_VERSION_TURN=N` it returns only the version whose turn it is.
 * CI's queue sets another N for each commit.
 */
export function chooseVersions<Version extends EtcdVersion>(all: readonly Version[]): readonly Version[] {
  const turn = process.env['ETCDSCOPE_VERSION_TURN'];
  if (turn === undefined) {
    return all;
  }
  if (!/^\d+$/u.test(turn)) {
    throw new Error(`ETCDSCOPE_VERSION_TURN must be a number, not ${JSON.stringify(turn)}`);
  }
  return all.filter((_, index) => index === Number(turn) % all.length);
}

export interface EtcdBinaries {
  readonly version: EtcdVersion;
  readonly etcd: string;
  readonly etcdctl: string;
  /** Undefined for 3.4, which does not have `etcdutl`. */
  readonly etcdutl: string | undefined;
}

const repository = fileURLToPath(new URL('../../../', import.meta.url));

function directoryOf(version: EtcdVersion): string {
  if (version === '3.4') {
    return process.env['ETCDSCOPE_ETCD34_BIN'] ?? '/usr/bin';
  }
  const variable = `ETCDSCOPE_ETCD${version.replace('.', '')}_BIN`;
  return process.env[variable] ?? join(repository, '.cache', `etcd-${version}`, 'bin');
}

/** Returns the binaries of a version, or undefined if they are not installed. */
export function findEtcd(version: EtcdVersion): EtcdBinaries | undefined {
  const directory = directoryOf(version);
  const etcd = join(directory, 'etcd');
  const etcdctl = join(directory, 'etcdctl');
  const etcdutl = join(directory, 'etcdutl');
  if (!existsSync(etcd) || !existsSync(etcdctl)) {
    return undefined;
  }
  return { version, etcd, etcdctl, etcdutl: existsSync(etcdutl) ? etcdutl : undefined };
}

/**
 * Returns true if a real etcd of this version can be started. Otherwise the test is skipped with the reason.
 * With `ETCDSCOPE_FORBID_SKIP=1` it fails instead.
 */
export function haveEtcd(test: TestContext, version: EtcdVersion): boolean {
  return (
    findEtcd(version) !== undefined || skip(test, `no etcd ${version} binaries in ${directoryOf(version)}`)
  );
}

/** Skips the test with a reason, or throws if skipping is forbidden. Always returns false. */
export function skip(test: TestContext, reason: string): false {
  if (process.env['ETCDSCOPE_FORBID_SKIP'] === '1') {
    throw new Error(`${reason}, and ETCDSCOPE_FORBID_SKIP=1 forbids to skip the test`);
  }
  test.skip(reason);
  return false;
}
