import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { findMember } from '../../../../source/etcd/connect/discovery/discover.js';
import { describeNewHost } from '../../../../source/etcd/distributions/new-member.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { message, setting } from '../../../../source/messages/message.js';
import { placeSettings, renderPlain } from '../../../../source/messages/render.js';
import { judgeCluster } from '../../../../source/triage/rules/judge-etcd.js';
import { tree } from '../../../support/hosts/searching.js';
import { printScript } from '../../../support/printed-plans.js';
import { hostOf } from '../../../support/triage/cluster-evidence.js';
import { hostIn, withLocal } from '../../../support/triage/local.js';
import { downWithQuorum, withStartCause } from '../../../support/triage/start-causes.js';
import { stepsText } from '../../../support/triage/steps-text.js';

async function findEtcd(t: TestContext, unit: string, file = '') {
  const { root } = await tree(t, {
    '/etc/systemd/system/etcd.service': `[Service]\n${unit}\n`,
    '/etc/e': file,
  });
  return (await findMember(machineHostFiles(root))) ?? assert.fail();
}

const withYaml = 'ExecStart=/usr/bin/etcd --config-file /etc/e';
const yaml = `name: m1
data-dir: /var/lib/etcd
listen-client-urls: https://10.0.0.1:2379,http://127.0.0.1:2379
advertise-client-urls: https://10.0.0.1:2379
auto-compaction-retention: '1'
max-wals: 5
cipher-suites: [A, B]
client-transport-security: {auto-tls: true}
peer-transport-security: {cert-file: /m1.pem, peer-client-cert-auth: true, allowed-cn: ["it's"]}
`;

test('advice names a setting as this host would set it, and leaves commands alone', async (t) => {
  const commands = 'etcdscope rescue --wal-dir /w, or crictl ps --name etcd';
  const advice = message`${commands}. Set ${setting('snapshot-count', '1')}, ${setting('wal-dir')} and ${setting('peer-key-file')}`;
  for (const [unit, file, expected] of [
    [withYaml, yaml, '"snapshot-count: 1" in /etc/e, wal-dir and key-file under peer-transport-security'],
    [
      'EnvironmentFile=/etc/e\nExecStart=/usr/bin/etcd --wal-dir=/w',
      'ETCD_NAME=m1\nETCD_LISTEN_CLIENT_URLS=http://10.0.0.1:2379',
      'ETCD_SNAPSHOT_COUNT=1 in /etc/e, --wal-dir and ETCD_PEER_KEY_FILE',
    ],
    [
      'Environment=ETCD_WAL_DIR=/w\nExecStart=/usr/bin/etcd --listen-client-urls=http://10.0.0.1:2379',
      '',
      '--snapshot-count=1, ETCD_WAL_DIR and --peer-key-file',
    ],
  ] as const) {
    assert.equal(
      renderPlain(placeSettings(advice, (await findEtcd(t, unit, file))?.settingPlace)),
      `${commands}. Set ${expected}`,
    );
  }
});

test('findings use the form of the host, unless they are about the command line', () => {
  const { etcd } = hostOf({ settingPlace: { form: 'variable', exceptions: [], isLaunched: true } });
  const evidence = withLocal({
    ...downWithQuorum,
    host: { ...(hostIn(downWithQuorum) ?? assert.fail()), etcd },
  });
  const superseded = { kind: 'flag-with-successor', flag: 'max-wals' } as const;
  const refused = [
    {
      spelling: '--max-wals',
      hasBlank: false,
      problem: { kind: 'unknown' },
      isSuccessorSet: false,
      occurrence: undefined,
    },
  ] as const;
  for (const [id, details, expected] of [
    ['invalid-flag', superseded, /ETCD_MAX_WALS/u],
    ['unknown-flag', { kind: 'refused-flags', refused, isPod: false }, /--max-wals/u],
  ] as const) {
    const cause = { id, concerns: 'configuration', title: '', evidence: '', details } as const;
    const finding = judgeCluster(withStartCause(evidence, cause)).find(({ code }) => code === id);
    assert.match(stepsText(finding?.next), expected);
  }
});

test('the printed start of a new member’s unit starts nothing on old data', async (t) => {
  const { root } = await tree(t, { '/old/member/snap/db': '', '/empty/lost+found/x': '' });
  const typeStart = async (directory: string) => {
    const like = await findEtcd(t, withYaml, yaml.replace('/var/lib/etcd', `${root}/${directory}`));
    const member = { name: 'm4', peerUrls: ['https://10.0.0.4:2380'], clientUrls: ['https://10.0.0.4:2379'] };
    const lines = describeNewHost(like, { member, cluster: [], otherHost: '10.0.0.1', version: '3.5.21' });
    const script =
      /sh -c '(.*)'$/u.exec(printScript(lines, noCommandFlags).at(-1) ?? '')?.[1] ?? assert.fail();
    return spawnSync('sh', ['-c', `systemctl() { echo "$@"; }; ${script}`], { encoding: 'utf8' }).stdout;
  };
  assert.deepEqual([await typeStart('old'), await typeStart('empty')], ['', 'start etcd\n']);
});

test('the text for a new member is a configuration file with the types of this host’s file, also under sudo', async (t) => {
  const [peer, client] = ['https://10.0.0.4:2380', 'https://10.0.0.4:2379'];
  const lines = describeNewHost(await findEtcd(t, withYaml, yaml), {
    member: { name: '4', peerUrls: [peer], clientUrls: [client] },
    cluster: [`4=${peer}`],
    otherHost: '10.0.0.1',
    version: '3.5.21',
  });
  const text = printScript(lines, {
    ...noCommandFlags,
    sudo: { etcdscope: 'etcdscope', uid: 1, gid: 1 },
  }).join('\n');
  assert.doesNotMatch(text, /peer-client-cert-auth/u);
  assert.deepEqual(parse(text), {
    ...parse(yaml),
    name: '4',
    'initial-cluster': `4=${peer}`,
    'initial-cluster-state': 'existing',
    'initial-advertise-peer-urls': peer,
    'listen-peer-urls': peer,
    'advertise-client-urls': client,
    'listen-client-urls': `${client},http://127.0.0.1:2379`,
    'peer-transport-security': { 'cert-file': '/4.pem', 'allowed-cn': ["it's"] },
  });
});
