/** One master whose manifests were edited, or whose programs run with old files. */

import assert from 'node:assert/strict';
import { eventuallySucceeds } from '../../../support/eventually.js';
import { etcdctl } from '../../../support/real-hosts/judge.js';
import { hostTimeoutScale, type RealHost } from '../../../support/real-hosts/lab.js';
import { assertNothingDone, reboot, runRepair, waitUntilEnded } from '../../../support/real-hosts/repair.js';
import { waitForMirrorPods } from '../../../support/real-hosts/saved-hosts.js';
import { pasteAdvice } from '../../../support/repair/paste.js';
import {
  addLimitRange,
  auditPolicy,
  getMirrorPod,
  readRunningHash,
  refuseMirrorPods,
  serveForMinute,
  waitForRecord,
} from '../mirror-pods.js';
import { onMaster, type RepairCase } from './case.js';
import { runWhenPossible } from './changes.js';
import { expectWorking } from './services.js';

const manifests = '/etc/kubernetes/manifests';
const readyPods = 'kubectl wait pods --all -n kube-system --for condition=Ready --timeout 4m';

const edit = (host: RealHost, program: string, script: string): Promise<string> =>
  host.runAsRoot(
    `sed '${script}' ${manifests}/${program}.yaml >/root/edited; cp /root/edited ${manifests}/${program}.yaml`,
  );

const read = (host: RealHost, program: string): Promise<string> =>
  host.run(`sudo cat ${manifests}/${program}.yaml`);

async function listBlamed(host: RealHost, basis = 'cause'): Promise<readonly string[]> {
  const { stdout } = await host.ssh('sudo etcdscope triage --kubernetes -o json');
  const { findings } = JSON.parse(stdout) as {
    findings: { evidence: string; change?: { path: string; basis: string } }[];
  };
  return findings.flatMap(({ change, evidence }) =>
    change?.basis === basis ? `${change.path}: ${evidence}` : [],
  );
}

const waitForBlame = (host: RealHost, pattern: RegExp, basis?: string): Promise<void> =>
  eventuallySucceeds(
    `triage blames ${pattern}`,
    async () => assert.match((await listBlamed(host, basis)).join(' '), pattern),
    hostTimeoutScale,
  );

const addFlag = (host: RealHost, flag: string): Promise<string> =>
  edit(host, 'kube-apiserver', `s,^    - kube-apiserver$,&\\n    - ${flag},`);

const getApiServer = getMirrorPod('kube-apiserver');

const waitForLog = (host: RealHost, text: string): Promise<string> =>
  runWhenPossible(host, `sudo grep -rqs '${text}' /var/log/pods`);

