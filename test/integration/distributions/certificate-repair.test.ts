/** The plans of `repair` for certificates are typed with the real kubeadm, and openssl reads the results. */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { haveEtcd } from '../../support/etcd/etcd-binaries.js';
import { eventually } from '../../support/eventually.js';
import { haveKubernetes, kubernetesBinary } from '../../support/kubernetes/api-server.js';
import type { TriageFinding } from '../../support/triage/run-triage.js';
import { createHosts, parseJson } from './namespace-hosts.js';

const dayMs = 86_400_000;
const api = 'apiVersion: kubeadm.k8s.io/v1beta4';

/** A master without a kubelet, on which only etcd runs. Its certificates are ECDSA for five years. */
async function createMaster(t: TestContext) {
  const [host] = await createHosts(t, 1);
  assert.ok(host);
  const init = async (cluster: string, ...phases: readonly string[]) => {
    const node = `kind: InitConfiguration\nnodeRegistration: {name: m1}\nlocalAPIEndpoint: {advertiseAddress: ${host.address}}`;
    const text = `${api}\n${node}\n---\n${api}\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.3\n${cluster}`;
    await writeFile(join(host.root, 'first.yaml'), text);
    await host.run(phases.map((phase) => `kubeadm ${phase} --config=first.yaml`).join(' && '));
  };
  await host.run('mount -t tmpfs none /var/log && mount -t tmpfs none /opt');
  const phases = ['certs all', 'kubeconfig all', 'control-plane all', 'etcd local'];
  await init(
    'encryptionAlgorithm: ECDSA-P256\ncertificateValidityPeriod: 43800h',
    ...phases.map((phase) => `init phase ${phase}`),
  );
  host.start(String.raw`exec $(sed -n 's/^    - \(etcd\|--.*\)$/\1/p' /etc/kubernetes/manifests/etcd.yaml)`);
  await eventually('etcd serves', async () => (await host.start('etcdscope status').ended).code === 0);
  /** Runs etcdscope with a clock that is wrong by so many days. */
  const runShifted = (line: string, days = 0) => {
    const shift = `const{now}=Date;Date.now=()=>now()+${days * dayMs}`;
    return host.start(`export NODE_OPTIONS='--import=data:text/javascript,${shift}'; ${line}`).ended;
  };
  return { host, init, runShifted };
}

interface Plan {
  readonly sameAs: readonly string[];
  readonly undoCommands: readonly string[];
  readonly checks: readonly { readonly result: string; readonly text: string }[];
}

