/** An hourly CronJob that backs up etcd, with its Jobs and pods. */

import type { FakeObject } from './fake-kubernetes.js';
import { minuteMs, timeBefore } from './objects.js';

const namespace = 'kube-system';

export interface CronJobChanges {
  readonly metadata?: object;
  readonly spec?: object;
  readonly pod?: object;
  readonly container?: object;
  readonly status?: object;
}

export const backupCronJob = ({
  metadata,
  spec,
  pod,
  container,
  status,
}: CronJobChanges = {}): FakeObject => ({
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata: {
    name: 'hourly',
    namespace,
    uid: 'c1',
    creationTimestamp: timeBefore(900 * minuteMs),
    ...metadata,
  },
  spec: {
    schedule: '7 * * * *',
    jobTemplate: {
      spec: {
        template: {
          spec: {
            containers: [
              {
                name: 'backup',
                command: ['etcdctl', 'snapshot', 'save', '/backup/etcd.db'],
                volumeMounts: [{ name: 'backup', mountPath: '/backup' }],
                ...container,
              },
            ],
            volumes: [{ name: 'backup', persistentVolumeClaim: { claimName: 'backup' } }],
            ...pod,
          },
        },
      },
    },
    ...spec,
  },
  status: { ...status },
});

/** The Job and the pod of a run that has ended. */
export function backupRun(ageMinutes: number, exitCode: number, message = ''): readonly FakeObject[] {
  const [name, creationTimestamp] = [`hourly-${29_000_000 - ageMinutes}`, timeBefore(ageMinutes * minuteMs)];
  const end =
    exitCode === 0 ? { type: 'Complete' } : { type: 'Failed', message: 'Job has reached the limit' };
  const metadataOf = (own: string, kind: string, uid: string) => ({
    name: own,
    namespace,
    uid: own,
    creationTimestamp,
    ownerReferences: [{ kind, uid, name: uid }],
  });
  return [
    {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: metadataOf(name, 'CronJob', 'c1'),
      status: { conditions: [{ ...end, status: 'True', lastTransitionTime: creationTimestamp }] },
    },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: metadataOf(`${name}-x7k2p`, 'Job', name),
      spec: { containers: [{ name: 'backup' }], nodeName: 'master-1' },
      status: {
        phase: exitCode === 0 ? 'Succeeded' : 'Failed',
        containerStatuses: [{ name: 'backup', state: { terminated: { exitCode, message } } }],
      },
    },
  ];
}
