import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { createHistoryOpener } from '../../../source/commands/shared/history/opener.js';
import { NoLogError } from '../../../source/keyspace/history/log/past.js';
import { readWalTimeline } from '../../../source/keyspace/history/recent/recent-timeline.js';
import { createPacedReads } from '../../../source/keyspace/paced-reads.js';
import { unaskedKeysMax } from '../../../source/keyspace/tree/budget.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { createMemberHost } from '../backups/member-host.js';
import { put } from '../backups/writes.js';

test("triage's read of the WAL tells a whole hour from a part, a skipped WAL and no WAL", async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const host = await createMemberHost(t, '3.6');
  const client = await host.start();
  let newest = 0;
  for (let index = 0; index < 60; index += 1) {
    newest = await put(client, `/app/${index}`, Buffer.alloc(200_000, index));
  }
  const stream = new PassThrough();
  const io = {
    stdin: stream,
    stdout: stream,
    stderr: stream,
    env: host.env,
    signal: t.signal,
    now: Date.now,
  };
  const read = (ports: Partial<Parameters<typeof readWalTimeline>[0]> = {}) =>
    readWalTimeline({
      client,
      openHistory: createHistoryOpener({ kind: 'host' }, { flags: new Map(), io }),
      openKeyring: undefined,
      registryRoot: undefined,
      reads: createPacedReads(client, io),
      isFile: false,
      signal: t.signal,
      ...ports,
    });

  const whole = await read();
  assert.deepEqual([whole?.fromRevision, whole?.toRevision, whole?.isAtLimit], [2, newest, false]);

  const part = await read({ walBytesMax: 2 << 20 });
  assert.deepEqual([part?.toRevision, part?.isAtLimit, part?.isAtBeginning], [newest, true, false]);
  assert.ok((part?.fromRevision ?? 0) > 2);

  await assert.rejects(read({ knownKeys: unaskedKeysMax + 1 }), NoLogError);
  assert.equal(await read({ signal: AbortSignal.abort() }), undefined);
  assert.equal(await read({ openHistory: undefined }), undefined);
});
