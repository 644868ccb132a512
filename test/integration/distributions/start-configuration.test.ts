/**
 * Real etcd is the oracle: the examination names a cause exactly when etcd refuses to start. Each configuration runs on
 * one version in turn; `ETCDSCOPE_ALL_VERSIONS=1` runs it on all four.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { after, type TestContext, test } from 'node:test';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { type EtcdVersion, haveEtcd, skip } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { createServiceHost, type Flags, type ServiceHost } from '../../support/hosts/service-host.js';

const versions: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7'];
const authority = await createAuthority();
after(authority.remove);
const pair = await authority.issue({ commonName: 'm1', hosts: loopbackHosts });
const otherPair = await authority.issue({ commonName: 'other' });
const [markedFile, combinedFile] = [
  `${authority.directory}/marked.crt`,
  `${authority.directory}/combined.pem`,
];
writeFileSync(markedFile, `\uFEFF${pair.certificate}`);
writeFileSync(combinedFile, `Subject: m1\n${pair.key}\n${pair.certificate}\n`.replaceAll(/\r?\n/gu, '\r\n'));

interface Case {
  /** The cause, on the versions that refuse it. Without one, every version must start. */
  readonly cause?: string;
  /** CLIENT, PEER and SPARE stand for free ports. */
  readonly flags?: Flags;
  readonly args?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  readonly isInFile?: true;
  readonly hasData?: true;
  /** The versions between which the result differs. */
  readonly on?: readonly EtcdVersion[];
}

const secureClients = {
  'listen-client-urls': 'https://127.0.0.1:CLIENT',
  'advertise-client-urls': 'https://127.0.0.1:CLIENT',
};
const serverPair = { 'cert-file': pair.certificateFile, 'key-file': pair.keyFile };
const peerPair = { 'peer-cert-file': pair.certificateFile, 'peer-key-file': pair.keyFile };
const listen = (urls: string): Flags => ({ 'listen-client-urls': urls });

