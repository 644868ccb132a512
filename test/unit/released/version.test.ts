/** Checks the steps that record a release, from CONTRIBUTING.md, "Compatibility". */

import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

const root = join(import.meta.dirname, '../../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const nextVersion: string = JSON.parse(read('package.json')).version;

const releases = [...read('CONTRIBUTING.md').matchAll(/^\| (`.+`) \| (\d+\.\d+\.\d+) \|$/gmu)].flatMap(
  ([, commits = '', version = '']) =>
    commits.split(', ').map((commit) => ({ commit: commit.replaceAll('`', ''), version })),
);

const compareVersions = new Intl.Collator('en', { numeric: true }).compare;

test('the table of releases and the fixtures name the same commits', () => {
  const folders = readdirSync(join(root, 'test/fixtures/released')).filter((name) => name !== 'README.md');
  assert.deepEqual(releases.map(({ commit }) => commit.slice(0, 7)).sort(), folders.sort());
});

test('only the last release has the files of its interface', () => {
  const last = releases.at(-1)?.commit.slice(0, 7);
  const cwd = join(root, 'test/fixtures/released');
  assert.deepEqual(
    globSync('*/{help.txt,finding-codes.txt,triage.json}', { cwd }).sort(),
    ['finding-codes.txt', 'help.txt', 'triage.json'].map((file) => `${last}/${file}`),
  );
});

test('package.json has a higher version than every recorded release', () => {
  for (const { commit, version } of releases) {
    assert.ok(
      compareVersions(nextVersion, version) > 0,
      `${commit} was released as ${version}, and package.json has ${nextVersion}: raise the version`,
    );
  }
});

test('the lock file and the image of the CronJob have the version of package.json', () => {
  const lock = JSON.parse(read('package-lock.json'));
  assert.equal(lock.version, nextVersion);
  assert.equal(lock.packages[''].version, nextVersion);
  assert.equal(/image: \S+\/etcdscope:(\S+)/u.exec(read('docs/backup-cronjob.yaml'))?.[1], nextVersion);
});

test('the changelog has a heading for each released version', () => {
  const headings = new Set(read('CHANGELOG.md').match(/(?<=^## )\S+/gmu));
  assert.deepEqual(
    releases.filter(({ version }) => !headings.has(version)),
    [],
  );
});
