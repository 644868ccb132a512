import { safeText } from '../../../base/text/safe-text.js';
import type { HostCommand } from '../../../messages/typed-command.js';
import type { HostEtcd } from '../installation.js';
import { controlUnits, endProcess } from './operations.js';
import type { Condition, RemedyStep } from './remedy-step.js';

/** Linux cuts the name of a process to this length. */
const processNameMax = 15;

/** pgrep and pkill then match only processes in the host's network, so no ordinary pod is hit. */
const inHostNetwork = ['--ns', '1', '--nslist', 'net'];

/** The arguments of pgrep and pkill. */
export const matchProgram = (program: string): readonly string[] => [
  ...inHostNetwork,
  '-x',
  program.slice(0, processNameMax),
];

/** Spares any other etcd on this host. Exits with code 1 if no etcd has this `--data-dir`. */
function endMemberCommand(dataDirectory: string): HostCommand {
  const literal = dataDirectory.replaceAll(/[$()*+.?[\\^{|]/gu, String.raw`\$&`);
  return endProcess('etcd', ...inHostNetwork, '-f', String.raw`^\S*etcd .*--data-dir=${literal}( |$)`);
}

/** Exits with code 1 if the program does not run. */
export function endProgramCommand(program: string): HostCommand {
  // Only etcd has state. An API server without etcd needs a minute for a graceful shutdown.
  const signal = program === 'etcd' ? '-TERM' : '-KILL';
  return endProcess(program, signal, ...matchProgram(program));
}

/** The kubelet keeps its back-off in memory. Its restart leaves running containers alone. */
export const restartKubeletCommand: HostCommand = controlUnits('restart', ['kubelet']);

export const controlPlane = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/**
 * Ends the etcd that uses the member's data directory. If that directory is not known, it ends every etcd in the host's
 * network namespace.
 */
export function endEtcdCommand({ settings }: Pick<HostEtcd, 'settings'>): HostCommand {
  const directory = settings?.get('data-dir');
  return directory === undefined ? endProgramCommand('etcd') : endMemberCommand(directory);
}

/** Restarts programs of the control plane, such as `kube-apiserver`. Add `until` to the last step. */
export const restartPods = (programs: readonly string[]): readonly RemedyStep[] => [
  ...programs.map(endProgram),
  restartKubelet,
];

/** A step that only waits. Its command does nothing while the kubelet runs. */
export const waitWithKubelet = (text: string, until: Condition): RemedyStep => ({
  text,
  command: controlUnits('start', ['kubelet']),
  until,
});

export const restartKubelet: RemedyStep = {
  text: 'Restart the kubelet, so that it starts the static pods at once',
  command: restartKubeletCommand,
};

export const endProgram = (program: string): RemedyStep => ({
  text: `End ${safeText(program)}`,
  command: endProgramCommand(program),
  ...(program === 'kube-apiserver' && { effects: [{ kind: 'restarts-api-server' }] }),
  acceptedCodes: [1],
});
