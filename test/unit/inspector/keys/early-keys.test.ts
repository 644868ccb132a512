import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ReadFile, UnreadFile } from '../../../../source/inspector/state/session.js';
import { KeysSession } from './keys-session.js';
import { VersionedCluster } from './versioned-cluster.js';

const unread = (keys: readonly string[]): UnreadFile => ({
  ...{ kind: 'unread', step: 'reading', share: 0.1, revision: 9, members: [] },
  newestKeys: keys.map((key) => ({ key, modRevision: 9, version: 1, lease: 0n })),
});

const read: ReadFile = {
  ...{ kind: 'read', newest: { revision: 9, time: undefined }, firstRevision: 1 },
  ...{ writtenMs: 0, members: [] },
};

/** Opens a file with these keys, of which the newest are known already. */
function beginReading(keys: readonly string[], newest: readonly string[]): KeysSession {
  const cluster = new VersionedCluster();
  cluster.load(keys);
  const session = new KeysSession(cluster, 20, unread([]));
  session.send({ type: 'file-changed', file: unread(newest) });
  return session;
}

async function finishReading(session: KeysSession): Promise<void> {
  session.send({ type: 'file-changed', file: read });
  await session.settle();
}

const words = (session: KeysSession) => session.lines().map((line) => line.replace(/ +/gu, ' ').trim());
const selected = (session: KeysSession) => words(session).find((line) => line.startsWith('❯'));

function openRows(session: KeysSession, count: number): void {
  for (let left = count; left > 0; left -= 1) {
    session.send({ type: 'row-opened' });
    session.send({ type: 'cursor-moved', by: 1 });
  }
}

describe('the tree while a file is read', () => {
  test('has the newest keys, says that others are missing, and asks for nothing', async () => {
    const session = beginReading(['/app/a', '/app/b', '/web/c'], ['/app/b']);
    openRows(session, 1);
    session.send({ type: 'reload-wanted' });
    await session.settle();
    const missing = 'others follow once the file is read …';
    assert.deepEqual(words(session), ['▾ /app/ …', '❯ b rev 9', missing, missing]);
    assert.match(session.title(), /▲ only the newest so far/u);
    assert.equal(session.cluster.requests, 0);

    await finishReading(session);
    assert.deepEqual(words(session), ['▾ /app/ 2', 'a rev 2', '❯ b rev 3', '▸ /web/ 1']);
    assert.doesNotMatch(session.title(), /newest/u);
  });

  test('keeps the cursor on a key far after the first page, and no other key after a gap', async () => {
    const keys = Array.from({ length: 3_000 }, (_, index) => `/app/team-${1_000 + index}/pod`);
    const session = beginReading(keys, ['/app/team-3900/pod', '/app/team-3950/pod']);
    openRows(session, 2);
    session.send({ type: 'file-changed', file: read });
    const has = (team: number) =>
      session.state.tree.directories.get('/app/')?.children.find(`/app/team-${team}`) !== undefined;
    while (!has(1_000)) {
      await session.turns();
      session.advance(200);
      session.cluster.answer();
    }
    assert.deepEqual([3_899, 3_900, 3_950].map(has), [false, true, false]);
    await session.settle();
    assert.equal(selected(session), '❯ pod rev 2,902');
  });

  test('drops keys that a damaged file does not have at the revision that is shown', async () => {
    const session = beginReading(['/app/a'], ['/app/late', '/late/b']);
    openRows(session, 1);
    await finishReading(session);
    assert.deepEqual(words(session), ['▾ /app/ 1', 'a rev 2', '❯ late ✖ gone']);
  });

  test('splits the newest keys at another separator', () => {
    const session = beginReading([], ['user:1', 'user:2']);
    session.send({ type: 'separator-chosen', separator: ':' });
    assert.deepEqual(words(session).slice(0, 3), ['▾ user: …', '❯ 1 rev 9', '2 rev 9']);
  });

  test('goes to a directory that was asked for before it was known', async () => {
    const session = beginReading(['/app/a', '/web/c'], ['/app/a']);
    session.send({ type: 'row-wanted', row: { path: '/web/', isDirectory: true } });
    await finishReading(session);
    assert.equal(selected(session), '❯▾ /web/ 1');
    assert.deepEqual(
      session.intents.filter(({ type }) => type === 'notify'),
      [],
    );
  });
});