const cases: Readonly<Record<string, Case>> = {
  'nothing wrong': {},
  'a flag that 3.6 removed': { cause: 'unknown-flag', args: ['--enable-v2=true'], on: ['3.5', '3.6'] },
  'a flag that 3.7 removed': {
    cause: 'unknown-flag',
    args: ['--experimental-initial-corrupt-check'],
    on: ['3.6', '3.7'],
  },
  'a flag of a later patch release': {
    cause: 'unknown-flag',
    args: ['--tls-min-version', 'TLS1.2'],
    on: ['3.4', '3.5'],
  },
  'a typing error': { cause: 'unknown-flag', args: ['--snapshot-cuont=5'] },
  'a flag and its value in one argument': { cause: 'unknown-flag', args: ['--snapshot-count 5'] },
  'a removed flag as a variable': { variables: { ETCD_ENABLE_V2: 'maybe' }, on: ['3.6'] },
  'a removed flag in the file': { flags: { 'enable-v2': 'true' }, isInFile: true, on: ['3.7'] },
  'a removed flag next to the file': {
    cause: 'unknown-flag',
    args: ['--enable-v2'],
    isInFile: true,
    on: ['3.6'],
  },
  'a boolean with a separate value': { cause: 'invalid-flag', args: ['--pre-vote', 'true'] },
  'a number as a separate value': { args: ['-snapshot-count', '0x10', '--quota-backend-bytes', '-1'] },
  'a flag that etcd ignores': { args: ['--snapshot=true', '-v'] },
  'no value': { cause: 'invalid-flag', args: ['--snapshot-count'] },
  'yes as a boolean': { cause: 'invalid-flag', variables: { ETCD_PRE_VOTE: 'yes' } },
  'yes in the file': { flags: { 'pre-vote': 'yes' }, isInFile: true },
  'a quota with a unit': { cause: 'invalid-flag', flags: { 'quota-backend-bytes': '8G' } },
  'a quota with a unit in the file': {
    cause: 'invalid-flag',
    flags: { 'quota-backend-bytes': '8G' },
    isInFile: true,
  },
  'a duration without a unit': { cause: 'invalid-flag', flags: { 'grpc-keepalive-timeout': '20' } },
  'a retention in days': { cause: 'invalid-flag', flags: { 'auto-compaction-retention': '1d' } },
  'an unknown compaction mode': { cause: 'invalid-flag', flags: { 'auto-compaction-mode': 'hourly' } },
  'an unknown state': { cause: 'invalid-flag', flags: { 'initial-cluster-state': 'exist' }, hasData: true },
  'an unknown log level': { cause: 'invalid-flag', flags: { 'log-level': 'verbose' } },
  'the logger of 3.4': { cause: 'invalid-flag', flags: { logger: 'capnslog' }, on: ['3.4', '3.6'] },
  'a feature gate without a value': {
    cause: 'invalid-flag',
    flags: { 'feature-gates': 'InitialCorruptCheck' },
    on: ['3.6'],
  },
  "OpenSSL's name of a cipher": {
    cause: 'invalid-flag',
    flags: { 'cipher-suites': 'ECDHE-RSA-AES128-GCM-SHA256' },
  },
  'a URL without a scheme': { cause: 'invalid-flag', flags: listen('127.0.0.1:CLIENT') },
  'a URL without a port': { cause: 'invalid-flag', flags: { 'advertise-client-urls': 'http://127.0.0.1' } },
  'a URL with a slash': { cause: 'invalid-flag', flags: listen('http://127.0.0.1:CLIENT/') },
  'a list that ends with a comma': { cause: 'invalid-flag', flags: listen('http://127.0.0.1:CLIENT,') },
  'a port that is too large': { cause: 'invalid-flag', flags: listen('http://127.0.0.1:123790') },
  'a host name to listen on': { cause: 'invalid-flag', flags: listen('http://m1.invalid:CLIENT') },
  'localhost, a blank and a repeated URL': {
    flags: listen('http://localhost:CLIENT, http://localhost:CLIENT'),
  },
  'a flag and its variable': { cause: 'conflicting-flags', variables: { ETCD_NAME: 'm1' } },
  'a flag and its empty variable': { cause: 'conflicting-flags', variables: { ETCD_NAME: '' } },
  'a flag and its variable next to the file': {
    args: ['--name=a'],
    variables: { ETCD_NAME: 'b' },
    isInFile: true,
  },
  'an old flag and its successor': {
    cause: 'conflicting-flags',
    args: ['--experimental-compaction-batch-limit=5', '--compaction-batch-limit=5'],
    on: ['3.6'],
  },
  'an old flag and its feature gate': {
    cause: 'conflicting-flags',
    args: ['--experimental-initial-corrupt-check=true', '--feature-gates=InitialCorruptCheck=true'],
    on: ['3.6'],
  },
  'a heartbeat that is too slow': {
    cause: 'conflicting-flags',
    flags: { 'heartbeat-interval': '201', 'election-timeout': undefined },
  },
  'an election timeout that is too long': {
    cause: 'conflicting-flags',
    flags: { 'election-timeout': '50001' },
    isInFile: true,
  },
  'two ways to bootstrap': {
    cause: 'conflicting-flags',
    flags: { 'discovery-srv': 'cluster.invalid' },
    hasData: true,
  },
  'no advertised client URL': { cause: 'conflicting-flags', flags: { 'advertise-client-urls': undefined } },
  'no advertised client URL in the file': { flags: { 'advertise-client-urls': undefined }, isInFile: true },
  'one port for peers and clients': { cause: 'conflicting-flags', flags: listen('http://127.0.0.1:PEER') },
  'localhost and its address': {
    cause: 'conflicting-flags',
    flags: listen('http://127.0.0.1:CLIENT,http://localhost:CLIENT'),
  },
  'one port on two addresses': { flags: listen('http://127.0.0.1:CLIENT,http://127.0.0.2:CLIENT') },
  'an address of another host': { cause: 'address-missing', flags: listen('http://192.0.2.77:CLIENT') },
  'an IPv6 address of another host': {
    cause: 'address-missing',
    flags: { 'listen-peer-urls': 'http://[2001:db8::7]:PEER' },
  },
  'an advertised address behind NAT': { flags: { 'advertise-client-urls': 'http://192.0.2.77:CLIENT' } },
  'a new member that is not listed': { cause: 'initial-cluster', flags: { name: 'm2' } },
  'a new member with another URL': {
    cause: 'initial-cluster',
    flags: { 'initial-cluster': 'm1=http://127.0.0.1:SPARE' },
  },
  'a new member with a URL twice': {
    cause: 'initial-cluster',
    flags: { 'initial-cluster': 'm1=http://127.0.0.1:PEER,m2=http://127.0.0.1:PEER' },
  },
  'a new member with an entry without a scheme': {
    cause: 'initial-cluster',
    flags: { 'initial-cluster': 'm1=127.0.0.1:PEER' },
  },
  'new members with the same name': {
    cause: 'initial-cluster',
    flags: { 'initial-cluster': 'm1=http://127.0.0.1:PEER,m1=http://127.0.0.2:PEER' },
  },
  'a new member without a list': { flags: { 'initial-cluster': undefined } },
  'an old member that is not listed': {
    flags: { name: 'm2', 'initial-cluster': 'm1=nonsense' },
    hasData: true,
  },
  'TLS for clients': { flags: { ...secureClients, ...serverPair } },
  'https without a certificate': { cause: 'certificate-file', flags: secureClients },
  'https for peers without a certificate': {
    cause: 'certificate-file',
    flags: { 'listen-peer-urls': 'https://127.0.0.1:PEER' },
  },
  'https with a certificate of its own making': { flags: { ...secureClients, 'auto-tls': 'true' } },
  'a certificate without a key': {
    cause: 'certificate-file',
    flags: { ...secureClients, 'cert-file': pair.certificateFile },
  },
  'a missing key': {
    cause: 'certificate-file',
    flags: { ...secureClients, ...serverPair, 'key-file': '/no/key' },
  },
  'a missing CA': {
    cause: 'certificate-file',
    flags: { ...secureClients, ...serverPair, 'trusted-ca-file': '/no/ca' },
  },
  'a byte-order mark': { cause: 'certificate-file', flags: { ...peerPair, 'peer-cert-file': markedFile } },
  'key and certificate in one file, with CRLF': {
    flags: { 'peer-cert-file': combinedFile, 'peer-key-file': combinedFile },
  },
  'a key as the CA': {
    cause: 'certificate-file',
    flags: { ...peerPair, 'peer-trusted-ca-file': pair.keyFile },
  },
  'a key as the certificate': {
    cause: 'certificate-file',
    flags: { ...secureClients, ...serverPair, 'cert-file': pair.keyFile },
  },
  'the key of another pair': {
    cause: 'key-mismatch',
    flags: { ...secureClients, ...serverPair, 'key-file': otherPair.keyFile },
  },
  'missing files for clients, without https': { flags: { 'cert-file': '/no/crt', 'key-file': '/no/key' } },
  'missing files for peers, without https': {
    cause: 'certificate-file',
    flags: { 'peer-cert-file': '/no/crt', 'peer-key-file': '/no/key' },
  },
  'a missing CA for peers, without https': {
    cause: 'certificate-file',
    flags: { 'peer-trusted-ca-file': '/no/ca' },
  },
};

