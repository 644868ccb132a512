/** Boots a real host without Kubernetes, and starts a container engine on it. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { skip } from '../../etcd/etcd-binaries.js';
import type { RealHost } from '../lab.js';
import { startHosts } from '../repair.js';

const home = fileURLToPath(new URL('../../../../.cache/container-hosts', import.meta.url));

/** No registry is in reach, so both images have the etcd of the lab. */
export const images = {
  etcd: 'quay.io/coreos/etcd:v3.6',
  bitnami: 'bitnami/etcd:3.6',
  app: 'localhost/app:1.0',
};

/** Has the paths and the user of Bitnami's image. As there, etcd's data directory is only set by the start script. */
const bitnamiFiles = {
  Dockerfile: `FROM ${images.etcd}
COPY root /
COPY --chown=1001:0 bitnami /bitnami
WORKDIR /opt/bitnami/etcd
USER 1001
ENTRYPOINT ["/opt/bitnami/scripts/etcd/entrypoint.sh"]
CMD ["/opt/bitnami/scripts/etcd/run.sh"]`,
  'root/opt/bitnami/scripts/etcd/entrypoint.sh': `#!/bin/sh
[ "$ALLOW_NONE_AUTHENTICATION" = yes ] && exec "$@"`,
  'root/opt/bitnami/scripts/etcd/run.sh': `#!/bin/sh
export ETCD_DATA_DIR=/bitnami/etcd/data
exec /opt/bitnami/etcd/bin/etcd`,
};

/** Returns a script that writes a file. */
export const writeFile = (path: string, text: string): string =>
  `install -D -m 644 /dev/stdin ${path} <<'FILE'\n${text}\nFILE`;

const loadImage = (engine: string): string =>
  `${engine} tag "$(${engine} load -q -i /images/etcd.tar | cut -d' ' -f3)" ${images.etcd}`;

export const startDocker = `systemctl start docker
  ${loadImage('docker')}`;

export const addOtherImages = `docker load -q -i /images/app.tar
  cd "$(mktemp -d)"
  ${Object.entries(bitnamiFiles)
    .map(([path, text]) => writeFile(path, text))
    .join('\n')}
  chmod 755 root/opt/bitnami/scripts/etcd/*
  mkdir -p bitnami/etcd root/opt/bitnami/etcd/bin
  ln -s /usr/local/bin/etcd root/opt/bitnami/etcd/bin/
  install -D /bin/busybox root/bin/sh
  docker build -q -t ${images.bitnami} .`;

export const startPodman = loadImage('podman');

export const installEtcd = 'tar -xOf /images/etcd.tar layer.tar | tar -C / -x ./usr/local/bin/etcd';

/**
 * Boots a host that ends with the test. Undefined if the test is skipped.
 * @param scripts run as root after the boot
 */
export async function startHost(t: TestContext, ...scripts: string[]): Promise<RealHost | undefined> {
  if (!existsSync(join(home, 'version'))) {
    skip(
      t,
      'This test needs Docker and Podman for its host; scripts/install-container-hosts.sh unpacks them.',
    );
    return undefined;
  }
  const lab = await startHosts(t, 1, { installLayer: () => join(home, 'layer') });
  await lab?.hosts[0].runAsRoot(scripts.join('\n'));
  return lab?.hosts[0];
}
