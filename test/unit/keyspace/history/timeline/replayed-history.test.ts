import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Event, KeyValue } from '../../../../../proto/generated/mvccpb.js';
import { allKeys } from '../../../../../source/base/bytes/byte-string.js';
import { ChangeCollector } from '../../../../../source/keyspace/history/timeline/replayed-history.js';

test('a replayed history comes in pages of whole revisions, which together have each change once', () => {
  const collector = new ChangeCollector(() => false);
  const keys = Array.from({ length: 12_000 }, (_, at) => `/${at}`);
  collector.addEvents(
    keys.map((key, at) => {
      const revision = 2 + Math.floor(at / 120);
      const kv = { key: Buffer.from(key), createRevision: revision, modRevision: revision, version: 1 };
      return Event.create({ kv: KeyValue.create(kv) });
    }),
  );
  const pages = [];
  for (let fromRevision: number | undefined = 2; fromRevision !== undefined;) {
    const page = collector.readPage({ ...allKeys, fromRevision, toRevision: 101, values: 'none' });
    pages.push(page.revisions.flatMap(({ changes }) => changes));
    fromRevision = page.nextRevision;
  }
  assert.ok(pages.length > 1);
  assert.deepEqual(
    pages.flat().map(({ kv }) => Buffer.from(kv.key).toString()),
    keys,
  );
  assert.ok(pages.flat().every(({ previous }) => previous === 'absent'));
});
