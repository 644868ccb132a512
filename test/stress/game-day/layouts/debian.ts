/** The unit of Debian's package etcd-server, which runs etcd as the user etcd. It is copied from this machine. */

import { readFileSync } from 'node:fs';
import type { Host } from '../hosts/host.js';
import { Systemd } from '../hosts/systemd.js';
import { installTools } from '../hosts/tools.js';
import { dropInDirectory, unitPath } from '../hosts/unit-file.js';
import { issueCertificate, readMemberCertificate, tlsSettings } from './certificates.js';
import { type Layout, listClusterFlags, type Setup } from './layout.js';

const defaultsPath = '/etc/default/etcd';
const configPath = '/etc/etcd/etcd.conf.yml';
const dataDirectory = '/var/lib/etcd/default';
const walDisk = '/var/lib/etcd-wal';
const walDirectory = `${walDisk}/wal`;

function listFlags({ address }: Host, setup: Setup): Record<string, string> {
  const scheme = setup.hasTls ? 'https' : 'http';
  return {
    'listen-peer-urls': `${scheme}://${address}:2380`,
    'listen-client-urls': `${scheme}://127.0.0.1:2379,${scheme}://${address}:2379`,
    'initial-advertise-peer-urls': `${scheme}://${address}:2380`,
    'advertise-client-urls': `${scheme}://${address}:2379`,
    ...listClusterFlags(scheme, setup),
  };
}

function formatVariables(host: Host, setup: Setup): string {
  const tls = Object.entries(setup.hasTls ? tlsSettings : {});
  return [
    ...Object.entries(listFlags(host, setup)),
    ...tls,
    ...tls.map(([name, value]) => [`peer-${name}`, value] as const),
  ]
    .map(([name, value]) => `ETCD_${name.toUpperCase().replaceAll('-', '_')}="${value}"\n`)
    .join('');
}

const formatKeys = (settings: Record<string, string>, indent = ''): string =>
  Object.entries(settings)
    .map(([name, value]) => `${indent}${name}: ${value}\n`)
    .join('');

/** @param variables lines for the end of /etc/default/etcd */
async function installPackage(host: Host, variables: string): Promise<Systemd> {
  for (const path of [unitPath, '/var/lib/dpkg/status']) {
    host.write(path, readFileSync(path, 'utf8'));
  }
  host.write(defaultsPath, `${readFileSync(defaultsPath, 'utf8')}${variables}`);
  await host.run(`install -d -o etcd -g etcd -m 700 /var/lib/etcd ${dataDirectory}`);
  const systemd = new Systemd(host);
  await installTools(host, systemd, ['systemctl', 'journalctl']);
  return systemd;
}

export const unitLayout: Layout = {
  name: 'debian-unit',
  scheme: 'http',
  growsFromOne: false,
  keyPrefix: '/app/',
  dataDirectory,
  listMounts: ({ etcd }) => ({ '/usr/bin/etcd': etcd }),
  flagsPath: defaultsPath,
  addFlag: (content, flag) => content.replace(/^DAEMON_ARGS="/mu, `$&${flag} `),
  install: (host, setup) => installPackage(host, `${formatVariables(host, setup)}DAEMON_ARGS=""\n`),
};

/** With `--config-file`, etcd ignores all other flags and all variables. */
export const configFileLayout: Layout = {
  ...unitLayout,
  name: 'config-file',
  configPath,
  install(host, setup) {
    const settings = {
      name: host.name,
      'data-dir': dataDirectory,
      'enable-grpc-gateway': 'true',
      ...listFlags(host, setup),
    };
    const sections = (setup.hasTls ? ['client', 'peer'] : []).map(
      (side) => `${side}-transport-security:\n${formatKeys(tlsSettings, '  ')}`,
    );
    host.write(configPath, [formatKeys(settings), ...sections].join(''));
    host.write(
      `${dropInDirectory}/override.conf`,
      `[Service]\nExecStart=\nExecStart=/usr/bin/etcd --config-file ${configPath} $DAEMON_ARGS\n`,
    );
    return installPackage(host, 'DAEMON_ARGS=""\n');
  },
};

/** The log is on a file system of its own. */
export const walDirLayout: Layout = {
  ...unitLayout,
  name: 'wal-dir',
  walDirectory,
  async install(host, setup) {
    await host.run(`mkdir ${walDisk}; mount -t tmpfs -o mode=700 wal ${walDisk}; chown etcd: ${walDisk}`);
    return installPackage(host, `${formatVariables(host, setup)}DAEMON_ARGS="--wal-dir=${walDirectory}"\n`);
  },
};

/** Returns one of these layouts with certificates for clients and peers. */
export const addTls = (layout: Layout): Layout => ({
  ...layout,
  scheme: 'https',
  readCertificate: readMemberCertificate,
  async install(host, setup) {
    await issueCertificate(host, setup.first);
    return layout.install(host, { ...setup, hasTls: true });
  },
});
