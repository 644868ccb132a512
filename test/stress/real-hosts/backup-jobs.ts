/** Backup jobs that fail under the real systemd and the real controllers of Kubernetes. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skip } from '../../support/etcd/etcd-binaries.js';
import { eventuallySucceeds } from '../../support/eventually.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { findLabObstacle, hostTimeoutScale, Lab, type RealHost } from '../../support/real-hosts/lab.js';

/** Returns the problems with backups, each as `CODE: TITLE; EVIDENCE`. */
async function listProblems(host: RealHost): Promise<string> {
  const { stdout } = await host.ssh('sudo etcdscope triage --kubernetes -o json');
  const { findings } = JSON.parse(stdout) as { findings: readonly Record<string, string>[] };
  return findings
    .filter(({ rule, severity }) => rule?.startsWith('backup') && severity !== 'ok')
    .map(({ code, title, evidence }) => `${code}: ${title}; ${evidence}`)
    .join('\n');
}

const expectProblems = (host: RealHost, pattern: RegExp): Promise<void> =>
  eventuallySucceeds(
    `${pattern}`,
    async () => assert.match(await listProblems(host), pattern),
    hostTimeoutScale,
  );

const none = /^$/u;

async function runUnit(host: RealHost, script: string): Promise<void> {
  await host.runAsRoot(`
    echo '${script}' > /opt/backup.sh
    sleep 2
    systemctl start etcd-backup.service || true`);
}

const cronJob = (image: string, certificate: string) => ({
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata: { name: 'etcd-backup', namespace: 'kube-system' },
  spec: {
    schedule: '0 0 1 1 *',
    jobTemplate: {
      spec: {
        backoffLimit: 0,
        template: {
          spec: {
            hostNetwork: true,
            restartPolicy: 'Never',
            containers: [
              {
                name: 'backup',
                image,
                imagePullPolicy: 'Never',
                command: [
                  ...['etcdctl', '--endpoints=https://127.0.0.1:2379', '--cacert=/pki/ca.crt'],
                  ...[`--cert=/pki/${certificate}.crt`, `--key=/pki/${certificate}.key`],
                  ...['snapshot', 'save', '/backup/etcd.db'],
                ],
                volumeMounts: [
                  { name: 'pki', mountPath: '/pki' },
                  { name: 'backup', mountPath: '/backup' },
                ],
              },
            ],
            volumes: [
              { name: 'pki', hostPath: { path: '/etc/kubernetes/pki/etcd' } },
              { name: 'backup', hostPath: { path: '/var/backups/job', type: 'DirectoryOrCreate' } },
            ],
          },
        },
      },
    },
  },
});

test('backup jobs on a real kubeadm master', async (t) => {
  const obstacle = findLabObstacle();
  if (obstacle !== undefined) {
    skip(t, obstacle);
    return;
  }
  const lab = await Lab.start(1);
  t.after(() => lab.stop());
  const [host] = lab.hosts;
  await createCluster(lab);

  await t.test('a unit is a finding while its last run has saved nothing', async () => {
    await host.runAsRoot(`
      mkdir -p /var/backups/etcd
      cd /etc/systemd/system
      printf '[Service]\\nType=oneshot\\nExecStart=/bin/sh /opt/backup.sh\\n' > etcd-backup.service
      printf '[Timer]\\nOnCalendar=hourly\\n[Install]\\nWantedBy=timers.target\\n' > etcd-backup.timer
      systemctl enable --now etcd-backup.timer`);
    const save = 'etcdscope snapshot save --dir /var/backups/etcd';
    await runUnit(host, save);
    assert.match(await listProblems(host), none);

    await runUnit(host, `${save} --cacert /missing.crt`);
    await expectProblems(host, /^backup-job-failed: .*etcd-backup\.service saved nothing; .*missing\.crt/u);

    await runUnit(host, `${save} --keep 6m`);
    assert.equal(await host.run('systemctl show etcd-backup -P ExecMainStatus').then(Number), 2);
    assert.match(await listProblems(host), none);

    await runUnit(host, `${save} --cacert /missing.crt; echo password=hunter2hunter2`);
    await expectProblems(
      host,
      /^backup-job-failed: .*saved nothing; .*missing\.crt.*its last line: password=(?!hunter)/u,
    );

    await runUnit(host, save);
    assert.match(await listProblems(host), none);
  });

  await t.test('a CronJob is a finding until a run succeeds', async () => {
    const image = await host.run("sudo grep -o 'registry.k8s.io/etcd.*' /etc/kubernetes/manifests/etcd.yaml");
    const runJob = (certificate: string) =>
      host.run(`
        echo '${JSON.stringify(cronJob(image.trim(), certificate))}' | kubectl apply -f -
        kubectl -n kube-system create job ${certificate} --from=cronjob/etcd-backup`);
    await runJob('missing');
    await expectProblems(
      host,
      /^backup-cronjob-failed: .*kube-system\/etcd-backup saved nothing; .*missing\.crt/u,
    );
    await runJob('healthcheck-client');
    await expectProblems(host, none);
  });
});
