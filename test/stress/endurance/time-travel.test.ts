import assert from 'node:assert/strict';
import { test } from 'node:test';
import { haveEtcd, oldestAndNewest } from '../../support/etcd/etcd-binaries.js';
import { type RunningEtcd, startEtcd } from '../../support/etcd/start-etcd.js';
import { runProgram } from '../../support/program/run-program.js';
import { openShell } from '../../support/program/shell.js';

async function revisionOf(etcd: RunningEtcd): Promise<number> {
  const { header } = JSON.parse(await etcd.etcdctl('get', 'none', '-w', 'json')) as {
    header: { revision: number };
  };
  return header.revision;
}

const grouped = (count: number): string => count.toLocaleString('en');

/** A time zone in which it is about noon. Just after midnight a recent moment is of yesterday, and is shown with its day. */
function createNoonEnvironment(): Record<string, string> {
  const hours = new Date().getUTCHours() - 12;
  return { TZ: `Etc/GMT${hours < 0 ? hours : `+${hours}`}` };
}

/** Writes a Kubernetes Lease, as an API server with JSON storage does. */
async function renew(etcd: RunningEtcd, renewTime: Date): Promise<void> {
  const lease = {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: 'kube-controller-manager', namespace: 'kube-system' },
    spec: { holderIdentity: 'm1', renewTime: renewTime.toISOString().replace('Z', '000Z') },
  };
  await etcd.etcdctl('put', '/registry/leases/kube-system/kube-controller-manager', JSON.stringify(lease));
}

for (const version of oldestAndNewest) {
  test(`etcd ${version}: back to a revision, and to now when compaction overtakes it on a host without the log`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    await etcd.etcdctl('put', '/app/kept', 'as it was');
    await etcd.etcdctl('put', '/app/dropped', 'x');
    const then = await revisionOf(etcd);
    await etcd.etcdctl('put', '/app/kept', 'as it is');
    await etcd.etcdctl('del', '/app/dropped');

    const shell = await openShell(t, ['--endpoints', etcd.endpoints[0] ?? ''], {
      env: { ETCDSCOPE_ROOT: etcd.directory },
    });
    await shell.see('● healthy');
    await shell.see(/❯▾ \/app\/ +1/u);
    await shell.see(/kept +as it is/u);
    shell.type('j');
    await shell.see('as it is');

    shell.type(`:at ${then}\r`);
    await shell.see(`▲ PAST: rev ${grouped(then)}`);
    await shell.see(new RegExp(`Keys ─ ▲ as of rev ${grouped(then)} ─ /app/`, 'u'));
    await shell.see('dropped');
    await shell.see('as it was');
    await etcd.etcdctl('put', '/app/later', 'x');
    shell.type('3');
    await shell.see(/\+ \/app\/later/u);
    shell.type('1');
    await shell.see(/dropped +x/u);
    assert.doesNotMatch(shell.screen(), /│ +later/u, 'the tree stands still');

    shell.type('6\r');
    await shell.see(/The screen shows the past/u);
    shell.type('1');
    await shell.unsee('The screen shows the past');
    shell.type('\x1b');
    await shell.unsee('PAST');
    await shell.see(/later +x/u);
    await shell.see('as it is');
    await shell.unsee(/dropped +x/u);

    shell.type(`:since ${then}\r`);
    await shell.see(new RegExp(`watching from rev ${then} on, up to rev 6 read again`, 'u'));
    await shell.see(/earlier +~ \/app\/kept +as it was→is/u);
    await shell.see(/earlier +− \/app\/dropped/u);
    await etcd.etcdctl('put', '/app/later', 'y');
    await shell.see(/ \d\d:\d\d:\d\d +~ \/app\/later +x→y/u);
    shell.type('1');

    shell.type(':at -4\r');
    await shell.see('▲ PAST');
    await etcd.etcdctl('compact', String(await revisionOf(etcd)));
    shell.type('r');
    await shell.see(/was compacted and cannot be read any more\. The current data is shown instead/u);
    await shell.unsee('PAST');
    await shell.see(/later +y/u);
    await shell.see(/rev 7…7/u);

    shell.type(`:at ${then}\r`);
    await shell.see(/is compacted; the oldest that can be read is/u);
    shell.type(`:at ${Math.floor(Date.now() / 1_000)}\r`);
    await shell.see(/is the Unix time of/u);
    await shell.unsee('PAST');
    shell.type('\x03');
    assert.equal(await shell.backInShell(), 0);
  });

  test(`etcd ${version}: past the compaction, with the log of this host`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    await etcd.etcdctl('put', '/app/kept', 'as it was');
    await etcd.etcdctl('put', '/app/lost', 'x');
    await etcd.etcdctl('put', '/app/kept', 'as it is');
    await etcd.etcdctl('del', '/app/lost');
    await etcd.etcdctl('compact', '5');

    const shell = await openShell(t, ['--endpoints', etcd.endpoints[0] ?? '']);
    await shell.see(/kept +as it is/u);
    shell.type('j');
    await shell.see('as it is');
    shell.type(':at 3\r');
    await shell.see('▲ PAST (WAL): rev 3');
    await shell.see(/history since .+, from this host's WAL/u);
    await shell.see(/lost +x/u);
    await shell.see('as it was');
    shell.type(':at now\r');
    await shell.unsee('PAST');
    await shell.see('as it is');
    shell.type('2h');
    await shell.see(/1 of 2 .*history is complete/u);
    shell.type(':since 2\r');
    await shell.see(/>\d\d:\d\d.* ~ \/app\/kept +as it was→is/u);
    await shell.see(/− \/app\/lost/u);
    await etcd.etcdctl('put', '/app/later', 'y');
    await shell.see(/ \d\d:\d\d:\d\d +\+ \/app\/later/u);
    shell.type('\x03');
    assert.equal(await shell.backInShell(), 0);
  });

  test(`etcd ${version}: back to a time that a Kubernetes Lease tells`, async (t) => {
    if (!haveEtcd(t, version)) {
      return;
    }
    const etcd = await startEtcd({ version });
    t.after(etcd.stop);
    const minute = 60_000;
    const now = Date.now();
    for (let ago = 40; ago >= 1; ago -= 1) {
      await renew(etcd, new Date(now - ago * minute));
      if (ago === 22) {
        await etcd.etcdctl('put', '/app/state', 'before');
      }
      if (ago === 21) {
        await etcd.etcdctl('put', '/app/state', 'after');
      }
    }
    const shell = await openShell(t, ['--endpoints', etcd.endpoints[0] ?? ''], {
      env: createNoonEnvironment(),
    });
    await shell.see('● healthy');
    await shell.see(/\/app\/ +1/u);
    shell.type('\r');
    await shell.see(/state +after/u);
    shell.type('j');
    await shell.see('after');
    // The value was changed between two renewals of the Lease.
    const between = new Date(now - 20.25 * minute).toISOString().replace(/\.\d+/u, '');
    shell.type(`:at ${between}\r`);
    await shell.see(/▲ PAST: rev \d+, \d\d:\d\d:\d\d, 2\dm ago/u);
    await shell.see('before');
    shell.type(':at 2h\r');
    await shell.see(/The history does not reach/u);
    shell.type('\x03');
    assert.equal(await shell.backInShell(), 0);
  });
}

