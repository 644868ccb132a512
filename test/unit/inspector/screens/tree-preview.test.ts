import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogHistory } from '../../../../node-core/offline/history/log-history.js';
import type { KvApi } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { noGaps } from '../../../../source/keyspace/history/log/past.js';
import { FakeHistory } from '../../../support/etcd/fake-history.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';

const compactedAt = 100;

function createCompactedClient(): FakeClient {
  const client = new FakeClient({ ...demoCluster, keys: { kept: '1' }, revision: compactedAt }).up();
  const { range, txn } = client.kv;
  const refuse = () => Promise.reject(new EtcdError('compacted', 'That revision is compacted.', 'compacted'));
  const isGone = (revision = 0) => revision > 0 && revision < compactedAt;
  const kv: KvApi = {
    ...client.kv,
    range: (request, options) => (isGone(request.revision) ? refuse() : range(request, options)),
    txn: (request, options) =>
      isGone(request.success?.[0]?.requestRange?.revision) ? refuse() : txn(request, options),
  };
  return Object.assign(client, { kv });
}

/** Only its older entries name the key `expired`. They are read once the test allows it. */
function createLog() {
  const store = new FakeHistory();
  store.put('kept', '1');
  store.put('expired', '2');
  const older = {
    ...Promise.withResolvers<void>(),
    isRead: false,
    signals: [] as (AbortSignal | undefined)[],
  };
  const history: LogHistory = {
    reach: async () => ({
      oldestRevision: 2,
      newestRevision: compactedAt,
      isWhole: false,
      base: undefined,
    }),
    async range(request, options) {
      if (request.isPreview !== true) {
        older.signals.push(options?.signal);
        await older.promise;
        older.isRead = true;
      }
      const response = await store.range({ ...request, revision: older.isRead ? 3 : 2 }, {});
      return older.isRead
        ? { response, gaps: noGaps }
        : { response, gaps: { ...noGaps, unnamedDeletions: 1 }, isPartial: true };
    },
    changes: async () => ({ revisions: [], holes: [], nextRevision: undefined }),
    marks: async () => [],
    close: async () => undefined,
  };
  return { history, older };
}

async function showMoment(screen: Screen, moment: string): Promise<void> {
  await screen.type(`:at ${moment}`);
  await screen.press('return');
  await screen.advance(1_000);
}

function onPreview(use: (screen: Screen, older: ReturnType<typeof createLog>['older']) => Promise<void>) {
  const { history, older } = createLog();
  return withScreen({ client: createCompactedClient(), openHistory: async () => history }, async (screen) => {
    await showMoment(screen, '50');
    assert.match(screen.frame, /PAST \(WAL, incomplete\).*kept.*history since rev 2/su);
    assert.doesNotMatch(screen.frame, /expired|may be missing/u);
    await use(screen, older);
  });
}

test('the tree of a moment is marked as incomplete until older entries have added their keys', async () => {
  await onPreview(async (screen, older) => {
    await showMoment(screen, '50');
    assert.match(screen.frame, /PAST \(WAL, incomplete\)/u);
    older.resolve();
    await screen.advance(1_000);
    await screen.advance(1_000);
    assert.match(screen.frame, /PAST \(WAL\):.*expired.*kept/su);
  });
});

test('a return to the present ends the reading of older entries', async () => {
  await onPreview(async (screen, older) => {
    await showMoment(screen, 'now');
    assert.ok(older.signals.length > 0 && older.signals.every((signal) => signal?.aborted));
    assert.doesNotMatch(screen.frame, /PAST/u);
  });
});

test('the notice that names the source of a moment keeps a warning about a backup', async () => {
  const { history } = createLog();
  const listeners: ((sentence: string) => void)[] = [];
  const open = async () => {
    listeners.pop()?.('old.db is damaged.');
    return history;
  };
  const openHistory = Object.assign(open, { onWarning: listeners.push.bind(listeners) });
  await withScreen({ client: createCompactedClient(), openHistory }, async (screen) => {
    await showMoment(screen, '50');
    assert.match(screen.frame, /history since rev 2.*old\.db/su);
  });
});

test('a time before the log begins is refused for the tree, and shows all changes in Watch', async () => {
  const { history, older } = createLog();
  older.resolve();
  await withScreen({ client: createCompactedClient(), openHistory: async () => history }, async (screen) => {
    await showMoment(screen, '9h');
    assert.match(screen.frame, /does not reach/u);
    await screen.type(':since 9h');
    await screen.press('return');
    await screen.advance(1_000);
    assert.match(screen.frame, /all of it is shown/u);
  });
});
