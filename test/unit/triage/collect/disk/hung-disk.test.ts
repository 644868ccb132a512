import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, readFile, symlink, writeFile } from 'node:fs/promises';
import type { TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { noChoices } from '../../../../../source/actions/repair/choices.js';
import { chooseRemedy, prepareRepair } from '../../../../../source/actions/repair/choose-remedy.js';
import { findMember } from '../../../../../source/etcd/connect/discovery/discover.js';
import { listLocalMembers } from '../../../../../source/etcd/connect/discovery/running/local-clusters.js';
import { isDiskHung } from '../../../../../source/host/disk-probe.js';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { collectGaps } from '../../../../../source/host/probe-budget.js';
import { noCommandFlags } from '../../../../../source/messages/command-flags.js';
import { findStuckThread } from '../../../../../source/triage/collect/disk/hung-disk.js';
import { examineHost } from '../../../../../source/triage/collect/host/examine-host.js';
import { addStartEvidence } from '../../../../../source/triage/collect/start/add-start.js';
import { nextText } from '../../../../../source/triage/result/finding.js';
import { tree } from '../../../../support/hosts/searching.js';
import { printGuide } from '../../../../support/printed-plans.js';
import { clusterOf, hostOf, membersOf } from '../../../../support/triage/cluster-evidence.js';
import { diagnoseEvidence } from '../../../../support/triage/diagnosis.js';
import { etcdProcess, formatStat } from '../../../../support/triage/kernel-files.js';
import { examinedHost } from '../../../../support/triage/local.js';
import { aloneAndDown, downWithQuorum } from '../../../../support/triage/start-causes.js';
import { test } from '../../../../support/untimed-test.js';

/** A host whose `dd` gets a SIGTERM, and blocks at its first call until `resume` is called. */
async function hangDisk(t: TestContext) {
  const { root, write } = await tree(t, {
    '/etc/systemd/system/etcd.service':
      '[Service]\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd --listen-client-urls=http://10.0.0.1:2379\n',
    '/var/lib/etcd/member/snap/db': '',
    '/var/lib/etcd/member/wal/0-0.wal': '',
  });
  await write({
    '/bin/dd': `#!/bin/sh\nkill -TERM $$\necho "$@" >> ${root}/calls\n[ -p ${root}/disk ] && cat ${root}/disk && rm ${root}/disk\n`,
  });
  await chmod(`${root}/bin/dd`, 0o755);
  execFileSync('mkfifo', [`${root}/disk`]);
  const path = process.env['PATH'];
  process.env['PATH'] = `${root}/bin:${path}`;
  t.after(() => Object.assign(process.env, { PATH: path }));
  assert.ok(await findMember(machineHostFiles(root)));
  const probe = () => isDiskHung(`${root}/var/lib/etcd/member/snap`, `${root}/var/lib/etcd/member/wal`);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { value: isHung } = await collectGaps(() => {
    const probing = probe();
    for (let second = 0; second < 8; second += 1) {
      t.mock.timers.tick(1_000);
    }
    return probing;
  }, 1);
  t.mock.timers.reset();
  assert.ok(isHung);
  const resume = async () => {
    await writeFile(`${root}/disk`, '');
    while (await probe()) {
      await setImmediate();
    }
  };
  return { root, write, resume };
}

test('no reader gets a path of the data while a read of it has not returned', async (t) => {
  const { root, resume } = await hangDisk(t);
  const host = machineHostFiles(root);
  const results = await Promise.allSettled([
    host.actualPath('/var/lib/etcd'),
    host.list('/var/lib/etcd/member/wal'),
    host.readEnd('/var/lib/etcd/member/snap/db', 1),
    host.actualPath('/var/lib/etcd-other'),
  ]);
  const [hasData, member] = [await host.exists('/var/lib/etcd/member'), await findMember(host)];
  await resume();
  assert.deepEqual(
    results.map((each) => (each.status === 'rejected' ? each.reason.code : 'read')),
    ['ETIMEDOUT', 'ETIMEDOUT', 'ETIMEDOUT', 'read'],
  );
  assert.ok(hasData && member, 'the member and its data must not seem to be gone');
  assert.deepEqual(await machineHostFiles(root).list('/var/lib/etcd/member/wal'), ['0-0.wal']);
  assert.match(await readFile(`${root}/calls`, 'utf8'), /^iflag=direct.*\/db\niflag=direct.*\/0-0\.wal\n/u);
});

for (const [state, cluster] of Object.entries({
  'is alone': aloneAndDown,
  'is silent next to a quorum': downWithQuorum,
  'still responds': clusterOf(membersOf(3)),
})) {
  test(`a disk that hangs is the headline, and nothing is restarted or replaced, if its member ${state}`, async (t) => {
    const { root, resume } = await hangDisk(t);
    const files = machineHostFiles(root);
    const configured = hostOf({ dataDirectory: '/var/lib/etcd' });
    const ports = { nowMs: () => 0, acceptsConnections: async () => true, isSwapInterrupted: assert.fail };
    const found = await examineHost(
      files,
      { ...cluster, ...examinedHost(configured) },
      ports as never,
    ).finally(resume);
    const task = { isThorough: true, signal: t.signal };
    const evidence = await addStartEvidence({ ...cluster, ...found }, undefined, () => assert.fail(), task);
    const examined = diagnoseEvidence(evidence);
    const { headline = assert.fail(), findings } = examined;
    assert.deepEqual([headline.code, headline.severity, headline.link], ['disk-hung', 'critical', 'host']);
    assert.match(nextText(headline, noCommandFlags), /restart cannot help/u);
    assert.doesNotMatch(
      findings.map((each) => nextText(each, noCommandFlags)).join(),
      /recover|rejoin|rescue/u,
    );
    for (const choices of [
      noChoices,
      { ...noChoices, isNewCluster: true },
      { ...noChoices, backup: 'a.db' },
    ]) {
      const context = prepareRepair(examined, { choices, directory: root, host: files, environment: {} });
      assert.equal((await chooseRemedy(context)).proposal, undefined);
    }
    assert.deepEqual(printGuide(evidence, noCommandFlags).ways, []);
  });
}

test('a thread is stuck if it stays in state D without running, unless a cgroup holds it', async (t) => {
  let nowMs = 0;
  const watch = async (wait: string, runsAt: (ms: number) => number, others = {}, state = 'D') => {
    const thread = () => ({
      '/proc/297/task/299/stat': formatStat(299, 'etcd', state),
      '/proc/297/task/299/schedstat': `28941063 17629390 ${runsAt(nowMs)}\n`,
      '/proc/297/task/299/wchan': wait,
    });
    const { root, write } = await tree(t, { ...etcdProcess, ...thread(), ...others });
    const startMs = nowMs;
    const pause = () => {
      nowMs += 1_000;
      return write(thread());
    };
    return [await findStuckThread(297, root, { nowMs: () => nowMs, pause }), nowMs - startMs];
  };
  assert.deepEqual(await watch('percpu_rwsem_wait', () => 506), ['percpu_rwsem_wait', 8_000]);
  assert.deepEqual(await watch('percpu_rwsem_wait', () => 506), ['percpu_rwsem_wait', 0], 'the next probe');
  assert.deepEqual(await watch('folio_wait_bit_common', (ms) => Math.floor(ms / 2_000)), [undefined, 2_000]);
  assert.deepEqual(await watch('futex_wait_queue', () => 1, {}, 'S'), [undefined, 0]);
  assert.deepEqual(await watch('mem_cgroup_handle_over_high', () => 2), [undefined, 0]);
  const frozen = {
    '/proc/297/cgroup': '6:freezer:/etcd\n',
    '/sys/fs/cgroup/freezer/etcd/freezer.self_freezing': '1\n',
  };
  assert.deepEqual(await watch('__refrigerator', () => 3, frozen), [undefined, 0]);
});

test('a process whose disk hangs gets its data directory from the mount tables', async (t) => {
  const { root, write, resume } = await hangDisk(t);
  await write({
    '/proc/7/stat': '7 (etcd) S 1',
    '/proc/7/status': 'Uid:\t0\t0\n',
    '/proc/7/cmdline': 'etcd\0--data-dir=/data\0',
    '/proc/7/environ': '',
    '/proc/7/mountinfo': '31 1 8:16 /etcd /data rw - ext4 /dev/sdb rw\n',
    '/proc/1/mountinfo': '30 1 8:16 / /var/lib rw - ext4 /dev/sdb rw\n',
    '/proc/1/ns/mnt': '',
    '/proc/7/ns/mnt': '',
  });
  await Promise.all([1, 7].map((pid) => symlink('net:[1]', `${root}/proc/${pid}/ns/net`)));
  const [etcd] = await listLocalMembers(machineHostFiles(root)).finally(resume);
  assert.equal(etcd?.dataDirectory, '/var/lib/etcd');
});
