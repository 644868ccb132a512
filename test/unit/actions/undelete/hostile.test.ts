import assert from 'node:assert/strict';
import { test } from 'node:test';
import { undeleteCommand } from '../../../../source/commands/change/undelete/command.js';
import { connect } from '../../../support/etcd/connect.js';
import { haveEtcd } from '../../../support/etcd/etcd-binaries.js';
import { nasty, values } from '../../../support/etcd/hostile-cluster.js';
import { startEtcd } from '../../../support/etcd/start-etcd.js';
import { unseenCharacter } from '../../../support/nasty-text.js';
import { runCommand } from '../../../support/program/run-command.js';

test('whatever was deleted, the output is safe for a terminal, and damaged values are named', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  for (const [name, value] of Object.entries(values)) {
    for (const key of [
      `/registry/configmaps/shop/${name}`,
      `/registry/${nasty}/${name}`,
      `/app/${nasty}${name}`,
    ]) {
      await client.kv.put({ key: Buffer.from(key), value });
    }
  }
  await client.kv.deleteRange({ key: Buffer.from('/'), rangeEnd: Buffer.from('0') });
  const prefix = ['--prefix', '/'];
  for (const argv of [[], ['--dry-run'], ['--all'], ['-w', 'json'], ['--keys', '--dry-run']]) {
    const { stdout, stderr } = await runCommand(undeleteCommand, etcd, ...prefix, ...argv);
    const shown = `${stdout}${stderr}`.replaceAll('\n', '');
    assert.doesNotMatch(shown, unseenCharacter, argv.join(' '));
    assert.match(shown, /configmaps\/shop\/broken/u);
  }
});
