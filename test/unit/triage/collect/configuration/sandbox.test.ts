import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { symlink } from 'node:fs/promises';
import { machineHostFiles } from '../../../../../source/host/host-files.js';
import { formatFacts } from '../../../../../source/triage/evidence/facts.js';
import type { HostTree } from '../../../../support/hosts/host-tree.js';
import { examineHost, listCommandLines } from '../../../../support/hosts/service-host.js';
import { createYamlHost, directoryKeys } from '../../../../support/hosts/yaml-host.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { seededRandom, testSeed } from '../../../../support/seeded-random.js';
import { test } from '../../../../support/untimed-test.js';

const examine = ({ root }: HostTree) => examineHost(machineHostFiles(root));

const strict = 'ProtectSystem=strict\n';

/** The settings, the data directory, and the line of the unit that is at fault. Source: systemd.exec(5). */
const cases: readonly (readonly [service: string, directory: string, line?: number])[] = [
  [strict, '/srv/etcd', 2],
  [strict, "/srv/etcd's data", 2],
  [`${strict}ReadWritePaths=/srv`, '/srv/etcd'],
  [`${strict}ReadWriteDirectories=-/gone /srv/etcd/`, '/srv/etcd'],
  [`${strict}ReadWritePaths=/srv/etcd`, '/srv/etcd-2', 2],
  [`${strict}ReadWritePaths=/srv\nReadWritePaths=`, '/srv/etcd', 2],
  [`${strict}ReadWritePaths=/srv /gone`, '/srv/etcd', 3],
  [`${strict}ReadWritePaths=/gone`, '/srv/etcd', 3],
  [`${strict}StateDirectory=%p`, '/var/lib/etcd'],
  [`${strict}ProtectSystem=no`, '/srv/etcd'],
  ['ProtectSystem=true', '/etc/data'],
  ['ProtectSystem=full', '/etc/data', 2],
  ['DynamicUser=yes', '/srv/etcd', 2],
  ['ProtectHome=true\nReadWritePaths=/home/etcd', '/home/etcd', 2],
  ['ProtectHome=read-only\nReadWritePaths=/home/etcd', '/home/etcd'],
  ['ProtectHome=tmpfs', '/home/etcd', 2],
  ['PrivateTmp=on', '/var/tmp/etcd', 2],
  ['ReadOnlyPaths=/etc /srv/etcd', '/srv/etcd', 2],
  ['InaccessiblePaths=/etc/etcd', '/srv/etcd', 2],
  ['TemporaryFileSystem=/srv:ro', '/srv/etcd', 2],
];

for (const [service, directory, line] of cases) {
  test(`${JSON.stringify(service)} ${line === undefined ? 'allows' : 'needs a drop-in for'} ${directory}`, async (t) => {
    const host = await createYamlHost(t, `data-dir: ${directory}`, service);
    await host.write({ [`${directory}/member/wal/0.wal`]: '' });
    if (line !== undefined) {
      const found = await examine(host);
      assert.deepEqual(
        found.causes.map(({ id }) => id),
        ['unit-sandbox'],
      );
      assert.ok(
        formatFacts(found.causes[0]?.evidence).includes(`etcd.service:${line}`),
        formatFacts(found.causes[0]?.evidence),
      );
      const script = listCommandLines(found)
        .filter((command) => !command.startsWith('systemctl'))
        .join('\n');
      execFileSync('sh', ['-ec', script.replaceAll('/etc/systemd', 'etc/systemd')], { cwd: host.root });
    }
    assert.deepEqual((await examine(host)).causes, []);
  });
}

test('a link is judged by its target', async (t) => {
  const host = await createYamlHost(t, 'data-dir: /etc/data', `${strict}ReadWritePaths=/etc`);
  await symlink('../srv/etcd', `${host.root}/etc/data`);
  assert.match(listCommandLines(await examine(host)).join(), /ReadWritePaths=\/srv\/etcd/u);
});

test('no drop-in is printed for a path with a control character, which the command would spell differently', async (t) => {
  const host = await createYamlHost(t, directoryKeys, `${strict}ReadWritePaths=/srv/etcd /gone\u001b`);
  const found = await examine(host);
  assert.deepEqual([found.causes.map(({ id }) => id), listCommandLines(found)], [['unit-sandbox'], []]);
});

test('a drop-in for all services can turn the sandbox off', async (t) => {
  const host = await createYamlHost(t, directoryKeys, strict);
  await host.write({ '/run/systemd/system/service.d/lxc.conf': '[Service]\nProtectSystem=no\n' });
  assert.deepEqual((await examine(host)).causes, []);
});

/** A check that throws is listed as unchecked, with the error's message. Damage to these files explains only these reasons. */
const expectedReasons = [
  /^addresses and ports: this process may not be in the host's network namespace$/u,
  /^the sandbox of etcd\.service: it has another root directory, or a specifier in a path$/u,
  /^mounts and owner of the data: this host's files name no data directory$/u,
];

test('no check fails on a damaged unit, environment file or configuration file', async (t) => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const pieces = [...' =[(%\\:/-+#"\'\n\u001b\u202e'];
  const damage = (text: string, at = random.below(text.length)) =>
    `${text.slice(0, at)}${random.pick(pieces)}${text.slice(at + random.below(3))}`;
  for (let round = 0; round < Number(process.env['ETCDSCOPE_SEEDS'] ?? scaleRounds(15)); round += 1) {
    const service = damage(`${strict}ReadWritePaths=/srv/etcd "/a b"\nBindPaths=/a:/b`);
    const host = await createYamlHost(t, damage(directoryKeys), `EnvironmentFile=/env\n${service}`);
    await host.write({ '/env': damage(damage('A="a" # b\nB=\'c\'\\\nd')) });
    const found = await examine(host);
    const unexplained = found.unchecked.filter(
      (reason) => !expectedReasons.some((each) => each.test(reason)),
    );
    assert.deepEqual(unexplained, [], `TEST_SEED=${seed}`);
    assert.doesNotMatch(JSON.stringify(found), /undefined|Invalid|is not a function/u, `TEST_SEED=${seed}`);
    // The details are the input of the advice. They have the file's own text, and are never shown.
    const shown = JSON.stringify(found, (name, value) => (name === 'details' ? undefined : value));
    assert.doesNotMatch(shown, /\\u001b|\u202e/u, `TEST_SEED=${seed}`);
  }
});