/** Starts etcd, and compares. Where etcd starts, the examination runs both next to it and after its end. */
async function compare(host: ServiceHost, cause: string | undefined): Promise<boolean> {
  const run = await host.start();
  const whileRunning = run.isServing ? await host.listCauses() : [];
  await run.stop();
  assert.deepEqual(
    [...whileRunning, ...(await host.listCauses())],
    run.isServing ? [] : [cause],
    run.output(),
  );
  return run.isServing;
}

for (const [index, [name, { cause, on, hasData, ...setup }]] of Object.entries(cases).entries()) {
  const usual = on ?? versions.filter((_, at) => at === index % versions.length);
  const chosen = on === undefined && process.env['ETCDSCOPE_ALL_VERSIONS'] === '1' ? versions : usual;
  test(`${name} (${chosen.join(', ')})`, async (t) => {
    const results: boolean[] = [];
    for (const version of chosen.filter((each) => haveEtcd(t, each))) {
      const host = await createServiceHost(t, version);
      if (hasData) {
        await (await host.start()).stop();
      }
      await host.configure(setup);
      results.push(await compare(host, cause));
    }
    assert.ok(
      cause === undefined || results.length < chosen.length || results.includes(false),
      'etcd refuses it',
    );
  });
}

async function createStoppedMember(t: TestContext, version: EtcdVersion): Promise<ServiceHost> {
  const host = await createServiceHost(t, version);
  await (await host.start()).stop();
  return host;
}

