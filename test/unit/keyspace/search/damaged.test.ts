import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { putCommand } from '../../../../source/commands/change/put.js';
import { damagedCommand } from '../../../../source/commands/read/damaged.js';
import { duCommand } from '../../../../source/commands/read/du/command.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { connect } from '../../../support/etcd/connect.js';
import { etcdVersions, haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { entry, field, stored } from '../../../support/kubernetes/wire-writer.js';
import { runCommand, runCommandWith } from '../../../support/program/run-command.js';

const secret = stored('v1', 'Secret', field(1, field(1, 'db')), entry(2, 'password', 'hunter2'));
const key = '/registry/secrets/shop/db';

async function auditIn(t: TestContext): Promise<NodeJS.ProcessEnv> {
  const directory = await emptyFolder(t);
  return { XDG_STATE_HOME: directory };
}

for (const version of etcdVersions) {
  test(`etcd ${version}: the object that breaks kubectl is found, and put back by the line that is printed`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const client = connect(t, { endpoints: etcd.endpoints });
    const put = (name: string, value: Uint8Array) => client.kv.put({ key: Buffer.from(name), value });
    await put('/registry/configmaps/shop/app', stored('v1', 'ConfigMap', field(1, field(1, 'app'))));
    await put(key, secret);
    const sound = await runCommand(damagedCommand, etcd);
    assert.deepEqual([sound.code, sound.stdout], [0, '']);
    assert.match(sound.stderr, /^no damaged value: searched all 2 keys as of rev \d+\n/u);

    await put(key, secret.subarray(0, 30));
    await put('/registry/configmaps/shop/note', Buffer.from('a note'));
    const found = await runCommand(damagedCommand, etcd, '/registry/');
    assert.equal(found.code, 1);
    const [, note, , name, cause, next = ''] = found.stdout.split('\n');
    assert.match(note ?? '', /text, where an object should be; written at rev 5/u);
    assert.equal(name, key);
    assert.match(cause ?? '', /^ {2}damaged protobuf: .*; written at rev 4$/u);
    const json = await runCommand(damagedCommand, etcd, '/registry/secrets/', '-w', 'json');
    const { damaged, complete } = JSON.parse(json.stdout) as {
      damaged: { soundRevision: number }[];
      complete: boolean;
    };
    assert.deepEqual([damaged.map(({ soundRevision }) => soundRevision), complete], [[3], true]);

    const exact = await runCommand(duCommand, etcd, '/registry/', '--exact', '--yes');
    assert.match(
      exact.stderr,
      /^2 damaged values that .*\n.*note: text.*\n {2}\/registry\/secrets\/shop\/db: damaged/mu,
    );

    const typed = /etcdscope put (.*) --endpoints/u.exec(next)?.[1]?.split(' ') ?? [];
    const done = await runCommandWith(await auditIn(t), putCommand, etcd, ...typed, '--yes');
    assert.equal(done.code, 0, done.stderr);
    const { kvs } = await client.kv.range({ key: Buffer.from(key) });
    assert.deepEqual(Buffer.from(kvs[0]?.value ?? []), secret);
  });
}
