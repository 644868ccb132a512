import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { chooseVersions, type EtcdVersion, haveEtcd } from './etcd-binaries.js';

export const rootUser = { name: 'root', password: 'hush-of-root' };

/** etcd 3.5 forwards a promotion without the login, and 3.6 tells its status only after a login. */
export const loginVersions = chooseVersions(['3.5', '3.6']);

/** Lists the runs of a procedure: on these versions without authentication, and on `loginVersions` with it. */
export const listLoginRuns = (versions: readonly EtcdVersion[]) => [
  ...chooseVersions(versions).map((version) => ({ version, title: `etcd ${version}`, user: undefined })),
  ...loginVersions.map((version) => ({
    version,
    title: `etcd ${version} with authentication`,
    user: rootUser,
  })),
];

export type LoginRun = ReturnType<typeof listLoginRuns>[number];

/** Defines a test that runs on etcd 3.6 without authentication, and on `loginVersions` with it. */
export function testWithLogins(name: string, body: (t: TestContext, setup: LoginRun) => Promise<void>): void {
  for (const setup of listLoginRuns(['3.6'])) {
    test(`${setup.title}: ${name}`, async (t) => {
      if (haveEtcd(t, setup.version)) {
        await body(t, setup);
      }
    });
  }
}

export const createLoginVariables = (user: LoginRun['user']): Readonly<Record<string, string>> =>
  user === undefined ? {} : { ETCDCTL_USER: `${user.name}:${user.password}` };

/** Returns what a printed command has at its end, if the login comes from the variables. */
export const formatPrintedLogin = ({ user }: LoginRun): string =>
  user === undefined ? '' : ` --user=${user.name}`;

/** Writes the password into the directory, and returns the flags of the login. */
export async function createLoginFlags(
  directory: string,
  user: typeof rootUser | undefined,
): Promise<readonly string[]> {
  if (user === undefined) {
    return [];
  }
  const file = join(directory, 'password');
  await writeFile(file, user.password);
  return [`--user=${user.name}`, `--password-file=${file}`];
}
