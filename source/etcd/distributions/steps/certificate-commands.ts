/** The commands with which kubeadm and openssl replace a certificate or a kubeconfig. They need no API server and no internet. */

import { shellWord } from '../../../../node-core/shared/shell-word.js';
import { safeText } from '../../../base/text/safe-text.js';
import { findKeyPath } from '../../../host/credentials/kubeadm.js';
import type { HostCommand, TypedCommand } from '../../../messages/typed-command.js';
import { hostCommand, repairCommand, shellCommand } from '../../../messages/typed-command.js';
import { runsPrograms } from './host-effect.js';
import { moveFile } from './operations.js';
import type { RemedyStep } from './remedy-step.js';

/** The advice for certificates of this host that `repair` replaces. */
export const replaceWithRepair = (certificates: string) => ({
  next: `replace ${certificates} with repair, which runs kubeadm and restarts what is needed. With --dry-run it prints each command`,
  commands: [repairCommand],
});

export const kubeadmConfiguration = '/etc/kubernetes/regenerate.yaml';

export interface KubeadmSettings {
  readonly name?: string;
  /** Without it, kubeadm takes the address of the default route, which may be in another network. */
  readonly address?: string;
  readonly port?: number | undefined;
  /** Fields of the ClusterConfiguration. */
  readonly cluster: Readonly<Record<string, unknown>>;
}

/**
 * A shell script that prints a kubeadm configuration. It asks the installed kubeadm for its `apiVersion`, and sets
 * `kubernetesVersion` so that kubeadm does not look up a version online. The values are passed as arguments, so the
 * shell does not interpret them.
 */
const printScript = [
  'node=$1 endpoint=$2 && shift 2 &&',
  'api=$(kubeadm config print init-defaults | grep -m1 ^apiVersion) &&',
  String.raw`printf "%s\n" "$api" "kind: InitConfiguration" "$node" "$endpoint" ---`,
  '"$api" "kind: ClusterConfiguration" "kubernetesVersion: $(kubeadm version -o short)" "$@"',
].join(' ');

/** Without a socket, kubeadm up to 1.28 looks for the runtime, and fails if it finds two. No phase here connects to it. */
const criSocket = 'unix:///run/containerd/containerd.sock';

export function configureKubeadm({ name, address, port, cluster }: KubeadmSettings): RemedyStep {
  const fields = {
    nodeRegistration: { name, criSocket },
    localAPIEndpoint: { advertiseAddress: address, bindPort: port },
    ...cluster,
  };
  const lines = Object.entries(fields).flatMap(([field, value]) =>
    value === undefined ? [] : `${field}: ${JSON.stringify(value)}`,
  );
  return {
    text: safeText(`Write kubeadm's configuration${name === undefined ? '' : ` for ${name} at ${address}`}`),
    command: hostCommand('sh', '-c', `${printScript} > ${kubeadmConfiguration}`, 'sh', ...lines),
    changes: [kubeadmConfiguration],
    effects: [...runsPrograms('kubeadm', 'grep'), { kind: 'configures-kubeadm', lines }],
  };
}

/** Has kubeadm load and validate a configuration as its phases do. It writes nothing, and every version has the command. */
export const loadConfiguration = (lines: readonly string[]): HostCommand =>
  hostCommand('sh', '-c', `${printScript} | kubeadm config images list --config=/dev/stdin`, 'sh', ...lines);

/** kubeadm does not overwrite an existing certificate or kubeconfig, so the old file must be moved away first. */
export const moveAway = (path: string): HostCommand => moveFile(path, `${path}.old`, '--backup=numbered');

/** @param phase such as `certs`, `etcd-peer` */
export const runPhase = (...phase: readonly string[]): HostCommand =>
  hostCommand('kubeadm', 'init', 'phase', ...phase, `--config=${kubeadmConfiguration}`);

/**
 * kubeadm copies the names and usages of the old certificate, and makes a new key. Without a configuration, it asks the
 * API server for the key type and the lifetime, and takes its defaults if the API server is down.
 * @param version the minor version of kubeadm
 */
export const renewCertificate = (name: string, version: number): HostCommand =>
  hostCommand(
    'kubeadm',
    ...(version < 20 ? ['alpha'] : []),
    'certs',
    'renew',
    name,
    `--config=${kubeadmConfiguration}`,
  );

/** Certificates stay valid when their CA is signed again with the same key and name. */
export const signAuthority = (from: string, key: string, to: string): HostCommand =>
  hostCommand('openssl', 'x509', '-in', from, '-signkey', key, '-days', '3650', '-out', to);

export const signAuthorityAgain = (path: string): readonly HostCommand[] => [
  hostCommand('cp', '--backup=numbered', path, `${path}.old`),
  signAuthority(`${path}.old`, findKeyPath(path), path),
];

/** The operator replaces it with the path of a CA's key that is kept elsewhere. */
export const keyPlaceholder = 'CA_KEY';

/** Joins programs with a shell operator, and quotes their arguments. */
export const joinCommands = (
  operator: '|' | '&&',
  ...commands: readonly (readonly string[])[]
): TypedCommand =>
  shellCommand(
    commands.map((words) => words.map((word) => shellWord(safeText(word))).join(' ')).join(` ${operator} `),
  );

/**
 * Overwrites a certificate in place, so that it keeps its owner and its mode. A signing that has failed, or has used
 * another CA, changes nothing.
 * @param verified the arguments of `openssl verify`
 */
export const installVerified = (from: string, path: string, verified: readonly string[]): TypedCommand =>
  joinCommands(
    '&&',
    ['openssl', 'verify', ...verified],
    ['cp', '-p', '--backup=numbered', path, `${path}.old`],
    ['cp', from, path],
  );
