import { type KubeMap, listAt, mapAt, textAt, valueAt } from './tree.js';

/** Reads the last run of a pod's container that has ended. Times are in milliseconds, and 0 if they are missing. */
export function readLastRun(pod: KubeMap, container: string) {
  const status = listAt(pod, 'status', 'containerStatuses').find(
    (each) => textAt(each, 'name') === container,
  );
  const ended = mapAt(status, 'lastState', 'terminated');
  const readMs = (field: string): number => Date.parse(textAt(ended, field)) || 0;
  const run = {
    startMs: readMs('startedAt'),
    endMs: readMs('finishedAt'),
    exitCode: Number(valueAt(ended, 'exitCode')) || 0,
    reason: textAt(ended, 'reason'),
  };
  return run.startMs > 0 ? run : undefined;
}
