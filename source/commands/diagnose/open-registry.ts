import type { ByteString } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import type { UsageProgress } from '../../keyspace/search/usage.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import type { Depth } from '../../triage/examine.js';
import { createStorageProbe, type ObjectPorts } from '../../triage/read-kubernetes.js';
import { searchRoot } from '../kube/open-objects.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { ProgressLine } from '../shared/progress.js';

const podsMax = 10_000;
const briefWorkMax = 3_000;

/** Undefined if etcd has no objects of Kubernetes. */
export async function openRegistry(
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  depth: Depth,
): Promise<ObjectPorts | undefined> {
  const root =
    depth === 'full'
      ? await searchRoot(client, target, undefined, invocation)
      : await findObjectsRoot(client, likelyRoots(target.registryRoot), invocation.io.signal);
  if (root === undefined) {
    return undefined;
  }
  const ports = createObjectPorts(client, target, { root }, invocation);
  return depth === 'full' ? ports : { ...ports, workMax: briefWorkMax, isSurveyOptional: true };
}

export function createObjectPorts(
  client: EtcdClient,
  { openKeyring }: ConnectionTarget,
  { root, revision }: { readonly root: ByteString; readonly revision?: number | undefined },
  { io }: Invocation,
): ObjectPorts {
  const line = new ProgressLine(io);
  const progress = (step: UsageProgress): void =>
    line.show(step.kind === 'reading' ? `read ${formatCount(step.keys, 'object')}` : 'counting objects');
  const probeStorage = createStorageProbe(
    { ...createPacedReads(client, io), root, pastRevision: revision, signal: io.signal, progress },
    () => openKeyring(client),
  );
  return {
    source: new EtcdObjects(createDecryptingClient(client, openKeyring), root, revision),
    probeStorage: (...args) => probeStorage(...args).finally(() => line.end()),
    podsMax,
  };
}
