import { execFile, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { skip } from '../etcd/etcd-binaries.js';
import { eventually } from '../eventually.js';
import { freePorts } from '../network/free-ports.js';

const repository = fileURLToPath(new URL('../../../', import.meta.url));

/** The binaries that `scripts/install-kubernetes.sh` installs. */
const binaries = process.env['ETCDSCOPE_KUBERNETES_BIN'] ?? join(repository, '.cache', 'kubernetes', 'bin');

export const kubernetesBinary = (name: string): string => join(binaries, name);

/** Returns true if a real API server can be started. Otherwise it skips the test with the reason. */
export function haveKubernetes(test: TestContext): boolean {
  return existsSync(kubernetesBinary('kube-apiserver')) || skip(test, `no kube-apiserver in ${binaries}`);
}

export interface RunningApiServer {
  readonly url: string;
  /** The kubeconfig of a cluster administrator. */
  readonly kubeconfig: string;
  readonly directory: string;
  /** Runs `kubectl` on this server, with `input` on its stdin. Rejects if it fails. */
  kubectl(args: readonly string[], input?: string): Promise<string>;
  stop(): Promise<void>;
}

const adminToken = 'admin-of-a-test';

/** Runs `kubectl` with its own kubeconfig, and a home directory without cached data of other servers. */
export function runKubectl(
  { kubeconfig, home }: { readonly kubeconfig: string; readonly home: string },
  args: readonly string[],
  input = '',
): Promise<string> {
  return new Promise((resolve, reject) => {
    const env = { PATH: process.env['PATH'], HOME: home, KUBECONFIG: kubeconfig, GOGC: '400' };
    const options = { env, maxBuffer: 1 << 28 };
    const child = execFile(kubernetesBinary('kubectl'), args, options, (error, stdout, stderr) => {
      if (error === null) {
        resolve(stdout);
      } else {
        reject(new Error(`kubectl ${args.join(' ')}: ${stderr || error.message}`));
      }
    });
    child.stdin?.end(input);
  });
}

/** Returns a kubeconfig that accepts any certificate of a server on loopback. */
function kubeconfigFor(url: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'real', cluster: { server: url, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'admin', user: { token: adminToken } }],
    contexts: [{ name: 'real', context: { cluster: 'real', user: 'admin' } }],
    'current-context': 'real',
  });
}

/** Starts a real API server on loopback that stores its objects in `etcdUrl`. No controllers run. */
export async function startApiServer(
  etcdUrl: string,
  flags: readonly string[] = [],
): Promise<RunningApiServer> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-api-server-'));
  const at = (name: string) => join(directory, name);
  const [port] = await freePorts(1);
  const url = `https://127.0.0.1:${port}`;
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  await writeFile(at('account.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  await writeFile(at('account.pub'), publicKey.export({ type: 'spki', format: 'pem' }));
  await writeFile(at('tokens.csv'), `${adminToken},admin,1,"system:masters"\n`);
  await writeFile(at('kubeconfig'), kubeconfigFor(url));
  const child = spawn(
    kubernetesBinary('kube-apiserver'),
    [
      `--etcd-servers=${etcdUrl}`,
      '--bind-address=127.0.0.1',
      `--secure-port=${port}`,
      '--advertise-address=127.0.0.1',
      `--cert-dir=${at('certificates')}`,
      '--service-account-issuer=https://kubernetes.default.svc',
      `--service-account-key-file=${at('account.pub')}`,
      `--service-account-signing-key-file=${at('account.key')}`,
      `--token-auth-file=${at('tokens.csv')}`,
      '--authorization-mode=RBAC',
      '--service-cluster-ip-range=10.96.0.0/16',
      '--disable-admission-plugins=ServiceAccount',
      ...flags,
    ],
    { stdio: ['ignore', 'ignore', 'pipe'] },
  );
  let log = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    log = (log + text).slice(-4_000);
  });
  const end = () => child.kill('SIGKILL');
  process.once('exit', end);
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
  const stop = async () => {
    end();
    await ended;
    process.off('exit', end);
    await rm(directory, { recursive: true, force: true });
  };
  const kubectl = (args: readonly string[], input?: string) =>
    runKubectl({ kubeconfig: at('kubeconfig'), home: directory }, args, input);
  try {
    await eventually('the API server is ready', async () => {
      if (child.exitCode !== null) {
        throw new Error(`kube-apiserver ended with ${child.exitCode}:\n${log}`);
      }
      return (await kubectl(['get', '--raw', '/readyz']).catch(() => '')) === 'ok';
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, kubeconfig: at('kubeconfig'), directory, kubectl, stop };
}
