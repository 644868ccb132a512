/**
 * Types printed commands in a shell that exports the variables, and in one that does not.
 * A bystander has the default address, and becomes the current context before a command is typed.
 */

import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { test } from 'node:test';
import { shellWord } from '../../../node-core/shared/shell-word.js';
import { createAuthority, loopbackHosts } from '../../support/etcd/certificates.js';
import { findEtcd, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually, eventuallySucceeds } from '../../support/eventually.js';
import { type SeededRandom, seededRandom, testSeed } from '../../support/seeded-random.js';
import { createHosts, parseJson } from '../distributions/namespace-hosts.js';

type Settings = Readonly<Record<string, string>>;
type Files = Readonly<Record<'cacert' | 'cert' | 'key', string>>;

interface Call {
  readonly flags: Settings;
  readonly variables: Settings;
}

const [bystander, staging, mounted] = ['127.0.0.1:2379', '127.0.0.1:3379', '127.0.0.1:4379'];
const password = 'hush-of-root';

const formatFlags = (flags: Settings): string =>
  Object.entries(flags)
    .map(([name, value]) => shellWord(`--${name}=${value}`))
    .join(' ');

const formatVariables = (variables: Settings): string =>
  Object.entries(variables)
    .map(([name, value]) => `${name}=${shellWord(value)}`)
    .join(' ');

const toVariables = (flags: Settings): Settings =>
  Object.fromEntries(
    Object.entries(flags).map(([name, value]) => [
      `ETCDCTL_${name.toUpperCase().replaceAll('-', '_')}`,
      value,
    ]),
  );

/** Each setting comes from a variable, or from a flag that may override a wrong or an empty variable. */
function generateCall(random: SeededRandom, { cacert, cert, key }: Files): Call {
  const groups: readonly (readonly [right: Settings, wrong: Settings])[] = [
    random.pick([
      [{ endpoints: `https://${staging}` }, { endpoints: bystander }],
      [{ endpoints: staging }, { 'discovery-srv': 'bystander.test' }],
      [{ endpoints: staging, 'insecure-transport': '0' }, { endpoints: '' }],
    ]),
    random.pick([
      [{ cacert }, { cacert: 'absent.crt' }],
      [{ 'insecure-skip-tls-verify': 'true' }, { 'insecure-skip-tls-verify': 'false' }],
    ]),
    [
      { cert, key },
      { cert: 'absent.crt', key: 'absent.key' },
    ],
    [{ user: 'root' }, { user: 'nobody:wrong' }],
  ];
  const flags: Record<string, string> = {};
  const variables: Record<string, string> = { password };
  for (const [right, wrong] of groups) {
    const source = random.pick(['variable', 'variable', 'flag', 'overriding flag']);
    Object.assign(source === 'variable' ? variables : flags, right);
    Object.assign(variables, source === 'overriding flag' ? wrong : {});
  }
  const { password: _, ...others } = variables;
  const isJoined = variables['user'] === 'root' && random.chance(50);
  return { flags, variables: toVariables(isJoined ? { ...others, user: `root:${password}` } : variables) };
}

