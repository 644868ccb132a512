import { demoCluster } from '../../../support/inspector/demo-cluster.js';

/** A cluster with a database of 1 GB, in which each key has a value of this size. */
export function createHeavyCluster(keys: readonly string[], valueBytes = 100_000) {
  const value: Buffer = Buffer.alloc(valueBytes, 'v');
  return {
    ...demoCluster,
    members: demoCluster.members.map((member) => ({
      ...member,
      status: { ...member.status, dbSize: 1e9, dbSizeInUse: 1e9 },
    })),
    keys: Object.fromEntries(keys.map((key) => [key, value])),
  };
}
