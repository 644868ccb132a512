import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PutRequest, RequestOp } from '../../../proto/generated/etcdserverpb.js';
import { getCommand } from '../../../source/commands/read/get.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { runCommand } from '../../support/program/run-command.js';

const keys = ['/a/', '/a/b/', '/b-', 'Z', 'm'].flatMap((stem) => [
  stem,
  ...Array.from({ length: 1_500 }, (_, index) => `${stem}${index}`),
]);

/** Most end inside a directory, and have more keys than the first response. */
const ranges = [
  ['/a/7'],
  ['--prefix', ''],
  ['--prefix', '/a/'],
  ['--prefix', '/a/1'],
  ['--from-key', '/a/b/77'],
  ['/a/3', '/a/b/5'],
  ['/a/', '/b'],
  ['/a/b/1499', 'm2'],
  ['m', 'Z'],
];
const options = [[], ['--limit=129'], ['--limit=2001', '--consistency=l'], ['--rev=40'], ['--keys-only']];

// From 3.7 on, a stream reads the rest of a range. Before, a listing does.
for (const version of ['3.4', '3.6', '3.7'] as const) {
  test(`etcd ${version}: get prints any range as etcdctl does`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    for (let at = 0; at < keys.length; at += 100) {
      const puts = keys
        .slice(at, at + 100)
        .map((key) => PutRequest.create({ key: bytes(key), value: bytes(`of ${key}`) }));
      await client.kv.txn({ success: puts.map((requestPut) => RequestOp.create({ requestPut })) });
    }
    for (const args of ranges.flatMap((range) => options.map((more) => [...range, ...more]))) {
      const { stdout } = await runCommand(getCommand, etcd, ...args);
      // With --keys-only, etcdctl prints an empty line for each value.
      const expected = (await etcd.etcdctl('get', ...args)).replaceAll('\n\n', '\n');
      assert.ok(
        stdout === expected,
        `get ${args.join(' ')}: ${stdout.length} characters, not ${expected.length}`,
      );
    }
  });
}
