import { findParkingPath } from '../../../host/manifests/directory.js';
import { shellCommand } from '../../../messages/typed-command.js';
import { moveFile } from '../steps/operations.js';
import { endEtcdCommand, endProgram, matchProgram, restartKubelet } from '../steps/pods.js';
import type { Condition, RemedyStep } from '../steps/remedy-step.js';
import type { Kubelet, SupervisedMember, Supervisor } from './supervisor.js';
import { starting, stopping } from './supervisor.js';

/**
 * The commands for a static pod. The log is read as a file, because that works when the container runtime
 * does not respond. A restart stops the container, which the kubelet starts again. Moving the manifest away
 * and back would leave no etcd if it were interrupted.
 */
export const observePod = (namespace: string, crictl: string, kubelet: Kubelet) => ({
  kubelet,
  commands: {
    status: shellCommand(`${crictl} ps -a --name '^etcd$'`),
    log: shellCommand(`tail -n 100 /var/log/pods/${namespace}_etcd-*/etcd/*.log`),
    restart: shellCommand(`${crictl} stop -t 30 $(${crictl} ps -q --name '^(etcd)$')`),
  },
  log: { kind: 'pod', namespace } as const,
});

export const endAnyEtcd = `pkill ${matchProgram('etcd').join(' ')}`;

export function superviseStaticPod(manifest: string, member: SupervisedMember): Supervisor {
  const pod = observePod('kube-system', 'crictl', { unit: 'kubelet' });
  const parked = member.parkedManifest ?? findParkingPath(manifest);
  const hasDirectory = member.settings?.has('data-dir');
  const end = { ...endProgram('etcd'), command: endEtcdCommand(member) };
  const park: RemedyStep = {
    ...stopping,
    command: moveFile(manifest, parked),
    changes: [manifest, parked],
    doneIf: { kind: 'file-missing', path: manifest },
  };
  const putBack: RemedyStep = {
    text: 'Put the manifest of etcd back',
    command: moveFile(parked, manifest, '-n'),
    changes: [parked, manifest],
    // A manifest that an earlier step has parked is the one that runs now.
    ...(member.parkedManifest !== undefined && {
      effects: [{ kind: 'installs-manifest', program: 'etcd', file: parked }],
    }),
    etcd: 'starts',
    doneIf: { kind: 'file-exists', path: manifest },
  };
  return {
    ...pod,
    manifest,
    isRepairable: true,
    // These hosts may have no crictl.
    commands: {
      ...pod.commands,
      status: shellCommand(`pgrep -l ${matchProgram('etcd').join(' ')}`),
      restart: hasDirectory ? end.command : shellCommand(endAnyEtcd),
    },
    // A kubelet stops no pod until it has reached an API server once since its own start.
    stop: () =>
      hasDirectory
        ? [
            { ...park, text: 'Move the manifest of etcd away', until: undefined },
            { ...end, ...stopping, doneIf: stopping.until },
          ]
        : [park],
    start: (until) => [putBack, ...wake(until)],
    wake,
    // The kubelet may miss a manifest that is moved away and straight back.
    restart: () => [end, ...wake()],
    startWithPods: (programs, until) => [...programs.map(endProgram), putBack, { ...restartKubelet, until }],
  };
}

const wake = (until?: Condition): readonly RemedyStep[] => [
  // The kubelet asks the API server about each static pod before it starts the pod.
  {
    ...endProgram('kube-apiserver'),
    text: 'End the API server, which hangs without etcd',
    doneIf: starting.doneIf,
  },
  { ...restartKubelet, ...starting, until },
];
