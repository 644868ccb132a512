import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { kubernetesBinary } from '../../support/kubernetes/api-server.js';

const run = promisify(execFile);

const configuration = `
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 10.0.0.1}
nodeRegistration: {name: master-1, criSocket: unix:///run/containerd/containerd.sock}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v1.34.3
`;

/**
 * Makes the files of a master below a temporary directory, with kubeadm itself. kubeadm changes its root
 * directory for that, which only root may do.
 */
export async function makeKubeadmHost(test: TestContext): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'etcdscope-master-'));
  test.after(() => rm(root, { recursive: true, force: true }));
  await mkdir(join(root, 'tmp'));
  await mkdir(join(root, 'etc'));
  await writeFile(join(root, 'kubeadm.yaml'), configuration);
  for (const phase of ['certs all', 'kubeconfig all', 'control-plane all', 'etcd local']) {
    const words = ['--rootfs', root, 'init', 'phase', ...phase.split(' '), '--config', '/kubeadm.yaml'];
    await run(kubernetesBinary('kubeadm'), words);
  }
  return root;
}