test('another program on a port is named with its pid', async (t) => {
  if (haveEtcd(t, '3.6')) {
    const host = await createServiceHost(t, '3.6');
    const server = createServer().listen(host.ports.PEER, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    assert.equal(await compare(host, 'port-in-use'), false);
    assert.match(
      (await host.examine()).causes[0]?.title ?? '',
      new RegExp(`\\(pid ${process.pid}\\) holds port ${host.ports.PEER}$`, 'u'),
    );
  }
});

test('a frozen member is not in its own way, and a second etcd with its port or its data is', async (t) => {
  if (!haveEtcd(t, '3.5')) {
    return;
  }
  const host = await createServiceHost(t, '3.5');
  const first = await host.start();
  process.kill(first.pid, 'SIGSTOP');
  // A process stops only when it next gets a CPU.
  await eventually('etcd has stopped', () =>
    readFileSync(`/proc/${first.pid}/stat`, 'utf8').includes(') T '),
  );
  assert.deepEqual(await host.listCauses(), ['process-frozen']);
  await host.configure({ flags: { 'snapshot-count': '7' } });
  assert.deepEqual(await host.listCauses(), ['process-frozen'], 'it was not restarted after a change');
  await host.configure({ flags: { 'data-dir': `${host.directory}/other` } });
  assert.equal(await compare(host, 'port-in-use'), false);
  await host.configure({
    flags: { ...listen('http://127.0.0.2:CLIENT'), 'listen-peer-urls': 'http://127.0.0.2:PEER' },
  });
  assert.deepEqual(
    (await host.examine()).causes.map(({ title }) => title),
    [`another etcd (pid ${first.pid}) has locked the database`],
  );
});

test('the printed commands replace the flags that an upgrade removed, also when typed twice', async (t) => {
  if (!haveEtcd(t, '3.7')) {
    return;
  }
  const host = await createServiceHost(t, '3.7');
  const args = [
    '--enable-v2=true',
    '--experimental-initial-corrupt-check=true',
    '--experimental-warning-apply-duration=1s',
  ];
  await host.configure({ args });
  const before = readFileSync(host.unit, 'utf8');
  const commands = await host.listCommands();
  host.type([...commands, ...commands]);
  assert.equal(readFileSync(`${host.unit}.before-edit`, 'utf8'), before);
  assert.match(
    readFileSync(host.unit, 'utf8'),
    /--feature-gates=InitialCorruptCheck=true\b.*--warning-apply-duration=1s/su,
  );
  assert.equal(await compare(host, undefined), true);
});

const nobody = 65534;
const ownerFaults: Readonly<Record<string, (data: string) => void>> = {
  'all of it belongs to root': (data) => execFileSync('chown', ['-R', '0', data]),
  'the database belongs to root': (data) => chownSync(`${data}/member/snap/db`, 0, 0),
  'a WAL file is read-only': (data) =>
    chmodSync(`${data}/member/wal/0000000000000000-0000000000000000.wal`, 0o400),
  'the WAL directory is read-only': (data) => chmodSync(`${data}/member/wal`, 0o500),
  'a stray file belongs to root': (data) => writeFileSync(`${data}/member/snap/note`, '', { mode: 0o600 }),
  "etcd's group may write": (data) =>
    execFileSync('sh', ['-c', 'chown -R 0:65534 "$0" && chmod -R g+rwX "$0"', data]),
};

for (const [index, [name, damage]] of Object.entries(ownerFaults).entries()) {
  const version = versions[index % versions.length] ?? '3.6';
  test(`etcd runs as nobody, and ${name} (${version})`, async (t) => {
    if (haveEtcd(t, version) && (process.getuid?.() === 0 || skip(t, 'only root can run etcd as nobody'))) {
      const host = await createStoppedMember(t, version);
      execFileSync('chown', ['-R', `${nobody}:${nobody}`, `${host.directory}/data`]);
      damage(`${host.directory}/data`);
      await host.configure({ uid: nobody });
      if (!(await compare(host, 'wrong-owner'))) {
        host.type(await host.listCommands());
        assert.equal(await compare(host, undefined), true);
      }
    }
  });
}

test('etcd runs as nobody, and may not enter a parent, or read its key', async (t) => {
  if (haveEtcd(t, '3.6') && (process.getuid?.() === 0 || skip(t, 'only root can run etcd as nobody'))) {
    const host = await createStoppedMember(t, '3.6');
    execFileSync('chown', ['-R', `${nobody}:${nobody}`, `${host.directory}/data`]);
    await host.configure({ uid: nobody });
    chmodSync(host.directory, 0o700);
    assert.equal(await compare(host, 'wrong-owner'), false);
    chmodSync(host.directory, 0o711);
    const flags = {
      'peer-cert-file': `${host.directory}/peer.crt`,
      'peer-key-file': `${host.directory}/peer.key`,
    };
    copyFileSync(pair.certificateFile, flags['peer-cert-file']);
    copyFileSync(pair.keyFile, flags['peer-key-file']);
    await host.configure({ uid: nobody, flags });
    assert.equal(await compare(host, 'certificate-file'), false);
  }
});
