import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { openTerminal, type Terminal } from '../../support/program/terminal.js';

const password = 'root-secret';

function inspector(t: TestContext, endpoint: string, user?: string): Terminal {
  const login = user === undefined ? [] : ['--user', user];
  const env = user === undefined ? {} : { ETCDCTL_PASSWORD: 'x', EDITOR: 'printf two >' };
  const flags = ['--endpoints', endpoint, '--write', ...login];
  const terminal = openTerminal(flags, { columns: 80, rows: 24, env });
  t.after(() => terminal.kill('SIGKILL'));
  return terminal;
}

test('etcd 3.6: the inspector follows changes of permissions', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword: password } });
  t.after(etcd.stop);
  const [endpoint = ''] = etcd.endpoints;
  await etcd.etcdctl('put', '/app/a', 'one');
  await etcd.etcdctl('put', '/ops/b', 'two');
  await etcd.etcdctl('role', 'add', 'app');
  await etcd.etcdctl('role', 'grant-permission', 'app', 'read', '/app/', '--prefix');
  await etcd.etcdctl('role', 'grant-permission', 'app', 'read', '/pub/a', '/pub/c');
  await etcd.etcdctl('user', 'add', 'ann:x');
  await etcd.etcdctl('user', 'grant-role', 'ann', 'app');
  const stranger = inspector(t, endpoint);
  const ann = inspector(t, endpoint, 'ann');

  await t.test('nobody is told that no member responds when a login is missing', async () => {
    await stranger.see('User:');
    stranger.type('\x1b');
    await stranger.unsee('User:');
    await stranger.see('○ not live');
    stranger.type('6');
    const screen = await stranger.see(
      /cluster[\s│]+requires[\s│]+a[\s│]+login,[\s│]+give[\s│]+--user[\s│]+NAME/u,
    );
    assert.doesNotMatch(screen, /no member responds/u);
    stranger.type('1');
  });

  await t.test('who may not write is told before an editor opens, and in place of a plan', async () => {
    await ann.see(/ a +one[\s\S]*only what this user may read/u);
    ann.type('j');
    await ann.see(/❯ +a +one/u);
    ann.type('v');
    await ann.see(/❯one/u);
    ann.type('e');
    await ann.see(/\/app\/a may not be changed by this user: ann may read \/app\/…/u);
    ann.type('\x1b[3~');
    await ann.see(/Delete refused/u);
    ann.type('\x1b');
    await ann.unsee(/Delete refused/u);
    ann.type('1');
  });

  await t.test('only root may defragment, and that is said before anything is confirmed', async () => {
    ann.type('6');
    await ann.see('❯Free space');
    ann.type('jj');
    await ann.see('❯Defragment');
    ann.type('\r');
    await ann.see(/only root may defragment: ann may read/u);
    ann.type('\x1b');
    await ann.unsee('only root');
    ann.type('1');
  });

  await t.test('the past of what may be read can be looked at', async () => {
    ann.type(':at 2');
    await ann.see(': at 2');
    ann.type('\r');
    await ann.see(/▲ as of rev 2 ─/u);
    ann.type(':at now');
    await ann.see(': at now');
    ann.type('\r');
    await ann.unsee(/▲ as of rev 2/u);
  });

  await t.test('the tree follows each range that the user may read', async () => {
    for (const key of ['/pub/secret', '/app/new', '/pub/b']) {
      await etcd.etcdctl('put', key, 'x');
    }
    const screen = await ann.see(/ new +x[\s\S]*\/pub\/ +1\b/u);
    assert.doesNotMatch(screen, /not live/u);
    await etcd.etcdctl('del', '/app/new');
    await ann.unsee(/ new +x/u);
  });

  await t.test('Watch and the search cover the readable ranges, and say so', async (sub) => {
    const second = inspector(sub, endpoint, 'ann');
    await second.see('only what this user may read');
    second.type('/');
    await second.see('search in key names');
    second.type('b');
    const screen = await second.see('searched all 2 keys');
    assert.match(screen, /\/pub\/b[\s\S]*covers only what this user may read: \/app\/…/u);
    second.type('\t');
    await second.see('No stored value contains this text');
    second.type('\x7f');
    await second.see('Type a part of a value');
    second.type('x');
    await second.see('/ x');
    second.type('\r');
    await second.see(/\/pub\/b[\s\S]*1 match · searched all 2 keys/u);
    ann.type('3');
    await ann.see(/Watch ─ only \/app\/….* live[\s\S]*\/pub\/b/u);
    ann.type('1');
  });

  await t.test('a role that is granted later shows everything, without a key', async () => {
    await etcd.etcdctl('role', 'grant-permission', 'app', 'readwrite', '', '--from-key');
    await ann.see(/\/ops\//u);
    await ann.unsee('not live');
    await etcd.etcdctl('put', '/zed', 'told live');
    await ann.see(/\/zed +told live/u);
  });

  await t.test('who may write now is shown the plan', async () => {
    await ann.see(/❯ +a +one/u);
    ann.type('v');
    await ann.see(/❯one/u);
    ann.type('e');
    await ann.see('Write /app/a');
    ann.type('\x1b');
    await ann.unsee('Write /app/a');
  });

  await t.test('authentication that is turned off lets in who had no login', async () => {
    await etcd.etcdctl('auth', 'disable');
    await stranger.see(/\/ops\//u);
    await stranger.unsee('not live');
  });
});
