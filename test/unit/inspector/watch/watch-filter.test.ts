import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  chooseFolds,
  judgeEntry,
  showAll,
  type WatchFilter,
} from '../../../../source/keyspace/watch/filter.js';
import { parseTerms } from '../../../../source/keyspace/watch/filter-terms.js';
import {
  findLastShown,
  findNextShown,
  IncrementalFilter,
  readChange,
} from '../../../../source/keyspace/watch/incremental-filter.js';
import type { LogEntry, LoggedChange } from '../../../../source/keyspace/watch/log-entry.js';
import { WatchLog } from '../../../../source/keyspace/watch/watch-log.js';
import { change } from '../../../support/inspector/changes.js';
import { field, int, stored } from '../../../support/kubernetes/wire-writer.js';

function filterOf(text: string, more: Partial<WatchFilter> = {}): WatchFilter {
  const { terms } = parseTerms(text);
  assert.ok(terms !== undefined, `${text} is a filter`);
  return { ...showAll, text, terms, ...more };
}

const problemOf = (text: string): string => {
  const parsed = parseTerms(text);
  assert.ok(parsed.terms === undefined, `${text} is no filter`);
  return parsed.problem;
};

const passes = (entry: LogEntry, filter: WatchFilter): boolean =>
  judgeEntry(entry, filter, readChange) === 'shown';

/** Returns a pod in this phase. Its managedFields have these managers, each with the second of its write. */
function pod(phase: string, ...managers: readonly (readonly [string, number])[]): Buffer {
  const entries = managers.map(([name, second]) =>
    field(17, field(1, name), field(2, 'Update'), field(4, int(1, 1_780_000_000 + second))),
  );
  return stored('v1', 'Pod', field(1, field(1, 'web-1'), ...entries), field(2), field(3, field(1, phase)));
}

function logOf(...entries: readonly LogEntry[]): WatchLog {
  const log = new WatchLog({ entries: 10_000, bytes: 100_000_000 });
  for (const entry of entries) {
    log.push(entry);
  }
  return log;
}

function createFilter(log: WatchLog, filter: WatchFilter): IncrementalFilter {
  const incrementalFilter = new IncrementalFilter(log, filter);
  incrementalFilter.judgeEntries();
  return incrementalFilter;
}

test('node: finds the pods of a node in Watch, and is only text for the command watch', () => {
  const onNode = (nodeName: string, type: LoggedChange['type'] = 'created'): LoggedChange => {
    const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', spec: { nodeName } }));
    const values = type === 'deleted' ? { before: value } : { head: value, after: value };
    return { ...change('/registry/pods/shop/web', 1, type), ...values };
  };
  const changes = [onNode('a'), onNode('ab'), onNode('a.example', 'deleted'), change('/locks/node:a', 2)];
  const find = (text: string) => findLastShown(createFilter(logOf(...changes), filterOf(text)), 3, 4);
  assert.deepEqual(find('node:a'), [0, 2, 3]);
  assert.deepEqual(find('!node:a'), [1]);
  assert.deepEqual(find('node:ab,c'), [1]);
  assert.deepEqual(
    changes.map((each) => passes(each, filterOf('node:a'))),
    [false, false, false, true],
  );
});

test('Watch finds every word of a row, and the command watch only keys and descriptions', () => {
  const before = pod('Pending', ['kubelet', 1]);
  const written = {
    ...change('/registry/pods/default/web', 4_567),
    before,
    after: pod('Running', ['kubelet', 2]),
  };
  const head = Buffer.from('hello');
  const plain = { ...change('/greeting', 9, 'created'), head, after: head, size: 5 };
  const node = change('/registry/minions/a', 8, 'deleted');
  const entries = [written, plain, node];
  for (const [text, shown] of [
    ['by kubelet', [0]],
    ['4,567', [0]],
    ['456', []],
    ['hello', [1]],
    ['nodes', [2]],
  ] as const) {
    assert.deepEqual(findLastShown(createFilter(logOf(...entries), filterOf(text)), 2, 3), shown, text);
    assert.ok(!entries.some((entry) => passes(entry, filterOf(text))), text);
  }
});

