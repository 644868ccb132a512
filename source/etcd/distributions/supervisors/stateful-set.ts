import { nameKubectlCluster } from '../../../messages/kubectl.js';
import { message } from '../../../messages/message.js';
import { hostCommand, type TypedCommand } from '../../../messages/typed-command.js';
import type { StatefulSet } from '../installation.js';
import { noSteps, type Supervisor } from './supervisor.js';

export const kubectlFor = ({ namespace }: StatefulSet, ...words: readonly string[]) =>
  hostCommand('kubectl', ...(namespace === undefined ? [] : ['-n', namespace]), ...words);

/** A sentence without a full stop. No kubeconfig is known, because the pods need not run in this host's cluster. */
export const nameSetCluster = ({ name, namespace }: StatefulSet): string =>
  nameKubectlCluster(`${namespace === undefined ? 'and the namespace ' : ''}of the StatefulSet ${name}`);

export const showPodLog = (set: StatefulSet, pod: string, ...flags: readonly string[]): TypedCommand => ({
  ...kubectlFor(set, 'logs', '--tail=50', ...flags, pod),
  log: 'elsewhere',
});

export const superviseStatefulSet = (set: StatefulSet): Supervisor => ({
  ...noSteps,
  commands: {
    status: kubectlFor(set, 'get', 'pods'),
    log: showPodLog(set, 'POD'),
    restart: message`${kubectlFor(set, 'delete', 'pod', 'POD')} (${nameSetCluster(set)})`,
  },
  retirement: `lower the replicas of the StatefulSet ${set.name}, which removes the pod with the highest number`,
  log: { kind: 'unknown', reason: 'the log of a pod is on its node' },
});
