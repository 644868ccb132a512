import type { ContainerHandle } from '../../../host/containers/container.js';
import { message } from '../../../messages/message.js';
import { renderPlain } from '../../../messages/render.js';
import { hostCommand, shellCommand } from '../../../messages/typed-command.js';
import { toWord } from '../procedures/script.js';
import type { Condition, RemedyStep } from '../steps/remedy-step.js';
import { noSteps, type Supervisor, showLogFile, starting, stopping } from './supervisor.js';

const retirement = 'remove its container, and the unit or Compose service that creates it';

export function superviseContainer(container: ContainerHandle): Supervisor {
  const { runtime, namespace = 'default', name, log, canStop } = container;
  const scope = namespace === 'default' ? [] : ['-n', namespace];
  const run = (...words: readonly string[]) => hostCommand(runtime, ...scope, ...words);
  const startWith =
    (...words: readonly string[]) =>
    (until?: Condition): readonly RemedyStep[] => [
      { text: 'Start etcd', command: run(...words), ...starting, until },
    ];
  if (runtime !== 'ctr') {
    const [start, restart] = [startWith('start', name), startWith('restart', name)];
    return {
      ...noSteps,
      ...(canStop && {
        stop: () => [{ ...stopping, command: run('stop', name) }],
        start,
        wake: restart,
        restart,
      }),
      log,
      retirement,
      commands: {
        status: shellCommand(`${renderPlain(run('ps', '-a', '--filter'))} name=${toWord(`^${name}$`)}`),
        log: run('logs', name),
        restart: run('restart', name),
      },
    };
  }
  // `ctr tasks kill` does not wait, and a task that has ended must be deleted before the next start.
  const remove = ['tasks', 'delete', '--force', name];
  const path = log.kind === 'file' ? log.path : undefined;
  const create = ['tasks', 'start', '-d', '--log-uri', `file://${path ?? `/var/log/${name}.log`}`, name];
  // ctr exits with the code of the task, or with 1 if there is none.
  const stop = () => [{ ...stopping, command: run(...remove), acceptedCodes: [1, 2, 137, 143] }];
  const restart = (until?: Condition) => [...stop(), ...startWith(...create)(until)];
  return {
    ...noSteps,
    ...(canStop && { stop, start: startWith(...create), wake: restart, restart }),
    log,
    retirement,
    commands: {
      status: run('tasks', 'list'),
      log: showLogFile(path) ?? 'the --log-uri that it was started with',
      restart: canStop ? message`${run(...remove)}; ${run(...create)}` : run('tasks', 'kill', name),
    },
  };
}