describe('a filter of the log', () => {
  const web = change('/registry/pods/default/Web-1', 2, 'created');
  const limits = change('/config/limits', 3);
  const gone = change('/registry/pods/shop/web-1', 4, 'deleted');
  const ingress = change('/registry/ingress/default/web', 5);
  const widget = change('/registry/acme.io/widgets/default/w', 6);
  const all = [web, limits, gone, ingress, widget];
  const shown = (text: string): readonly number[] =>
    all.filter((entry) => passes(entry, filterOf(text))).map(({ revision }) => revision);

  test('takes words of the key, small letters matching capitals too', () => {
    assert.deepEqual(shown('web'), [2, 4, 5]);
    assert.deepEqual(shown('Web'), [2]);
    assert.deepEqual(shown('web shop'), [4]);
    assert.deepEqual(shown('-web'), [3, 6]);
  });

  test('takes the filters of k9s', () => {
    assert.deepEqual(shown('!web'), [3, 6]);
    assert.deepEqual(shown('limits|shop'), [3, 4]);
    assert.deepEqual(shown('!limits|shop'), [2, 5, 6]);
    assert.deepEqual(shown('!kind:pods'), [3, 5, 6]);
    assert.deepEqual(shown('kind:widget|ing'), [5, 6]);
    assert.deepEqual(shown('kind:widget|kind:ing'), [5, 6]);
  });

  test('selects by the labels before or after the change', () => {
    const labelled = (app: string) =>
      stored('v1', 'Pod', field(1, field(1, 'a'), field(11, field(1, 'app'), field(2, app))));
    const key = '/registry/pods/shop/a';
    const entries = [
      { ...change(key, 1, 'created'), after: labelled('web') },
      { ...change(key, 2, 'updated'), before: labelled('web'), after: labelled('cart') },
      { ...change(key, 3, 'deleted'), before: labelled('cart'), after: undefined },
      change('/config/app=web', 4),
    ];
    const of = (text: string) =>
      entries.filter((each) => passes(each, filterOf(text))).map(({ revision }) => revision);
    assert.deepEqual(of('-l app=web'), [1, 2]);
    assert.deepEqual(of('-l app notin (web, db) type:put'), [2]);
    assert.deepEqual(of('app=web'), [1, 2, 4], 'a key with this text is still found');
    const sealed = { ...change(key, 5, 'created'), after: Buffer.from('k8s:enc:aescbc:v1:key1:xxxx') };
    assert.equal(judgeEntry(sealed, filterOf('-l app=web'), readChange), 'unchecked');
    assert.match(problemOf('-l app in (web'), /is not a label selector/);
  });

  test('takes kinds as kubectl names them', () => {
    assert.deepEqual(shown('kind:pods'), [2, 4]);
    assert.deepEqual(shown('kind:Pod'), [2, 4]);
    assert.deepEqual(shown('kind:po,ing'), [2, 4, 5]);
    assert.deepEqual(shown('kind:widget'), [6]);
    assert.deepEqual(shown('-kind:pods'), [3, 5, 6]);
  });

  test('takes namespaces and types, all of which must hold', () => {
    assert.deepEqual(shown('ns:default'), [2, 5, 6]);
    assert.deepEqual(shown('ns:default kind:pods'), [2]);
    assert.deepEqual(shown('type:delete'), [4]);
    assert.deepEqual(shown('type:create,delete'), [2, 4]);
    assert.deepEqual(shown('type:put'), [2, 3, 5, 6]);
  });

  test('knows objects below another root by their values, those that are gone too', () => {
    const entry = { ...change('/a/k8s/pods/shop/web-1', 7), head: pod('Running') };
    const deleted = { ...change('/a/k8s/pods/shop/web-1', 8, 'deleted'), before: pod('Running') };
    const other = change('/a/k8s/pods/shop/web-1', 9);
    const of = (text: string) =>
      [entry, deleted, other].filter((each) => passes(each, filterOf(text))).map(({ revision }) => revision);
    assert.deepEqual(of('kind:pods'), [7, 8]);
    assert.deepEqual(of('ns:shop'), [7, 8]);
  });

  test('finds the words that the log shows', () => {
    const old = pod('Running', ['kubelet', 1]);
    const crashed = pod('CrashLoopBackOff', ['kubelet', 2]);
    const entry = { ...change('/registry/pods/shop/api-1', 9, 'updated'), before: old, after: crashed };
    for (const text of ['CrashLoopBackOff', 'crashloop', 'status', 'api status', '-Pending']) {
      assert.ok(passes(entry, filterOf(text)), text);
    }
    for (const text of ['crashLoop', 'Pending', '-status']) {
      assert.ok(!passes(entry, filterOf(text)), text);
    }
  });

  test('takes patterns of keys', () => {
    assert.deepEqual(shown('re:^/registry/(pods|ingress)/default/'), [2, 5]);
    assert.deepEqual(shown('re:WEB'), []);
    assert.deepEqual(shown('re:web-\\d$'), [2, 4]);
  });

  test('says what is wrong with it', () => {
    assert.match(problemOf('re:(a'), /^in re:\(a, missing closing \)/);
    assert.match(problemOf('re:(?=a)'), /unsupported/);
    assert.match(problemOf('type:gone'), /put, create, update, delete/);
  });

  test('takes half-typed words for nothing yet', () => {
    assert.deepEqual(shown('kind:'), [2, 3, 4, 5, 6]);
    assert.deepEqual(shown('re:'), [2, 3, 4, 5, 6]);
    assert.deepEqual(shown('-'), [2, 4]);
  });

  test('never hides what happened to the watch itself', () => {
    assert.ok(
      passes({ kind: 'cut', atMs: 0, reason: '' }, filterOf('nothing has this', { types: 'deletes' })),
    );
  });

  test('finds writers by what managedFields gained', () => {
    const by = (before: Buffer | undefined, after: Buffer | undefined, text: string): boolean => {
      const type = after === undefined ? 'deleted' : before === undefined ? 'created' : 'updated';
      return passes({ ...change('/registry/pods/a/b', 9, type), before, after }, filterOf(text));
    };
    const old = pod('Running', ['kube-scheduler', 1]);
    assert.ok(by(old, pod('Running', ['kube-scheduler', 1], ['kubelet', 2]), 'by:kubelet'));
    assert.ok(!by(old, pod('Running', ['kube-scheduler', 1], ['kubelet', 2]), 'by:scheduler'));
    assert.ok(by(old, pod('Running', ['kube-scheduler', 3], ['kubelet', 2]), 'by:scheduler'));
    assert.ok(by(old, old, 'by:nobody'));
    assert.ok(by(undefined, old, 'by:kubelet,kube-scheduler'));
    assert.ok(by(old, undefined, 'by:nobody'));
  });
});