test('tree and get at a revision and at a time, on the command line', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  const run = (...args: readonly string[]) =>
    runProgram([...args, '--endpoints', etcd.endpoints[0] ?? ''], { env: createNoonEnvironment() });
  const now = Date.now();
  for (const ago of [30, 20, 10]) {
    await renew(etcd, new Date(now - ago * 60_000));
    await etcd.etcdctl('put', `/app/${ago}`, String(ago));
  }
  const at20 = 5;
  assert.equal((await run('tree', '/app/')).stdout, '10\n20\n30\n');
  assert.equal((await run('tree', '/app/', '--rev', String(at20))).stdout, '20\n30\n');
  const past = await run('tree', '/app/', '--at', new Date(now - 20 * 60_000 + 5_000).toISOString());
  assert.equal(past.stdout, '30\n');
  assert.match(past.stderr, /^as of rev 4, \d\d:\d\d:\d\d, 20m ago$/mu);
  assert.equal((await run('get', '/app/20', '--rev', String(at20), '--print-value-only')).stdout, '20\n');
  const tooOld = ['get', '/app/20', '--at', '@1', '--endpoints', etcd.endpoints[0] ?? ''];
  assert.match(
    (await runProgram(tooOld, { env: { TZ: 'UTC' } })).stderr,
    /The history does not reach 1970-01-01 00:00:01: .* its first known time is/u,
  );
  assert.equal((await run('tree', '/app/', '--at', 'soon')).code, 64);
  assert.equal((await run('tree', '/app/', '--at', '1m', '--rev', '3')).code, 64);
  await etcd.etcdctl('compact', '6');
  assert.equal((await run('tree', '/app/', '--rev', String(at20))).stdout, '20\n30\n');
  const elsewhere = (...args: readonly string[]) =>
    runProgram([...args, '--endpoints', etcd.endpoints[0] ?? ''], {
      env: { ETCDSCOPE_ROOT: etcd.directory },
    });
  const gone = await elsewhere('tree', '/app/', '--rev', String(at20));
  assert.equal(gone.code, 1);
  assert.match(
    gone.stderr,
    /Revision 5 is compacted\. No write-ahead log .* on a member's host, or give --file/u,
  );
  assert.match(
    (await elsewhere('tree', '/app/', '--at', '25m')).stderr,
    /is compacted: .* No write-ahead log/u,
  );
});
