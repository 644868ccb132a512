/** `lease revoke --without-keys` on a real etcd. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { prepareAccessChange } from '../../../source/actions/access/prepare-access.js';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import { noCommandFlags } from '../../../source/messages/command-flags.js';
import { renderPlain } from '../../../source/messages/render.js';
import { bytes, connect } from '../../support/etcd/connect.js';
import { chooseVersions, type EtcdVersion, haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { eventually } from '../../support/eventually.js';
import { JsonReference } from '../../support/program/json-reference.js';
import { runProgram } from '../../support/program/run-program.js';

/** Grants the leases 1 to 100. Only the first has a key. */
async function startWithLeases(t: TestContext, version: EtcdVersion) {
  const etcd = await startEtcd({ version, flags: ['--bcrypt-cost=4'] });
  t.after(etcd.stop);
  const client = connect(t, { endpoints: etcd.endpoints });
  await Promise.all(
    Array.from({ length: 100 }, (_, index) => client.lease.grant({ id: BigInt(index + 1), ttl: 3_600 })),
  );
  await client.kv.put({ key: bytes('/held'), lease: 1n });
  const listIds = async () =>
    (await client.lease.list()).leases.map(({ id }) => Number(id)).sort((a, b) => a - b);
  return { etcd, client, listIds };
}

/** Returns the function that runs the plan's step. */
async function plan(client: EtcdClient, sparesRenewed = false) {
  const ports = { client, nowMs: Date.now, commandFlags: noCommandFlags, registryRoots: [] };
  const planned = await prepareAccessChange(ports, { kind: 'revoke-leases', sparesRenewed }, 'test');
  const [step] = planned.kind === 'plan' ? planned.plan.steps : [];
  assert.equal(step?.kind, 'revoke-leases');
  return (stopsEarly = false) => {
    const stop = new AbortController();
    return step.perform({
      stop: stop.signal,
      onProgress: () => stopsEarly && stop.abort(),
      checkBatch: async () => {},
    });
  };
}

const cases: Readonly<
  Record<string, (setup: Awaited<ReturnType<typeof startWithLeases>>, t: TestContext) => Promise<void>>