export const revertCases: readonly RepairCase[] = [
  onMaster(
    'wrong-line',
    'a wrong port in the manifest of the API server',
    async ({ judge, host, repair }) => {
      await edit(host, 'kube-apiserver', 's/^spec:/# ask Ann first\\n&/');
      const before = await read(host, 'kube-apiserver');
      await edit(host, 'kube-apiserver', '/--etcd-servers/s/2379/2380/');
      await waitForBlame(host, /kube-apiserver\.yaml/u);
      assert.match(
        await host.run('sudo etcdscope repair --dry-run'),
        /@@ -(\d+) \+\1 @@\n +- {4}- --etcd-servers=\S+:2380\n +\+ {4}- --etcd-servers=\S+:2379\n/u,
      );
      await repair(host);
      assert.equal(await read(host, 'kube-apiserver'), before);
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'wrong-line-long-ago',
    'a wrong image of the scheduler, after a compaction and a reboot',
    async ({ judge, host }) => {
      await host.run(readyPods);
      const before = await read(host, 'kube-scheduler');
      await edit(host, 'kube-scheduler', '/image:/s/$/9/');
      await waitForBlame(host, /kube-scheduler\.yaml/u);
      await host.run(
        `${etcdctl} compact --physical $(${etcdctl} get x -w fields | sed -n 's/^"Revision" : //p')`,
      );
      await reboot(host);
      await eventuallySucceeds('kubectl works', () => host.run('kubectl get nodes'), hostTimeoutScale);
      await waitForBlame(host, /kube-scheduler\.yaml/u);
      await runRepair(host);
      assert.equal(await read(host, 'kube-scheduler'), before);
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'typo-under-limit-range',
    'a typo goes, and the limit that only the mirror pod has is not written',
    async ({ host }) => {
      await addLimitRange(host);
      await addFlag(host, '--goaway-chance=0');
      const hash = await waitForRecord(host, '--goaway-chance');
      assert.match(await host.run(`${getApiServer} -o yaml`), /memory: 128Mi/u);
      const before = await read(host, 'kube-apiserver');
      await edit(host, 'kube-apiserver', 's/--goaway-chance=0/--goaway-chanse=QZJ/');
      await waitForLog(host, 'unknown flag: --goaway-chanse');
      // The value of an unknown flag may be a secret.
      assert.doesNotMatch(await runRepair(host), /QZJ/u);
      assert.equal(await read(host, 'kube-apiserver'), before);
      assert.equal(await readRunningHash(host, 'kube-apiserver'), hash);
    },
  ),

  onMaster(
    'good-edit-broken-policy',
    'a good edit restarts the API server, whose audit policy is broken',
    async ({ host }) => {
      await host.runAsRoot(auditPolicy.write);
      await addFlag(host, auditPolicy.flags.join('\\n    - '));
      await waitForRecord(host, '--audit-policy-file');
      await host.runAsRoot(auditPolicy.misspell);
      await addFlag(host, '--audit-log-maxage=30');
      await waitForLog(host, 'Unsupported value');
      await waitForBlame(host, /^\/etc\/kubernetes\/pki\/audit\.yaml: /u);
      await assertNothingDone(host);
      await host.runAsRoot(auditPolicy.write);
      await waitForRecord(host, '--audit-log-maxage');
    },
  ),

  onMaster(
    'audit-without-mount',
    'the printed lines mount the audit policy, and the edit stays',
    async ({ judge, host }) => {
      const policy = '/etc/kubernetes/audit.yaml';
      await host.run(
        `sudo tee ${policy}`,
        'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n',
      );
      await addFlag(host, `--audit-policy-file=${policy}\\n    - --audit-log-path=-`);
      await waitForLog(host, 'loading audit policy file');
      await waitForBlame(host, /kube-apiserver\.yaml/u);
      const { stdout } = await host.ssh('sudo etcdscope triage');
      assert.match(stdout, /Mount audit\.yaml.*Below line.*etcdscope repair/su);
      await host.run('sudo tee /root/edited', pasteAdvice(stdout, await read(host, 'kube-apiserver')));
      await host.runAsRoot(`cp /root/edited ${manifests}/kube-apiserver.yaml`);
      await waitForRecord(host, '--audit-policy-file');
      await waitForLog(host, 'ResponseComplete');
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'mirror-pod-refused',
    'Pod Security keeps a good edit from being recorded, so a later typo needs --revert',
    async ({ host }) => {
      await refuseMirrorPods(host);
      await addFlag(host, '--profiling=false');
      await runWhenPossible(host, `${getApiServer} 2>&1 | grep -q NotFound`);
      await serveForMinute(host);
      await addFlag(host, '--profilling=false');
      await waitForLog(host, 'unknown flag: --profilling');
      await waitForBlame(host, /kube-apiserver\.yaml.*a later version/u, 'correlation');
      assert.match(await assertNothingDone(host), /repair --revert/u);
    },
  ),

  onMaster('invalid-etcd-manifest', 'the manifest of etcd is no YAML', async ({ judge, host }) => {
    await edit(host, 'etcd', 's/^ \\(.*--snapshot-count\\)/\\1/');
    await waitUntilEnded(host, 'etcd');
    await waitForBlame(host, /etcd\.yaml/u);
    assert.match(await runRepair(host), /comments are lost/u);
    await expectWorking(judge, host);
  }),

  onMaster(
    'lost-manifests',
    'the manifests of etcd and the API server were deleted',
    async ({ judge, host }) => {
      await host.runAsRoot(`rm ${manifests}/{etcd,kube-apiserver}.yaml`);
      await waitUntilEnded(host, 'etcd');
      await waitForBlame(host, /etcd\.yaml/u);
      await runRepair(host);
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'wrong-data-directory',
    'etcd runs empty, and only --revert brings it back',
    async ({ judge, host, repair }) => {
      await edit(host, 'etcd', 's,--data-dir=.*,--data-dir=/var/lib/etcd-data,');
      await waitForBlame(host, /etcd\.yaml/u);
      assert.match(await assertNothingDone(host), /repair --revert/u);
      await repair(host, '--revert');
      await expectWorking(judge, host);
    },
  ),

  onMaster('unfinished-restore', 'a restore has changed only --data-dir', async ({ judge, host }) => {
    await host.run(`${etcdctl} snapshot save /root/backup.db && kubectl create configmap later`);
    await host.runAsRoot(
      '"$(find /var/lib/containerd -name etcdutl -type f | head -1)" snapshot restore /root/backup.db --data-dir /var/lib/etcd-from-backup',
    );
    await edit(host, 'etcd', 's,--data-dir=.*,--data-dir=/var/lib/etcd-from-backup,');
    await waitForBlame(host, /etcd\.yaml/u);
    assert.match(await assertNothingDone(host), /repair --finish-change.*repair --revert/su);
    await runRepair(host, '--finish-change');
    await expectWorking(judge, host);
    await host.run(
      '! kubectl get configmap later && sudo grep -rqa configmaps/default/later /var/lib/etcd/member',
    );
  }),

  onMaster(
    'renewed-not-restarted',
    'the scheduler still uses its expired certificate',
    async ({ judge, host, repair }) => {
      await host.runAsRoot(`cd /etc/kubernetes
      openssl req -new -newkey rsa:2048 -nodes -keyout /tmp/k.key -subj /CN=system:kube-scheduler |
        openssl x509 -req -CA pki/ca.crt -CAkey pki/ca.key -days 0 -extfile <(echo extendedKeyUsage=clientAuth) -out /tmp/k.crt
      kubectl --kubeconfig scheduler.conf config set-credentials system:kube-scheduler --client-certificate /tmp/k.crt --client-key /tmp/k.key --embed-certs
      pid=$(pidof kube-scheduler); kill $pid; tail --pid=$pid -f /dev/null
      until ss -ltnH 'sport = 10259' | grep -q .; do sleep 1; done
      sleep 5; kubeadm certs renew scheduler.conf`);
      await waitForBlame(host, /scheduler\.conf/u, 'not-loaded');
      await repair(host);
      await expectWorking(judge, host);
    },
  ),

  onMaster(
    'deliberate-change',
    'a change that works is never blamed, also while it takes effect',
    async ({ judge, host }) => {
      const watch = async (change: Promise<unknown>): Promise<void> => {
        let hasEnded = false;
        const ending = change
          .then(() => waitForMirrorPods(host))
          .then(() => host.run(readyPods))
          .finally(() => {
            hasEnded = true;
          });
        ending.catch(() => undefined);
        const blames = [];
        while (!hasEnded) {
          blames.push(...(await listBlamed(host)));
        }
        await ending;
        assert.deepEqual(blames, []);
      };
      const isRunning = (flag: string) =>
        eventuallySucceeds(
          flag,
          () => host.run(`kubectl get pods -n kube-system -o yaml | grep -e ${flag}`),
          hostTimeoutScale,
        );
      await watch(
        edit(host, 'kube-apiserver', 's/^    - kube-apiserver$/&\\n    - --event-ttl=2h/').then(() =>
          isRunning('--event-ttl'),
        ),
      );
      // kubeadm writes the manifest from its configuration again, without that flag.
      await watch(
        host.run(
          'sudo kubeadm upgrade node phase control-plane --etcd-upgrade=false --certificate-renewal=false',
        ),
      );
      assert.doesNotMatch(await read(host, 'kube-apiserver'), /event-ttl/u);
      await expectWorking(judge, host);
      assert.deepEqual(await listBlamed(host, 'correlation'), []);
    },
  ),
];
