import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually } from '../../support/eventually.js';
import { type MemberHost, startHosts } from './member-hosts.js';

export const version = '3.6';

interface Way {
  readonly title: string;
  readonly steps: readonly { readonly text: string; readonly commands: string }[];
}

/** Types the commands in a text, and then the steps that `rescue` and `rejoin` print for the same host. */
async function typeCommands(host: MemberHost, text: string): Promise<void> {
  for (const [line] of text.matchAll(/^ *(?:etcdscope|systemctl) [^&\n]*/gmu)) {
    const [program, command = '', ...words] = line.trim().split(' ');
    if (program === 'systemctl') {
      await (command === 'stop' ? host.stop() : host.start());
      continue;
    }
    const { code, stdout, stderr } = await host.run(
      command,
      ...words.map((word) => (word.endsWith('.db') ? join(host.root, word) : word)),
      ...(command === 'snapshot' ? [] : ['--yes']),
    );
    const next = /^# 1\. Here.*?(?=^# 2\.|(?!.))/msu.exec(stdout)?.[0] ?? '';
    const isWarning = command === 'triage' && code === 1;
    assert.ok(code === 0 || isWarning, `${line}\n${stdout}${stderr}`);
    await typeCommands(host, next);
  }
}

export async function followWay(
  here: MemberHost,
  hosts: readonly MemberHost[],
  title: string,
  ...flags: readonly string[]
) {
  const { stdout } = await here.run('recover', '-w', 'json', ...flags);
  const { ways } = JSON.parse(stdout) as { ways: readonly Way[] };
  const way = ways.find((each) => each.title.startsWith(title)) ?? assert.fail(stdout);
  for (const { text, commands } of way.steps) {
    await typeCommands(hosts.find(({ name }) => text.startsWith(`On the host of ${name}`)) ?? here, commands);
  }
}

export const put = (host: MemberHost, key: string) =>
  eventually(`${host.name} accepts writes`, () => host.etcdctl('put', key, 'v').catch(() => false));

export async function assertKeys(hosts: readonly MemberHost[], keys: readonly string[]) {
  for (const { name, etcdctl } of hosts) {
    assert.deepEqual((await etcdctl('get', '/', '--prefix', '--keys-only')).match(/\S+/gu), keys, name);
    assert.equal((await etcdctl('member', 'list')).match(/, started, .*false/gu)?.length, hosts.length, name);
  }
}

/** Starts a cluster with the keys /a and /b, and saves it. */
export async function startSaved(t: TestContext, count: number) {
  const hosts = await startHosts(t, version, count);
  const [m1, m2, m3] = hosts;
  assert.ok(m1 && m2 && m3);
  await put(m1, '/a');
  await put(m1, '/b');
  const backup = join(m1.root, 'backup.db');
  await m1.etcdctl('snapshot', 'save', backup);
  return { hosts, m1, m2, m3, backup };
}