test('certificates of a master without an API server', async (t) => {
  if (!haveKubernetes(t) || !haveEtcd(t, '3.6')) {
    return;
  }
  const { host, init, runShifted } = await createMaster(t);
  const run = async (line: string, days = 0) => (await runShifted(line, days)).output;
  const pki = '/etc/kubernetes/pki';
  const plan = async (days = 0): Promise<Plan> =>
    parseJson(await runShifted('etcdscope repair --dry-run -o json', days));
  const triage = async (days: number): Promise<readonly TriageFinding[]> =>
    parseJson(await runShifted('etcdscope triage --kubernetes -o json', days)).findings;
  /** Types kubeadm's part of the plan, and checks that the undo knows each file that has changed. */
  const type = async ({ sameAs, undoCommands }: Plan) => {
    const hash = async () =>
      (await host.run('find /etc/kubernetes -type f ! -name "*.old*" | xargs sha256sum')).split('\n');
    const before = await hash();
    await host.run(
      ['set -e', ...sameAs.filter((line) => /^(?:sh -c 'node|mv|kubeadm)/u.test(line))].join('\n'),
    );
    for (const line of (await hash()).filter((each) => !before.includes(each))) {
      // `pki` may be a link to `ssl`, and the plan uses the name that the manifests have.
      const viaLink = (text: string) => text.replaceAll('/kubernetes/ssl/', '/kubernetes/pki/');
      const path = viaLink(line.slice(line.indexOf('/')));
      assert.ok(
        undoCommands.some((command) => viaLink(command).endsWith(` ${path}`)),
        path,
      );
    }
  };
  /** Returns the size of the key, and the years that are left. */
  const describe = async (name: string) => {
    const read = name.endsWith('.conf')
      ? `sed -n 's/.*client-certificate-data: //p' /etc/kubernetes/${name} | base64 -d`
      : `cat ${pki}/${name}`;
    const text = await host.run(`${read} | openssl x509 -noout -text`);
    const endMs = Date.parse(/Not After : (.*)/u.exec(text)?.[1] ?? '');
    return [Number(/Public-Key: \((\d+)/u.exec(text)?.[1]), Math.round((endMs - Date.now()) / (365 * dayMs))];
  };

  await t.test('a wrong clock is the finding, and nothing advises a renewal', async () => {
    await host.run('mkdir -p /run/systemd/system');
    for (const [days, code] of [
      [-1_100, 'clock-behind'],
      [2_000, 'clock-ahead'],
    ] as const) {
      const findings = await triage(days);
      assert.equal(findings[0]?.code, code);
      const others = await run('etcdscope get key; etcdscope repair --dry-run', days);
      assert.doesNotMatch(JSON.stringify(findings) + others, /renew |etcdscope repair|openssl x509/u);
    }
    assert.match(await run('etcdscope kube triage', -1_100), /\[clock-behind\]/u);
    assert.match(await run('etcdscope kube triage -o json', -1_100), /"kube-clock-wrong"/u);
    await host.run('rm -r /run/systemd');
  });

  await t.test('a late check of the certificates is repeated, and named if it is always late', async () => {
    /** Timers whose `ms` meets the condition expire at once, as in a process that has stalled. */
    const triageLate = async (condition: string) => {
      const script = `const wait = setTimeout;
        globalThis.setTimeout = (call, ms, ...args) =>
          ${condition} ? (queueMicrotask(() => call(...args)), wait(() => {})) : wait(call, ms, ...args);`;
      await writeFile(join(host.root, 'late.cjs'), script);
      return runShifted('NODE_OPTIONS+=" -r ./late.cjs" etcdscope triage --kubernetes -o json', -1_100);
    };
    // Each check has 5 s at the first attempt.
    assert.equal(parseJson(await triageLate('ms === 5000')).findings[0]?.code, 'clock-behind');
    const { code, output } = await triageLate('ms >= 5000');
    assert.equal(code, 3);
    assert.match(output, /the check of the configuration did not finish.*check this machine's clock/su);
  });

  await t.test('a renewal keeps key types and lifetimes, also through a linked directory', async () => {
    await host.run(`mv ${pki} /etc/kubernetes/ssl && ln -s ssl ${pki}`);
    await host.run('sed -i s,/kubernetes/pki,/kubernetes/ssl, /etc/kubernetes/manifests/kube-*');
    await host.run('mv /etc/kubernetes/kubelet.conf /etc/kubernetes/bootstrap-kubelet.conf');
    const renewal = await plan(2_000);
    assert.ok(
      renewal.checks.some(({ result, text }) => result === 'caution' && text.includes('no time server')),
    );
    await type(renewal);
    for (const name of ['apiserver.crt', 'etcd/peer.crt', 'admin.conf']) {
      assert.deepEqual(await describe(name), [256, 5], name);
    }
    await host.run('sed -i s,/kubernetes/ssl,/kubernetes/pki, /etc/kubernetes/manifests/kube-*');
  });

  await t.test(
    'each file keeps its own profile, and a lost file gets the profile of its siblings',
    async () => {
      await init('encryptionAlgorithm: RSA-3072\ncertificateValidityPeriod: 17520h', 'certs renew apiserver');
      await init(
        'encryptionAlgorithm: ECDSA-P256\ncertificateValidityPeriod: 10s',
        'certs renew scheduler.conf',
      );
      await host.run(`rm ${pki}/apiserver.key ${pki}/apiserver-etcd-client.*`);
      await type(await plan());
      assert.deepEqual(await describe('apiserver.crt'), [3072, 2]);
      assert.deepEqual(await describe('apiserver-etcd-client.crt'), [256, 5]);
      assert.deepEqual(await describe('scheduler.conf'), [256, 1]);
    },
  );

  await t.test('kubeadm is found in /opt/bin, and must exist and accept the configuration', async () => {
    await host.run(`rm ${pki}/apiserver-etcd-client.key; mkdir /opt/bin /opt/path`);
    await host.run('ln -s "$(command -v etcdscope)" /opt/path && ln -s /bin/true /opt/bin/systemctl');
    const show = () => run('PATH=/opt/path:/usr/bin:/bin etcdscope repair --dry-run');
    const install = (script: string) =>
      host.run(
        `cat > /opt/bin/kubeadm <<'E'\n#!/bin/sh\n${script}\nexec ${kubernetesBinary('kubeadm')} "$@"\nE\nchmod +x /opt/bin/kubeadm`,
      );
    assert.match(await show(), /nothing was done: the plan needs kubeadm/u);
    await install('test "$2" = images && echo no such field >&2 && exit 1');
    assert.match(await show(), /nothing was done: .*no such field/u);
    await install('test "$1" = version && echo v1.30.14 && exit; test "$2" = images && exit');
    assert.match(await show(), /cannot keep the lifetime.*dry run/su);
  });
});