> = {
  async 'it warns, needs a confirmation, and is audited'({ etcd, listIds }) {
    const run = (...words: readonly string[]) =>
      runProgram(['lease', 'revoke', '--endpoints', etcd.endpoints.join(), ...words], {
        env: { XDG_STATE_HOME: etcd.directory },
      });
    assert.match((await run('--without-keys', '--dry-run')).stdout, /99 leases.*a live client/su);
    for (const words of [
      ['--without-keys'],
      ['--yes'],
      ['2', '--without-keys', '--yes'],
      ['2', '--include-renewed', '--yes'],
    ]) {
      assert.notEqual((await run(...words)).code, 0);
    }
    assert.equal((await listIds()).length, 100);
    const spared = await run('--without-keys', '--yes');
    assert.deepEqual([spared.code, (await listIds()).length], [0, 100]);
    const [, printed = ''] = /keeps 99 leases.* etcdscope (lease revoke .*)/u.exec(spared.stderr) ?? [];
    const typed = await runProgram(printed.split(' '), { env: { XDG_STATE_HOME: etcd.directory } });
    assert.equal(typed.code, 0, spared.stderr + typed.stderr);
    assert.deepEqual(await listIds(), [1]);
    assert.equal(JSON.parse((await run('--without-keys', '--yes', '--json')).stdout).outcome, 'needless');
    const audit = await readFile(`${etcd.directory}/etcdscope/audit.log`, 'utf8');
    const [line, reference] = [JSON.parse(audit.trim().split('\n').at(-1) ?? ''), new JsonReference()];
    reference.validate('Audit log', line);
    assert.deepEqual(
      [line.action, line.outcome, line.count, ...reference.violations],
      ['revoke-leases', 'done', 99],
    );
  },
  async 'a lease that is new or has got a key since the plan stays'({ client, listIds }, t) {
    const perform = await plan(client);
    await client.kv.put({ key: bytes('/late'), lease: 70n });
    await client.lease.grant({ id: 200n, ttl: 3_600 });
    await client.lease.revoke(5n);
    // Lease 6 ends between its check and its revocation.
    const { revoke } = client.lease;
    t.mock.method(client.lease, 'revoke', (id: bigint) =>
      id === 6n ? revoke(id).then(() => revoke(id)) : revoke(id),
    );
    assert.match(
      renderPlain((await perform()).message),
      /^revoked 96 of 99 leases; kept 1 .*; 2 had ended already$/u,
    );
    assert.deepEqual(await listIds(), [1, 70, 200]);
  },
  async 'a lease that was renewed since the plan stays'({ etcd, client, listIds }) {
    const perform = await plan(client);
    const readRemaining = async () => (await client.lease.timeToLive({ id: 7n })).ttl;
    const planned = await readRemaining();
    await eventually('the lease has aged', async () => (await readRemaining()) <= planned - 3);
    await etcd.etcdctl('lease', 'keep-alive', '--once', '7');
    assert.match(renderPlain((await perform()).message), /kept 1 .*leader change/u);
    assert.deepEqual(await listIds(), [1, 7]);
  },
  async 'without a prompt, only a lease that has missed a renewal is revoked'({ client, listIds }, t) {
    // Go's client renews a lease of an hour when 2,400 s are left. A real lease would need minutes to age.
    const secondsLeft = new Map([
      [2n, 2_395],
      [3n, 1_700],
    ]);
    const { timeToLive } = client.lease;
    t.mock.method(client.lease, 'timeToLive', async (request: { id: bigint }) => {
      const response = await timeToLive(request);
      return { ...response, ttl: secondsLeft.get(request.id) ?? response.ttl };
    });
    const before = await listIds();
    await (await plan(client, true))();
    assert.deepEqual(
      await listIds(),
      before.filter((id) => id !== 3),
    );
  },
  async 'the short lease of a live session stays'({ client, listIds }) {
    await client.lease.grant({ id: 200n, ttl: 299 });
    await (await plan(client))();
    assert.deepEqual(await listIds(), [1, 200]);
  },
  async 'a lease with a key that the user may not read stays'({ etcd, listIds }, t) {
    await etcd.etcdctl('del', '/held');
    for (const line of ['user add root:a', 'user add ann:b', 'auth enable']) {
      await etcd.etcdctl(...line.split(' '));
    }
    const perform = await plan(
      connect(t, { endpoints: etcd.endpoints, user: { name: 'ann', password: 'b' } }),
    );
    await etcd.etcdctl('--user=root:a', 'put', '/hidden', 'x', '--lease=9');
    assert.equal((await perform()).outcome, 'done');
    await etcd.etcdctl('--user=root:a', 'auth', 'disable');
    assert.deepEqual(await listIds(), [9]);
  },
  async 'a stop or a failed read ends the run, which says how far it got'({ client, listIds }, t) {
    const stopped = await (await plan(client))(true);
    const left = (await listIds()).length;
    assert.ok(left > 1 && left < 100);
    assert.match(renderPlain(stopped.message), new RegExp(`^stopped .* ${100 - left} of 99 `, 'u'));
    const perform = await plan(client);
    const { timeToLive } = client.lease;
    t.mock.method(client.lease, 'timeToLive', () => timeToLive({}, { signal: AbortSignal.abort() }));
    assert.equal((await perform()).outcome, 'failed');
    assert.equal((await listIds()).length, left);
  },
};

for (const version of chooseVersions(['3.4', '3.5', '3.6', '3.7'])) {
  for (const [name, check] of Object.entries(cases)) {
    test(`etcd ${version}: ${name}`, async (t) => {
      if (haveEtcd(t, version)) {
        await check(await startWithLeases(t, version), t);
      }
    });
  }
}
