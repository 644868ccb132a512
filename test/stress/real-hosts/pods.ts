/** On one real master with the usual failures, the pod tail has kubectl's statuses, and a cause for each pod that is not ready. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { eventuallySucceeds } from '../../support/eventually.js';
import { Judge } from '../../support/real-hosts/judge.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { hostTimeoutScale, type RealHost } from '../../support/real-hosts/lab.js';
import { startHosts } from '../../support/real-hosts/repair.js';

const showTail = (words: string): string =>
  `script -qec 'stty cols 240; sudo NO_COLOR=1 TERM=xterm etcdscope kube watch ${words} --once --command-timeout 60s' /dev/null </dev/null`;

const listVersions = `kubectl get pods -A -o 'jsonpath={range .items[*]}{.metadata.name} {.metadata.resourceVersion}{"\\n"}{end}'`;

/** Compares the pods that have a line, and that do not change meanwhile. Returns their names. */
async function compare(host: RealHost, words: string): Promise<readonly string[]> {
  const commands = [listVersions, 'kubectl get pods -A --no-headers', showTail(words), listVersions];
  const output = await host.run(commands.join(' && echo ==== && '));
  const [before = [], table = [], tail = [], after = []] = output
    .split('====')
    .map((part) => part.trim().split(/\r?\n/u));
  const causeAt = tail.find((line) => /NAME +STATUS/u.test(line))?.indexOf('CAUSE') ?? assert.fail(output);
  return table.flatMap((row) => {
    const [, name = '', ready = '', status] = row.split(/ +/u);
    const line = tail.find((each) => each.startsWith(`    ${name} `));
    if (line === undefined || !before.some((each) => each.startsWith(`${name} `) && after.includes(each))) {
      return [];
    }
    assert.equal(line.trim().split(/ +/u)[1], status, output);
    const hasSucceeded = name.startsWith('ok-');
    assert.ok(/^(\d+)\/\1$/u.test(ready) || hasSucceeded || line.slice(causeAt).trim() !== '', line);
    return [name];
  });
}

/** Healthy pods, and pods that share a line, are asked for by name. Returns the number of pods. */
async function compareAll(host: RealHost): Promise<number> {
  const listNames = async () =>
    (await host.run(listVersions))
      .trim()
      .split('\n')
      .map((line) => line.replace(/ .*/u, ''));
  const names = await listNames();
  const compared = new Set(await compare(host, 'pods'));
  for (const name of names) {
    for (let attempt = 0; !compared.has(name) && (await listNames()).includes(name); attempt += 1) {
      assert.ok(attempt < 10, `${name} has no line`);
      for (const each of await compare(host, `pod/${name}`)) {
        compared.add(each);
      }
    }
  }
  return compared.size;
}

test('the pod tail agrees with kubectl on a real kubeadm master', async (t) => {
  const lab = await startHosts(t, 1);
  if (lab === undefined) {
    return;
  }
  const [host] = lab.hosts;
  const see = (words: string, pattern: RegExp, first = 'true') =>
    eventuallySucceeds(
      `the tail shows ${pattern}`,
      async () => assert.match(await host.run(`${first} && ${showTail(words)}`), pattern),
      hostTimeoutScale,
    );
  await createCluster(lab);
  await (await Judge.prepare(lab.hosts)).waitUntilWorking(host);
  await host.run(
    'kubectl apply -f -',
    await readFile(new URL('../../fixtures/failing-workloads.json', import.meta.url)),
  );
  await host.run('kubectl -n shop wait --for condition=available --timeout 5m deployment/web');
  await host.run('kubectl -n shop wait --for condition=failed --timeout 5m job/fails');

  await t.test('for every pod', async (st) => st.diagnostic(`${await compareAll(host)} pods`));

  await t.test('and names the causes that no event has', async () => {
    await see('pods bound-to-nothing', /Pending .* node m9 does not exist/u);
    await see('pods init-hangs', /Init:0\/1 .* wait-for-db still runs/u);
    await see('pods exits-zero', /exit 0/u);
    // The kubelet has not throttled the events of a new pod.
    await host.run('kubectl -n shop delete pods -l app=liveness');
    await see('pods liveness -n shop', /liveness probe failed/u);
    // As if the kubelet had throttled them.
    const deleteKills = 'kubectl -n shop delete events --field-selector reason=Killing';
    await see('pods liveness -n shop', /probably liveness probe/u, deleteKills);
  });
});