describe('noise', () => {
  const renewed = { ...change('/registry/leases/kube-system/n1', 5), noise: 'leases' };

  test('is folded, but not what is watched on purpose', () => {
    assert.ok(!passes(renewed, { ...showAll, folds: chooseFolds('') }));
    assert.ok(!passes(renewed, { ...showAll, folds: chooseFolds('/registry/') }));
    assert.ok(passes(renewed, showAll));
    const ofLeases = ['/registry/leases', '/registry/leases/', '/registry/leases/kube-system/'];
    for (const prefix of [...ofLeases, '/a/k8s/leases', '/a/k8s/leases/', '/a/k8s/leases/kube-system/']) {
      assert.ok(passes(renewed, { ...showAll, folds: chooseFolds(prefix) }), prefix);
    }
  });

  test('is shown of the key that is followed', () => {
    assert.ok(passes(renewed, { ...showAll, folds: chooseFolds(''), followed: renewed.key }));
    assert.ok(!passes(renewed, { ...showAll, followed: 'another' }));
  });
});

describe('an incremental filter', () => {
  const keys = (count: number): readonly LoggedChange[] =>
    Array.from({ length: count }, (_, index) =>
      change(index % 2 === 0 ? `/a/${index}` : `/b/${index}`, index),
    );

  test('finds what is shown, and its neighbours', () => {
    const incrementalFilter = createFilter(logOf(...keys(6)), filterOf('/b/'));
    assert.deepEqual(findLastShown(incrementalFilter, 5, 10), [1, 3, 5]);
    assert.deepEqual(findLastShown(incrementalFilter, 4, 1), [3]);
    assert.equal(findNextShown(incrementalFilter, 4, -1), 3);
    assert.equal(findNextShown(incrementalFilter, 4, 1), 5);
    assert.equal(findNextShown(incrementalFilter, 6, 1), undefined);
    assert.equal(incrementalFilter.filtered, 3);
  });

  test('counts what it hides of what is kept, not of what is gone', () => {
    const log = new WatchLog({ entries: 4, bytes: 100_000 });
    const incrementalFilter = createFilter(log, filterOf('/b/'));
    for (const entry of keys(11)) {
      log.push(entry);
      incrementalFilter.judgeEntries();
    }
    assert.deepEqual([log.first, log.next], [7, 11]);
    assert.deepEqual(findLastShown(incrementalFilter, 10, 10), [7, 9]);
    assert.equal(incrementalFilter.filtered, 2);
  });

  test('does a part at a time, the newest first, and says how much waits', () => {
    const value = pod('Running', ['kubelet', 1], ['padding'.repeat(1_500), 1]);
    const log = logOf();
    for (let revision = 0; revision < 200; revision += 1) {
      log.push({ ...change('/registry/pods/a/b', revision, 'created'), after: value });
    }
    const incrementalFilter = createFilter(log, filterOf('-by:nobody'));
    assert.ok(
      incrementalFilter.behind > 0 && incrementalFilter.behind < 200,
      `behind by ${incrementalFilter.behind}`,
    );
    assert.ok(incrementalFilter.isShown(199) && !incrementalFilter.isShown(0));
    for (let looks = 0; incrementalFilter.behind > 0; looks += 1) {
      assert.ok(looks < 100, 'it comes to an end');
      incrementalFilter.judgeEntries();
    }
    assert.equal(findLastShown(incrementalFilter, 199, 1_000).length, 200);
  });

  test('says what left the log before it was looked at', () => {
    const log = new WatchLog({ entries: 10, bytes: 100_000 });
    const incrementalFilter = createFilter(log, filterOf('/b/'));
    for (const entry of keys(25)) {
      log.push(entry);
    }
    incrementalFilter.judgeEntries();
    assert.equal(incrementalFilter.unseen, 15);
    assert.equal(incrementalFilter.behind, 0);
    assert.deepEqual(findLastShown(incrementalFilter, 24, 10), [15, 17, 19, 21, 23]);
  });
});

test('a filter that needs an encrypted value does not count its change as a mismatch', () => {
  const value = Buffer.from('k8s:enc:aescbc:v1:key1:abcdef');
  const sealed: LogEntry = { ...change('/registry/pods/shop/web', 5), head: value, after: value };
  const verdicts = ['by:kubelet', 'Running', 'web', '-web', 'ns:other Running'].map((text) =>
    judgeEntry(sealed, filterOf(text), readChange),
  );
  assert.deepEqual(verdicts, ['unchecked', 'unchecked', 'shown', 'filtered', 'filtered']);
});
