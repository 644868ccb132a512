import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { maskSettings } from '../../../../../source/etcd/connect/discovery/shown-settings.js';
import { etcdVersions, findEtcd, haveEtcd } from '../../../../support/etcd/etcd-binaries.js';

const run = promisify(execFile);

/** Flags of etcd that may hold a secret or lead to one, and those of its old proxy and of tracing. */
const secretFlags = /token$|discovery|^proxy|distributed-tracing-/u;

for (const version of etcdVersions) {
  test(`a report shows the flags of etcd ${version} but those with secrets`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const { stdout, stderr } = await run(findEtcd(version)?.etcd ?? '', ['--help']);
    const flags = [...`${stdout}${stderr}`.matchAll(/^\s+--([a-z0-9-]+)/gmu)].map(([, name = '']) => name);
    assert.ok(flags.includes('quota-backend-bytes') && flags.length > 60);
    const shown = maskSettings(new Map(flags.map((name) => [name, 'hunter2'])));
    const hidden = [...shown].filter(([, value]) => value !== 'hunter2').map(([name]) => name);
    assert.deepEqual(hidden, flags.filter((name) => secretFlags.test(name)).toSorted());
  });
}

test('settings that etcd does not know are masked, and URLs lose their users', () => {
  const settings = new Map([
    ['root-password', 'hunter2'],
    ['listen-client-urls', 'https://ann:hunter2@10.0.0.1:2379,https://127.0.0.1:2379'],
    ['auth-token', 'jwt,priv-key=/etc/hunter2.pem'],
    ['heartbeat-interval', '250'],
  ]);
  assert.deepEqual(Object.fromEntries(maskSettings(settings)), {
    'auth-token': 'jwt',
    'heartbeat-interval': '250',
    'listen-client-urls': 'https://10.0.0.1:2379,https://127.0.0.1:2379',
    'root-password': '(set, but not shown)',
  });
});
