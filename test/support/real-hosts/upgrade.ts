/** Masters of the previous Kubernetes version, with etcd 3.5. The programs and images of the next version are on the hosts. */

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { formCluster, importImages } from './kubeadm.js';
import type { Lab, RealHost } from './lab.js';

const installer = fileURLToPath(new URL('../../../scripts/install-upgrade-hosts.sh', import.meta.url));

/** kubeadm upgrades etcd only if its configuration has no imageTag, so the images get the tags that kubeadm asks for. */
async function prepareImages(host: RealHost): Promise<void> {
  await importImages(host);
  await host.runAsRoot(`wanted() { $1 config images list --kubernetes-version $($1 version -o short) | grep /$2:; }
    tag() { ctr -n k8s.io images tag --force $(tar -xOf /images/$2.tar manifest.json | grep -o 'registry[^"]*') $(wanted $1 $2); }
    tag /opt/new/kubeadm etcd
    tag kubeadm pause`);
}

export const upgradeKind = {
  installLayer: (): string => execFileSync(installer, { encoding: 'utf8' }).trim(),
  async createCluster(lab: Lab): Promise<void> {
    await Promise.all(lab.hosts.map(prepareImages));
    await formCluster(lab, { etcdTag: '' });
  },
};

const installKubeadm = 'install /opt/new/kubeadm /usr/bin/';
export const upgradeKubelet = 'install /opt/new/kube{let,ctl} /usr/bin/; systemctl restart kubelet';

/** The hosts have no CoreDNS, and no network in which the Job of kubeadm's health check could pull its image. */
const ignoredChecks =
  '--ignore-preflight-errors=SystemVerification,CoreDNSUnsupportedPlugins,CoreDNSMigration,CreateJob';

/** Starts `kubeadm upgrade` as the unit `upgrade`, because it takes longer than a command over ssh may. */
export function startKubeadm(host: RealHost, how: 'apply' | 'node'): Promise<string> {
  const action = how === 'apply' ? 'apply $(kubeadm version -o short) --yes' : 'node';
  return host.runAsRoot(
    `${installKubeadm}; systemd-run -q -u upgrade kubeadm upgrade ${action} ${ignoredChecks}`,
  );
}

/** Rejects with kubeadm's output if it has failed. */
export async function isKubeadmRunning(host: RealHost): Promise<boolean> {
  const state = await host.run(
    'systemctl is-failed -q upgrade && { sudo journalctl -u upgrade -o cat -n 30 >&2; exit 1; }; systemctl show upgrade -P ActiveState',
  );
  return state.trim() !== 'inactive';
}
