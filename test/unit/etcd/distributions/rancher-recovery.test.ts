/**
 * The lines for k3s and RKE2 run in a shell, on copies of such hosts. Stand-ins do what the source of k3s does: a reset
 * refuses a `server` and renames the member, and a start without data and without a `server` begins an empty cluster.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { search, tree } from '../../../support/hosts/searching.js';
import { printNewHost, printProcedure } from '../../../support/printed-plans.js';

const member = (n: number) => ({
  name: `node-${n}-0123abc${n}`,
  peerUrls: [`https://10.0.0.${n}:2380`],
  clientUrls: [`https://10.0.0.${n}:2379`],
});
const data = '/srv/my data';
const db = `${data}/server/db`;

for (const kind of ['k3s', 'rke2'] as const) {
  const unit = kind === 'k3s' ? 'k3s' : 'rke2-server';
  const config = `/etc/rancher/${kind}/config.yaml`;
  const joinUrl = `https://10.0.0.1:${kind === 'k3s' ? 6443 : 9345}`;

  const createServer = async (t: TestContext, n: number, files: Readonly<Record<string, string>> = {}) => {
    const host = await tree(t, {
      [`/etc/systemd/system/${unit}.service`]: `[Service]
Environment="${kind.toUpperCase()}_DATA_DIR=${data}"
ExecStart=/usr/local/bin/${kind} server --node-ip 10.0.0.${n} --node-name=node-${n} --cluster-cidr=10.8.0.0/16 --token=s3cret --etcd-s3-secret-key=s3cret --etcd-arg=quota-backend-bytes=99 --etcd-arg=auth-token=jwt,s3cret`,
      [`${db}/etcd/config`]: 'listen-client-urls: http://127.0.0.1:2379\n',
      [`${db}/etcd/name`]: member(n).name,
      [`${db}/etcd/member/snap/db`]: 'old data',
      [`${db}/snapshots/etcd-snapshot-1`]: 'snapshot',
      ...files,
    });
    const { root } = host;
    const programs = `
has_server() { cat ${config} ${config}.d/* 2>/dev/null | grep -qE '^server:|"server":'; }
${kind}() {
  [ "$1" = server ] || return 0
  has_server && return 1
  test -e '${db}/reset-flag' && return 1
  printf renamed > '${db}/etcd/name'; touch '${db}/reset-flag'
  test -n "$FAILS" && return 1
  echo "$@"; printf reset > '${db}/etcd/member/snap/db'
}
rke2-killall.sh() { echo "killall $RKE2_DATA_DIR"; }
systemctl() {
  if [ "$1" = stop ]; then echo stop
  elif [ -e '${db}/etcd' ]; then echo start
  elif has_server; then echo join; mkdir -p '${db}/etcd'; printf joined > '${db}/etcd/name'
  else echo EMPTY CLUSTER; fi
}
curl() { echo 'echo installed'; }`;
    return {
      write: host.write,
      etcd: (await search(host)).etcd ?? assert.fail('no member'),
      /** Returns what the programs did. */
      type: (lines: readonly string[]): readonly string[] => {
        const script = [programs, ...lines].join('\n').replaceAll(/\/srv\/|\/etc\/rancher/gu, `${root}$&`);
        const { stdout } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
        return stdout
          .replaceAll(root, '')
          .split('\n')
          .filter((line) => line !== '' && line !== kind);
      },
      find: (name: string) =>
        globSync(`${root}/srv/**/${name}`).flatMap((path) =>
          path.endsWith('server/db') ? [] : readFileSync(path, 'utf8'),
        ),
    };
  };
  const listSteps = ({ etcd }: Awaited<ReturnType<typeof createServer>>, isSurvivorHere = true) =>
    printProcedure(etcd, { survivor: member(1), isSurvivorHere, others: [member(2)] })?.steps.map(
      ({ lines }) => lines,
    ) ?? [];
  const stop = ['stop', ...(kind === 'rke2' ? [`killall ${data}`] : [])];

  test(`${kind}: the reset has the flags of the survivor's unit, and runs once`, async (t) => {
    for (const n of [1, 2]) {
      const [, reset = []] = listSteps(await createServer(t, n), n === 1);
      assert.doesNotMatch(reset.join('\n'), /s3cret/u);
      const survivor = await createServer(t, 1);
      const calls = survivor.type([...reset, ...reset]);
      assert.deepEqual(calls.toSpliced(-2, 1), [...stop, 'start']);
      for (const flag of [
        'cluster-reset',
        'etcd-arg=quota-backend-bytes=99',
        'node-ip=10.0.0.1',
        'node-name=node-1',
        `data-dir=${data}`,
      ]) {
        assert.ok(calls.at(-2)?.includes(`--${flag}`), `${flag} in ${calls.at(-2)}`);
      }
      assert.deepEqual(survivor.find('snap/db').toSorted(), ['old data', 'reset']);
    }
  });

  test(`${kind}: a reset that failed after it renamed the member can be repeated, and then says why it ends`, async (t) => {
    const survivor = await createServer(t, 1);
    const [, reset = []] = listSteps(survivor);
    assert.deepEqual(survivor.type(['FAILS=1', ...reset]), stop);
    assert.equal(survivor.type(reset).at(-1), 'start');
    assert.match(
      survivor.type(['exec 2>&1', ...reset]).join(),
      /^This is not the host.*already replaced\.$/u,
    );
  });

  test(`${kind}: the file with "server" is named, and nothing starts after the refused reset`, async (t) => {
    const dropIn = `${config}.d/50-rancher.yaml`;
    const survivor = await createServer(t, 1, {
      [config]: 'tls-san: a',
      [dropIn]: '{"server": "https://10.0.0.9:1"}',
    });
    const [, reset = []] = listSteps(survivor);
    assert.ok(reset[0]?.includes(`"server" from ${dropIn}:`), reset[0]);
    assert.deepEqual(survivor.type(reset), stop);
    await survivor.write({ [dropIn]: '{}' });
    assert.equal(survivor.type(reset).at(-1), 'start');
  });

  test(`${kind}: another server joins once, keeps its data and snapshots, and never begins an empty cluster`, async (t) => {
    const survivor = await createServer(t, 1);
    const [, , rejoin = []] = listSteps(survivor);
    const host = { member: member(2), cluster: [], otherHost: '10.0.0.1', version: undefined };
    for (const lines of [rejoin, printNewHost(survivor.etcd, host)]) {
      assert.ok(lines.includes(`#   server: ${joinUrl}`));
      const other = await createServer(t, 2);
      for (const wrong of ['cluster-init: true', `tls-san: aserver: ${joinUrl}`, `# server: ${joinUrl}`]) {
        await other.write({ [config]: wrong });
        assert.deepEqual(other.type(lines), [], wrong);
      }
      await other.write({ [config]: `tls-san: a\nserver: ${joinUrl}` });
      assert.deepEqual(other.type([...lines, ...lines]), [...stop, 'join', 'start']);
      assert.deepEqual([other.find('snap/db'), other.find('etcd-snapshot-1')], [['old data'], ['snapshot']]);
      // On the wrong host.
      await survivor.write({ [config]: `server: ${joinUrl}` });
      assert.deepEqual(survivor.type(lines), ['start']);
    }
  });

  test(`${kind}: a new server is installed in a named version, with the flags of the cluster`, async (t) => {
    const { etcd } = await createServer(t, 1);
    const text = printNewHost(etcd, {
      member: member(2),
      cluster: [],
      otherHost: '10.0.0.1',
      version: undefined,
    }).join('\n');
    assert.match(text, /INSTALL_\w+_VERSION=/u);
    assert.match(text, /--cluster-cidr/u);
    assert.match(text, /--etcd-s3-secret-key/u);
    assert.doesNotMatch(text, /s3cret|node-ip=10\.0\.0\.1/u);
  });
}
