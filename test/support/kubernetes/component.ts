import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { kubernetesBinary, type RunningApiServer } from './api-server.js';

/** Starts a client of the API server that listens on no port. Returns a function that kills it. */
export function startComponent(
  api: RunningApiServer,
  program: 'kube-controller-manager' | 'kube-scheduler',
  flags: readonly string[] = [],
): () => Promise<void> {
  const usual = [`--kubeconfig=${api.kubeconfig}`, '--bind-address=127.0.0.1', '--secure-port=0'];
  const directory = `--cert-dir=${join(api.directory, program)}`;
  const child = spawn(kubernetesBinary(program), [...usual, directory, ...flags], { stdio: 'ignore' });
  const end = () => child.kill('SIGKILL');
  process.once('exit', end);
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
  return async () => {
    end();
    await ended;
    process.off('exit', end);
  };
}

/**
 * Starts the controller manager without the controllers that would mark nodes without a kubelet, and delete
 * their pods.
 */
export const startControllers = (
  api: RunningApiServer,
  flags: readonly string[] = [],
): (() => Promise<void>) =>
  startComponent(api, 'kube-controller-manager', [
    `--service-account-private-key-file=${join(api.directory, 'account.key')}`,
    '--controllers=*,-node-lifecycle-controller,-taint-eviction-controller,-pod-garbage-collector-controller',
    ...flags,
  ]);
