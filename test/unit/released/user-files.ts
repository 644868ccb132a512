import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { loadCheckedSettings } from '../../../source/commands/shared/ignored-findings.js';
import { saveSettings } from '../../../source/inspector/config/settings-file.js';
import { type Check, rootLogin } from './release.js';

const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'));

const parseLines = (text: string): readonly Readonly<Record<string, unknown>>[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line));

export const checkContexts: Check = async (release, file) => {
  const home = release.makeHome(file);
  const stored = JSON.parse(release.read(file));
  const listed = JSON.parse(await home.run(['context', 'list', '-w', 'json']));
  assert.equal(listed.current ?? undefined, stored.current);
  assert.deepEqual(
    listed.contexts,
    Object.entries<object>(stored.contexts).map(([name, fields]) => ({ name, ...fields })),
  );

  await home.run(['context', 'save', 'new', '--endpoints', 'http://127.0.0.1:23792']);
  assert.partialDeepStrictEqual(readJson(home.locate(file)), stored);
};

export const checkSettings: Check = async (release, file) => {
  const home = release.makeHome(file);
  const stored = JSON.parse(release.read(file));
  const loaded = await loadCheckedSettings(home.createIo());
  assert.deepEqual(loaded.problems, []);
  assert.partialDeepStrictEqual(loaded.settings, stored);

  await saveSettings(loaded.file, loaded.settings);
  assert.partialDeepStrictEqual(readJson(home.locate(file)), stored);
};

export const checkAuditLog: Check = async (release, file) => {
  const home = release.makeHome(file);
  const stored = release.read(file);
  const member = await release.startStoredMember();
  assert.deepEqual(
    parseLines(await home.run(['undo', '-w', 'json', ...member, ...rootLogin])),
    parseLines(stored).filter(({ action }) => action !== 'confirm'),
  );

  await home.run(['put', `/audited/${basename(release.folder)}`, 'value', '--yes', ...release.newMember]);
  const log = readFileSync(home.locate(file), 'utf8');
  assert.equal(log.slice(0, stored.length), stored);
  // Log collectors read the new lines as they read the old ones, apart from the hashes, which gave passwords away.
  const listTypes = (entry: object) =>
    Object.entries(entry).map(([name, value]) => `${name}: ${typeof value}`);
  const appended = parseLines(log.slice(stored.length)).flatMap(listTypes);
  assert.deepEqual(
    parseLines(stored)
      .flatMap(listTypes)
      .filter((field) => !appended.includes(field) && !field.startsWith('sha256')),
    [],
  );
};