test('a printed command reaches its cluster, whether or not the variables are exported', async (t) => {
  if (!haveEtcd(t, '3.4') || !haveEtcd(t, '3.6')) {
    return;
  }
  const [host = assert.fail()] = await createHosts(t, 1);
  const authority = await createAuthority();
  t.after(authority.remove);
  const { certificateFile: cert, keyFile: key } = await authority.issue({
    commonName: 'guest',
    hosts: loopbackHosts,
  });
  const files = { cacert: authority.certificateFile, cert, key };
  const listEtcdFlags = (url: string): string => {
    const peer = `http://127.0.0.1:${Number(url.slice(-4)) + 1}`;
    return `--data-dir=/var/lib/${url.slice(-4)} --listen-client-urls=${url} --advertise-client-urls=${url} --listen-peer-urls=${peer} --initial-advertise-peer-urls=${peer} --initial-cluster=default=${peer} --bcrypt-cost=4`;
  };
  const tls = `--cert-file=${cert} --key-file=${key} --trusted-ca-file=${files.cacert} --client-cert-auth`;
  host.start(`exec etcd ${listEtcdFlags(`http://${bystander}`)}`);
  host.start(`exec etcd ${listEtcdFlags(`http://${mounted}`)}`);
  host.start(`exec etcd ${listEtcdFlags(`https://${staging}`)} ${tls}`);
  const ofStaging = formatFlags({ endpoints: `https://${staging}`, ...files });
  for (const flags of [`--endpoints=${bystander}`, `--endpoints=${mounted}`, ofStaging]) {
    await eventuallySucceeds('etcd serves', () => host.run(`etcdctl ${flags} put ready yes`));
  }
  await host.run(`set -e
    etcdctl ${ofStaging} user add root:${password}; etcdctl ${ofStaging} auth enable
    XDG_CONFIG_HOME=$PWD/saved etcdscope context save staging ${ofStaging} --user=root
    XDG_CONFIG_HOME=$PWD/saved etcdscope context save bystander --endpoints=${bystander}
    XDG_CONFIG_HOME=$PWD/saved etcdscope context use staging
    mkdir -p mnt/etc/systemd/system
    printf '[Service]\\nExecStart=/usr/bin/etcd ${listEtcdFlags(`http://${mounted}`)}\\n' > mnt/etc/systemd/system/etcd.service`);

  const etcdctls = [
    ...(['3.4', '3.6'] as const).map((version) => `PATH=${dirname(findEtcd(version)?.etcdctl ?? '')}:$PATH`),
    'etcdctl() { etcdscope ctl "$@"; }',
  ];
  const switchContext = (name: string) =>
    host.run(`XDG_CONFIG_HOME=$PWD/saved etcdscope context use ${name}`);
  let count = 0;
  /** @param ofTarget the flags with which etcdctl reads the cluster that the call leads to */
  const check = async ({ flags, variables }: Call, ofTarget = `${ofStaging} --user=root:${password}`) => {
    const call = (words: string) =>
      host.start(`${formatVariables(variables)} etcdscope ${words} --dry-run ${formatFlags(flags)}`).ended;
    const planned = parseJson(await call('role add NAME --json'));
    const [sameAs] = (planned.plan ?? planned).sameAs;
    const { output } = await call('role delete nobody');
    const [hint = assert.fail(output)] =
      /(?:\w+=\S+ |env (?:-u \w+ )+)*etcdscope role list.*(?= shows)/u.exec(output) ?? [];
    const watch = host.start(
      `${formatVariables(variables)} exec etcdscope watch /resumed --json ${formatFlags(flags)}`,
    );
    await eventually('the watch has begun', () => watch.output().includes('"created"'));
    watch.interrupt();
    const [resume = assert.fail(watch.output())] =
      /(?<=^to resume: ).*/mu.exec((await watch.ended).output) ?? [];
    assert.ok(!`${sameAs}${hint}${resume}`.includes(password));
    const written = `write-${count++}`;
    await host.run(`etcdctl ${ofTarget} put /resumed ${written}; etcdctl put /resumed bystander`);
    await switchContext('bystander');
    // The operator gives a password again, because no command has it.
    const secrets = Object.entries(variables).filter(([, value]) => value.includes(password));
    for (const exported of [variables, Object.fromEntries(secrets)]) {
      const shell = `export LC_ALL=C ${formatVariables(exported)}`;
      assert.ok((await host.run(`${shell}\n${resume} --max-events=1`)).includes(written), resume);
      const roles: string[] = [];
      for (const etcdctl of etcdctls) {
        roles.push(`role-${count++}-of-test`);
        await host.run(`${shell}\n${etcdctl}\n${sameAs.replace('NAME', roles.at(-1))} </dev/null`);
      }
      for (const line of [`etcdctl ${ofTarget} role list`, `${shell}\n${hint}`]) {
        const listed = await host.run(line);
        assert.ok(
          roles.every((role) => listed.includes(role)),
          `${sameAs}\n${line}\n${listed}`,
        );
      }
    }
    assert.equal(await host.run('etcdctl role list'), '');
    await switchContext('staging');
  };

  const saved = { XDG_CONFIG_HOME: `${host.root}/saved`, ETCDCTL_PASSWORD: password };
  await t.test('the current context of another directory', () => check({ flags: {}, variables: saved }));
  await t.test('a context that overrides the variables', () => {
    const wrong = toVariables({ endpoints: bystander, user: 'nobody:wrong', cacert: 'absent.crt' });
    return check({ flags: { context: 'staging' }, variables: { ...saved, ...wrong } });
  });
  await t.test('the files of a mounted host', () =>
    check({ flags: {}, variables: { ETCDSCOPE_ROOT: `${host.root}/mnt` } }, `--endpoints=${mounted}`),
  );
  const random = seededRandom(testSeed());
  for (let round = 0; round < 12; round++) {
    const call = generateCall(random, files);
    await t.test(`seed ${testSeed()}: ${formatVariables(call.variables)} ${formatFlags(call.flags)}`, () =>
      check(call),
    );
  }
});
