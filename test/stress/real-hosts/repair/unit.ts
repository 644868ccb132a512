/** Hosts whose etcd is a systemd unit. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallySucceeds } from '../../../support/eventually.js';
import { temporaryDirectory } from '../../../support/node-core/temporary-backend.js';
import { peerUrl, unitData } from '../../../support/real-hosts/etcd-unit.js';
import { hostTimeoutScale, type Lab, type RealHost } from '../../../support/real-hosts/lab.js';
import {
  assertDoubted,
  makeLeader,
  reboot,
  waitForFinding,
  waitUntilServing,
} from '../../../support/real-hosts/repair.js';
import { onThreeUnits, onUnit, type RepairCase } from './case.js';

const etcdctl = '/opt/judge/etcdctl';

const write = (host: RealHost, key: string): Promise<string> =>
  eventuallySucceeds(key, () => host.run(`${etcdctl} put /w/${key} marker-of-${key}`), hostTimeoutScale);

async function assertWrites(host: RealHost, ...expected: readonly string[]): Promise<void> {
  await waitUntilServing(host);
  const keys = await host.run(`${etcdctl} get /w/ --prefix --keys-only`);
  assert.deepEqual(keys.match(/(?<=^\/w\/).*/gmu), expected.toSorted(), `on ${host.name}`);
}

async function checkMembers({ hosts }: Lab, ...expected: readonly string[]): Promise<void> {
  for (const host of hosts) {
    await assertWrites(host, ...expected);
  }
  const members = await hosts[0].run(`${etcdctl} member list`);
  assert.equal(members.match(/started.*false$/gmu)?.length, 3, members);
}

export const unitCases: readonly RepairCase[] = [
  onUnit('unit-stopped', 'the unit is stopped and disabled', async ({ host, repair }) => {
    await write(host, 'first');
    await host.runAsRoot('systemctl disable --now etcd');
    await repair(host);
    await assertWrites(host, 'first');
  }),

  onUnit('unit-wrong-owner', 'root owns the data', async ({ host, repair }) => {
    await write(host, 'first');
    await host.runAsRoot(`systemctl stop etcd; chown -R root ${unitData}; systemctl start --no-block etcd`);
    await waitForFinding(host, /wrong-owner/u);
    await repair(host);
    await assertWrites(host, 'first');
  }),

  onUnit('unit-full-database', 'the database is full, and nothing compacts', async ({ host, repair }) => {
    await write(host, 'first');
    await host.run(`while head -c 1000000 /dev/zero | ${etcdctl} put /garbage; do :; done`);
    await waitForFinding(host, /nospace-alarm/u);
    assert.match(await repair(host), /--auto-compaction-retention=1h/u);
    await write(host, 'first');
  }),

  onUnit(
    'unit-damaged-wal',
    'a damaged WAL needs --new-cluster, and loses no write',
    async ({ host, repair }) => {
      await write(host, 'first');
      await write(host, 'damaged');
      await write(host, 'later');
      await host.runAsRoot(`
      wal=$(grep -l marker-of-damaged ${unitData}/member/wal/*.wal)
      offset=$(grep --text --byte-offset --only-matching --max-count 1 marker-of-damaged "$wal" | head -1 | cut -d: -f1)
      printf M | dd of="$wal" bs=1 seek="$offset" conv=notrunc`);
      await reboot(host);
      await waitForFinding(host, /damaged-wal/u);
      await repair(host, '--new-cluster');
      await assertWrites(host, 'first', 'damaged', 'later');
    },
  ),

  onUnit(
    'unit-encrypted-backup',
    '--from restores a backup that age has encrypted',
    async ({ t, host, repair }) => {
      await write(host, 'first');
      const identity = join(temporaryDirectory(t), 'identity');
      writeFileSync(identity, execFileSync('age-keygen', { stdio: 'pipe' }));
      const plain = await host.run(`${etcdctl} snapshot save plain.db >&2 && base64 plain.db && rm plain.db`);
      const encrypted = execFileSync('age', ['--encrypt', '--identity', identity], {
        input: Buffer.from(plain, 'base64'),
        maxBuffer: Number.POSITIVE_INFINITY,
      });
      await host.run('base64 -d > backup.db.age', encrypted.toString('base64'));
      await host.run('umask 077; cat > identity', readFileSync(identity, 'utf8'));
      await write(host, 'after-backup');
      await repair(host, '--from backup.db.age --identity identity');
      await assertWrites(host, 'first');
    },
  ),

  onUnit('unit-new-address', 'the host has a new address', async ({ host, repair }) => {
    await write(host, 'first');
    await reboot(host, '10.77.0.71');
    await repair(host);
    await assertWrites(host, 'first');
    assert.match(await host.run(`${etcdctl} member list`), /10\.77\.0\.71:2380/u);
  }),

  onThreeUnits('units-wiped-member', 'a wiped member joins again', async ({ lab, first, third, repair }) => {
    await write(first, 'first');
    await makeLeader(first, peerUrl(first));
    await third.runAsRoot(`systemctl stop etcd; rm -r ${unitData}/member; systemctl start --no-block etcd`);
    await waitForFinding(third, /empty-directory|lost-entries/u);
    await repair(third);
    await checkMembers(lab, 'first');
  }),

  onThreeUnits(
    'units-removed-member',
    'a removed member joins again',
    async ({ lab, first, second, repair }) => {
      await write(first, 'first');
      await eventuallySucceeds('m2 is removed', () => first.run('sudo etcdscope member remove m2 --yes'));
      await waitForFinding(second, /removed-member/u);
      await assertDoubted(second);
      await repair(second, `--confirm ${second.name}`);
      await checkMembers(lab, 'first');
    },
  ),

  onThreeUnits(
    'units-retired-member',
    'a retired host without data joins again only after a doubt',
    async ({ lab, first, second, repair }) => {
      await write(first, 'first');
      await eventuallySucceeds('m2 is removed', () => first.run('sudo etcdscope member remove m2 --yes'));
      await second.runAsRoot(`systemctl disable --now etcd; rm -r ${unitData}/member`);
      assert.match(await assertDoubted(second), /retired/u);
      await repair(second, `--confirm ${second.name}`);
      await checkMembers(lab, 'first');
    },
  ),

  onThreeUnits(
    'units-restore',
    '--from takes the cluster back, with one command on each host',
    async ({ lab, first, second, third, repair }) => {
      await write(first, 'first');
      await first.run('sudo etcdscope snapshot save /var/backups/etcd.db');
      await write(first, 'after-backup');
      await repair(first, '--from /var/backups/etcd.db');
      await waitUntilServing(first);
      await repair(second, `--join ${peerUrl(first)}`);
      await repair(third, `--join ${peerUrl(first)}`);
      await checkMembers(lab, 'first');
    },
  ),

  onThreeUnits(
    'units-lost-quorum',
    'a lost quorum needs --new-cluster, and then one command on each other host',
    async ({ lab, first, second, third, repair }) => {
      await write(first, 'first');
      await write(first, 'before-loss');
      for (const host of [second, third]) {
        await host.runAsRoot(`systemctl stop etcd; rm -r ${unitData}/member`);
      }
      await waitForFinding(first, /quorum-lost/u);
      await repair(first, '--new-cluster');
      await waitUntilServing(first);
      await repair(second, `--join ${peerUrl(first)}`);
      await repair(third, `--join ${peerUrl(first)}`);
      await checkMembers(lab, 'first', 'before-loss');
    },
  ),
];
