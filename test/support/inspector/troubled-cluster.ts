import type { CallOptions } from '../../../source/etcd/client/api.js';
import { EtcdError } from '../../../source/etcd/client/errors.js';
import { demoCluster } from './demo-cluster.js';
import type { FakeClient } from './fake-client.js';
import type { FakeCluster, FakeMember } from './fake-cluster.js';

/** The demo cluster with enough trouble to show every kind of finding. */

const dayMs = 86_400_000;

function changed(member: FakeMember): FakeMember {
  switch (member.name) {
    case 'm1':
      return { ...member, status: { ...member.status, dbSize: 1_980e6, dbSizeInUse: 420e6 } };
    case 'm2':
      return {
        ...member,
        status: {
          ...member.status,
          dbSize: 2_150e6,
          dbSizeInUse: 2_090e6,
          errors: [`memberID:${member.id} alarm:NOSPACE `],
        },
      };
    default:
      return member;
  }
}

export function troubledCluster(nowMs: number): FakeCluster {
  return {
    ...demoCluster,
    members: demoCluster.members.map(changed),
    certificate: {
      subject: 'CN=etcd',
      issuer: 'CN=etcd-ca',
      validFromMs: nowMs - 346 * dayMs,
      validToMs: nowMs + 19 * dayMs,
    },
  };
}

/** Makes a member refuse connections from now on. */
export function silence(client: FakeClient, name: string): void {
  const silent = demoCluster.members.find((member) => member.name === name)?.endpoint ?? '';
  const { status } = client.maintenance;
  Object.assign(client.maintenance, {
    status: (options?: CallOptions) =>
      options?.endpoint === silent
        ? Promise.reject(new EtcdError('unreachable', `${silent} refused the connection.`, 'refused', silent))
        : status(options),
  });
}
