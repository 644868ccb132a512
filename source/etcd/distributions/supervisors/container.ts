import { safeText } from '../../../base/text/safe-text.js';
import { capitalize } from '../../../base/text/sentence.js';
import type { ContainerHandle } from '../../../host/containers/container.js';
import { message } from '../../../messages/message.js';
import { renderPlain } from '../../../messages/render.js';
import { hostCommand, shellCommand } from '../../../messages/typed-command.js';
import { toWord } from '../procedures/script.js';
import { restartPods } from '../steps/pods.js';
import type { Condition, RemedyStep } from '../steps/remedy-step.js';
import {
  noSteps,
  type SupervisedMember,
  type Supervisor,
  showLogFile,
  starting,
  stopping,
} from './supervisor.js';
import { superviseUnit } from './unit.js';

const retirement = 'remove its container, and the unit or Compose service that creates it';

export function superviseContainer(container: ContainerHandle, member: SupervisedMember = {}): Supervisor {
  const { runtime, name, log, canStop } = container;
  if (runtime === 'ctr') {
    return superviseTask(container);
  }
  const { unit, state } = member.container ?? {};
  const run = (...words: readonly string[]) => callRuntime(container, ...words);
  const status = shellCommand(`${renderPlain(run('ps', '-a', '--filter'))} name=${toWord(`^${name}$`)}`);
  // systemd would start a container again that the runtime has stopped.
  const ofUnit = unit === undefined ? undefined : superviseUnit(unit, member);
  const observed = {
    ...noSteps,
    log,
    retirement,
    commands: { status, log: run('logs', name), restart: ofUnit?.commands.restart ?? run('restart', name) },
  };
  const createStep = (verb: 'start' | 'restart' | 'stop' | 'unpause'): RemedyStep => ({
    text: `${capitalize(verb)} the container ${safeText(name)}`,
    command: run(verb, name),
    ...(verb !== 'unpause' && { effects: [{ kind: 'controls-container', runtime, name }] }),
  });
  const startWith = (verb: 'start' | 'restart') => (until?: Condition) => [
    { ...createStep(verb), ...starting, until },
  ];
  const unpause = (until?: Condition) => [{ ...createStep('unpause'), etcd: 'starts', until } as const];
  if (!canStop) {
    return { ...observed, ...(state === 'paused' && { wake: unpause }) };
  }
  const { stop, start, wake, restart } = ofUnit ?? {
    // Podman before 4.6 ignores a stop between two runs of a failing container, and then restarts it.
    stop: () => [{ ...stopping, ...createStep('stop'), ...(runtime === 'podman' && { isRepeated: true }) }],
    start: startWith('start'),
    wake: startWith(state === 'stopped' ? 'start' : 'restart'),
    restart: startWith('restart'),
  };
  // Podman does not stop a paused container, and exits with 125 if the container is not paused any more.
  const thaw =
    runtime === 'podman' && state === 'paused' ? [{ ...createStep('unpause'), acceptedCodes: [125] }] : [];
  return {
    ...observed,
    ...(unit !== undefined && { unit, etcdUnit: unit }),
    isRepairable: runtime !== 'nerdctl',
    stop: () => [...thaw, ...stop()],
    start,
    wake: state === 'paused' ? unpause : wake,
    restart,
    startWithPods: (programs, until) => [...restartPods(programs), ...start(until)],
  };
}

const callRuntime = ({ runtime, namespace = 'default' }: ContainerHandle, ...words: readonly string[]) =>
  hostCommand(runtime, ...(namespace === 'default' ? [] : ['-n', namespace]), ...words);

function superviseTask(container: ContainerHandle): Supervisor {
  const { name, log, canStop } = container;
  const run = (...words: readonly string[]) => callRuntime(container, ...words);
  // `ctr tasks kill` does not wait, and a task that has ended must be deleted before the next start.
  const remove = ['tasks', 'delete', '--force', name];
  const path = log.kind === 'file' ? log.path : undefined;
  const create = ['tasks', 'start', '-d', '--log-uri', `file://${path ?? `/var/log/${name}.log`}`, name];
  // ctr exits with the code of the task, or with 1 if there is none.
  const stop = () => [{ ...stopping, command: run(...remove), acceptedCodes: [1, 2, 137, 143] }];
  const start = (until?: Condition) => [{ text: 'Start etcd', command: run(...create), ...starting, until }];
  const restart = (until?: Condition) => [...stop(), ...start(until)];
  return {
    ...noSteps,
    ...(canStop && { stop, start, wake: restart, restart }),
    log,
    retirement,
    commands: {
      status: run('tasks', 'list'),
      log: showLogFile(path) ?? 'the --log-uri that it was started with',
      restart: canStop ? message`${run(...remove)}; ${run(...create)}` : run('tasks', 'kill', name),
    },
  };
}
