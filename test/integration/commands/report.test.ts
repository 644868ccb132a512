import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { type TestContext, test } from 'node:test';
import { emptyFolder } from '../../support/empty-folder.js';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { startEtcd } from '../../support/etcd/start-etcd.js';
import { createHostTree, kubeadmManifest } from '../../support/hosts/host-tree.js';
import { runProgram } from '../../support/program/run-program.js';

/** Every planted secret contains this word. */
const secret = 'hunter2zQ9';

async function makeDirectory(t: TestContext): Promise<string> {
  const directory = await emptyFolder(t);
  return directory;
}

function eventOf(pod: string, nowMs: number): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: `${pod}.1`, namespace: 'kube-system' },
    type: 'Warning',
    reason: 'Unhealthy',
    message: `probe failed: GET https://10.0.0.1/livez?token=${secret}`,
    involvedObject: { kind: 'Pod', namespace: 'kube-system', name: pod },
    lastTimestamp: new Date(nowMs).toISOString(),
    count: 12,
  });
}

test('a report holds what helps, and no secret from any place', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const rootPassword = `pw-${secret}`;
  const etcd = await startEtcd({ version: '3.6', auth: { rootPassword } });
  t.after(etcd.stop);
  const [url = ''] = etcd.endpoints;
  await etcd.etcdctl('put', '/registry/namespaces/kube-system', '{"apiVersion":"v1","kind":"Namespace"}');
  await etcd.etcdctl('put', '/registry/events/kube-system/etcd-m1.1', eventOf('etcd-m1', Date.now()));
  await etcd.etcdctl('put', `/registry/secrets/kube-system/token-${secret}`, secret);
  await etcd.etcdctl('put', `/registry/pods/kube-system/${secret}`, secret);
  await etcd.etcdctl('put', `/${secret}/a`, secret);

  const host = await createHostTree();
  t.after(host.remove);
  const manifest = kubeadmManifest([
    '--name=m1',
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url.replace('://', `://ann:${secret}@`)}`,
    `--initial-cluster=m1=https://ann:${secret}@10.0.0.1:2380,m2=https://10.0.0.2:2380`,
    '--heartbeat-interval=250',
    `--initial-cluster-token=${secret}`,
    `--discovery=https://discovery.example/${secret}`,
    `--auth-token=jwt,priv-key=/etc/${secret}.pem,sign-method=RS256`,
  ]);
  const variables = `    env:\n    - name: ETCD_ROOT_PASSWORD\n      value: ${secret}\n    image:`;
  await host.write({ '/etc/kubernetes/manifests/etcd.yaml': manifest.replace('    image:', variables) });

  const directory = await makeDirectory(t);
  const env = {
    ETCDSCOPE_ROOT: host.root,
    XDG_STATE_HOME: directory,
    ETCDCTL_PASSWORD: rootPassword,
    AWS_SECRET_ACCESS_KEY: secret,
  };
  const connection = ['--endpoints', url, '--user', 'root'];
  const put = await runProgram(['put', `/${secret}/b`, secret, '--yes', ...connection], { env });
  assert.equal(put.code, 0, put.stderr);

  const file = path.join(directory, 'help');
  const { code, stderr } = await runProgram(['triage', '--report', file, ...connection], { env });
  // The API server could not decode the pod.
  assert.equal(code, 2, stderr);
  const [page, json] = [await readFile(`${file}.md`, 'utf8'), await readFile(`${file}.json`, 'utf8')];
  const encoded = [Buffer.from(secret).toString('base64').slice(0, 12), Buffer.from(secret).toString('hex')];
  for (const text of [page, json, stderr]) {
    for (const word of [secret, ...encoded]) {
      assert.ok(!text.includes(word), text);
    }
  }

  for (const part of ['3.6.', 'heartbeat-interval', '250', 'Pod etcd-m1: Unhealthy, 12 times', 'put: done']) {
    assert.ok(page.includes(part) && json.includes(part), `${part} is missing:\n${page}`);
  }
  const report = JSON.parse(json);
  assert.deepEqual(
    [report.verdict, report.etcdVerdict, report.kubernetesVerdict],
    ['critical', 'ok', 'critical'],
  );
  assert.ok(page.includes(`✖ Kubernetes: \`${report.kubernetesProblems[0].code}\``), page);
  assert.deepEqual(
    report.members.map(({ name }: { name: string }) => name),
    ['m1'],
  );
  assert.equal(report.sizes.by, 'kind');
  for (const ending of ['md', 'json']) {
    assert.equal((await stat(`${file}.${ending}`)).mode & 0o777, 0o600);
  }
});

test('a report never replaces a file without being asked, and is written while no member responds', async (t) => {
  const directory = await makeDirectory(t);
  const file = path.join(directory, 'help.md');
  const line = ['triage', '--endpoints', 'http://127.0.0.1:1', '--dial-timeout', '500ms', '--report', file];
  await writeFile(file, 'mine');
  const refused = await runProgram(line);
  assert.equal(refused.code, 64);
  assert.match(refused.stderr, /help\.md exists already: name another file, or add --yes to replace it/u);
  assert.equal(await readFile(file, 'utf8'), 'mine');

  const replaced = await runProgram([...line, '--yes']);
  assert.equal(replaced.code, 3);
  assert.match(await readFile(file, 'utf8'), /critical: no member responds/u);

  const nowhere = await runProgram([...line.slice(0, -1), path.join(directory, 'none', 'x.json')]);
  assert.equal(nowhere.code, 3);
  assert.match(nowhere.stderr, /x\.json cannot be written: its directory does not exist/u);
});

test('a report has the sizes of prefixes, but not their names', async (t) => {
  if (!haveEtcd(t, '3.6')) {
    return;
  }
  const etcd = await startEtcd({ version: '3.6' });
  t.after(etcd.stop);
  await etcd.etcdctl('put', '/customer-acme/plan', '1');
  const file = path.join(await makeDirectory(t), 'help');
  await runProgram(['triage', '--report', file, '--endpoints', etcd.endpoints.join()]);
  const [page, json] = [await readFile(`${file}.md`, 'utf8'), await readFile(`${file}.json`, 'utf8')];
  assert.doesNotMatch(page + json, /customer-acme/u);
  assert.equal(JSON.parse(json).sizes.groups[0].keys, 1);
});
