import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { KeysEvent } from '../../../../source/inspector/keys/reduce.js';
import { KeysSession } from './keys-session.js';
import { VersionedCluster } from './versioned-cluster.js';

function startSession(...keys: readonly string[]): KeysSession {
  const cluster = new VersionedCluster();
  cluster.load(keys);
  return new KeysSession(cluster, 20);
}

const listOpen = ({ state }: KeysSession): readonly string[] =>
  [...state.tree.directories.values()].flatMap(({ path, isOpen }) => (isOpen && path !== '' ? [path] : []));

async function openedFor(...keys: readonly string[]): Promise<readonly string[]> {
  const session = startSession(...keys);
  await session.settle();
  assert.equal(session.cursorIndex, 0);
  return listOpen(session);
}

describe('the tree opens by itself', () => {
  test('a single root, and single directories below it', async () => {
    assert.deepEqual(await openedFor('/a/b/c/1', '/a/b/d/1'), ['/a/', '/a/b/']);
    assert.deepEqual(await openedFor('a:b:1', 'a:b:2', 'a:c:1', 'a:c:2'), ['a:']);
  });

  test('a registry, next to the key of its compaction', async () => {
    assert.deepEqual(await openedFor('/registry/pods/a/b', '/registry/roles/a/b', 'compact_rev_key'), [
      '/registry/',
    ]);
  });

  test('nothing that would push other rows out of sight', async () => {
    assert.deepEqual(await openedFor('/a/1', '/b/1'), []);
    assert.deepEqual(await openedFor('/a/1', 'key'), []);
  });

  test('within bounds: a few levels, and a page of a large directory', async () => {
    assert.equal((await openedFor('/a'.repeat(500))).length, 8);
    const session = startSession(...Array.from({ length: 5_000 }, (_, index) => `/big/${index}`));
    await session.settle();
    assert.equal(session.state.tree.directories.get('/big/')?.reading.kind, 'paused');
  });

  test('nothing after the user has closed or moved, however far the reading was', async () => {
    const moves: readonly KeysEvent[] = [{ type: 'row-closed' }, { type: 'cursor-moved', by: 1 }];
    for (const move of moves) {
      for (let responses = 0; responses < 12; responses += 1) {
        const session = startSession('/a/b/c/d/1', '/a/b/c/d/2');
        for (let left = responses; left > 0; left -= 1) {
          await session.turns();
          session.advance(100);
          if (session.cluster.askedCount > 0) {
            session.cluster.answer();
          }
        }
        session.send(move);
        const open = listOpen(session);
        await session.settle();
        session.send({ type: 'reload-wanted' });
        await session.settle();
        const added = listOpen(session).filter((path) => !open.includes(path));
        assert.deepEqual(added, [], `${move.type} after ${responses} responses`);
      }
    }
  });
});
