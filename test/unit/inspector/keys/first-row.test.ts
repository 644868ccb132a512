import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  initialKeys,
  type KeysEvent,
  type KeysState,
  reduceKeys,
} from '../../../../source/inspector/keys/reduce.js';
import { rowAt, rowIndex } from '../../../../source/inspector/keys/rows.js';
import { noCost } from '../../../../source/keyspace/tree/listing-cost.js';

/**
 * The keys pane while the root is being listed. `/registry/` was looked up, so it is shown before the rows
 * above it arrive.
 */
class BegunListing {
  state: KeysState = initialKeys;
  #listing = 0;

  constructor() {
    const facts = { contextName: 'c', source: 'flags', writable: false, endpoints: [] };
    this.send({ type: 'keys-resized', rows: 20 });
    this.send({ type: 'session-started', facts, nowMs: 0 });
    this.send({ type: 'feed-changed', feed: { kind: 'live', from: 9, revision: 9 } });
    this.send({ type: 'directories-seen', listing: this.#listing, paths: ['/registry/'] });
  }

  send(event: KeysEvent): void {
    const next = reduceKeys(this.state, event);
    this.state = next.state;
    for (const effect of next.effects) {
      if (effect.type === 'list-directory' && effect.path === '') {
        this.#listing = effect.listing;
      }
    }
  }

  told(path: string, frontier: string, isDone = false): void {
    this.send({
      type: 'children-listed',
      path: '',
      listing: this.#listing,
      discoveries: [{ kind: 'directory', path, count: 1 }],
      frontier,
      reading: { kind: isDone ? 'done' : 'reading' },
      revision: 9,
      cost: noCost,
    });
  }

  /** The live feed reports a new key. */
  created(key: string, revision: number): void {
    const change = { type: 'created', key, revision, version: 1, lease: 0n, atMs: 0 } as const;
    this.send({ type: 'keys-changed', changes: [change], revision });
  }

  get row(): readonly [index: number | undefined, name: string | undefined] {
    const { cursor, tree } = this.state;
    const index = cursor === undefined ? undefined : rowIndex(tree, cursor);
    const row = index === undefined ? undefined : rowAt(tree, index);
    return [index, row?.kind === 'child' ? row.child.name : row?.kind];
  }
}

describe('the cursor while the root begins to be listed', () => {
  test('stays on the first row when rows arrive above it, also with the last part', () => {
    const pane = new BegunListing();
    assert.deepEqual(pane.row, [0, '/registry']);
    pane.told('/app/', '/b');
    assert.deepEqual(pane.row, [0, '/app']);
    pane.created('/a/key', 10);
    assert.deepEqual(pane.row, [0, '/a']);
    pane.told('/registry/', '\uffff', true);
    assert.deepEqual(pane.row, [0, '/a']);
  });

  test('stays on a row that the user moved to', () => {
    const pane = new BegunListing();
    pane.told('/app/', '/b');
    pane.send({ type: 'cursor-moved', by: 1 });
    assert.deepEqual(pane.row, [1, '/registry']);
    pane.told('/apps/', '/c');
    assert.deepEqual(pane.row, [2, '/registry']);
  });

  test('goes with its row once the listing is done', () => {
    const pane = new BegunListing();
    pane.told('/app/', '\uffff', true);
    assert.deepEqual(pane.row, [0, '/app']);
    pane.created('/a/key', 10);
    assert.deepEqual(pane.row, [1, '/app']);
  });
});
