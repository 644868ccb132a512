import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { TailJournal } from '../../../source/commands/kube/watch/journal.js';
import { type TailPast, TailReplay } from '../../../source/commands/kube/watch/replay.js';
import type { CommandIo } from '../../../source/commands/shared/command.js';
import { EtcdObjects } from '../../../source/kubernetes/objects/etcd-objects.js';
import { TailSelection } from '../../../source/kubernetes/tail/selection.js';
import { FakeClient } from '../../support/inspector/fake-client.js';
import { readBuffered } from '../../support/read-buffered.js';
import { objectsCluster } from '../inspector/objects/objects-cluster.js';
import { settle } from '../kubernetes/tail/fake-objects.js';

test('a replay of pods ends at a break, and does not wait for a lost revision', async ({ signal }) => {
  const client = new FakeClient(objectsCluster).up();
  const { revision } = client.store;
  const stderr = new PassThrough();
  const io = {
    stdout: new PassThrough().resume(),
    stderr,
    signal,
    env: {},
    now: Date.now,
  } as unknown as CommandIo;
  const source = new EtcdObjects(client, '/registry/');
  const replay = new TailReplay({
    io,
    past: { client, start: { revision, time: { atMs: 1 } }, newest: revision + 9 } as unknown as TailPast,
    options: {
      source,
      namespaces: [],
      signal,
      nowMs: Date.now,
      sleep: settle,
      onChange: () => undefined,
    },
    selection: new TailSelection([{ kind: 'Pod' }]),
    journal: new TailJournal(io, false, false),
  });
  const running = replay.run();
  await settle();
  client.reset({ kind: 'broken', seenRevision: revision + 9, revision: 80 });
  assert.deepEqual([await running, replay.isComplete], [undefined, false]);
  assert.match(String(readBuffered(stderr)), /went back from [\d,]+ to 80/u);
});
