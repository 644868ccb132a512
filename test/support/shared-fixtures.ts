/**
 * Fixtures that are too large for the repository, or may not be published. They are in `../shared/fixtures`, or where
 * `ETCDSCOPE_FIXTURES` says. Most clones do not have them, so only the long tests and the benchmarks may use them.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { skip } from './etcd/etcd-binaries.js';

export const sharedFixtures =
  process.env['ETCDSCOPE_FIXTURES'] ?? join(import.meta.dirname, '../../../shared/fixtures');

/**
 * Returns the path of a fixture, or skips the test and returns undefined. `ETCDSCOPE_FORBID_SKIP=1` fails the test only
 * if the folder exists and lacks this fixture, because nobody can install the folder.
 */
export function findFixture(test: TestContext, name: string): string | undefined {
  const path = join(sharedFixtures, name);
  if (existsSync(path)) {
    return path;
  }
  if (existsSync(sharedFixtures)) {
    skip(test, `there is no ${path}`);
  } else {
    test.skip(`there are no fixtures in ${sharedFixtures}`);
  }
  return undefined;
}

/** Returns the folder of the script `outage` and its states, which is beside the fixtures. Skips as `findFixture` does. */
export const findOutages = (test: TestContext): string | undefined => findFixture(test, '../cases/outages');
