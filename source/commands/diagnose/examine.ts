import { resolve } from 'node:path';
import type { ByteString } from '../../base/bytes/byte-string.js';
import { formatCount } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isS3Url, parseS3Url } from '../../etcd/s3/location.js';
import { createPacedReads } from '../../keyspace/paced-reads.js';
import type { UsageProgress } from '../../keyspace/search/usage.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { EtcdObjects } from '../../kubernetes/objects/etcd-objects.js';
import { findObjectsRoot } from '../../kubernetes/objects/find-root.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isSilent } from '../../triage/evidence/cluster/responding-members.js';
import { type Depth, type ExamineOptions, examine, type Recall } from '../../triage/examine.js';
import { LocalEvidence, StoreChecks, StoreMemory } from '../../triage/probe-backups.js';
import { createStorageProbe, type ObjectPorts } from '../../triage/read-kubernetes.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import { searchRoot } from '../kube/open-objects.js';
import type { Invocation } from '../shared/command.js';
import { type ConnectionTarget, openClient } from '../shared/connection.js';
import { write } from '../shared/output/write.js';
import { ProgressLine, withProgress } from '../shared/progress.js';

export interface Examination extends ExamineOptions {
  readonly client: EtcdClient;
  readonly target: ConnectionTarget;
  readonly invocation: Invocation;
}

/** Runs `examine` with the connection, the flags and the terminal of a command. */
export function examineCluster({ client, target, invocation, ...options }: Examination): Promise<Examined> {
  const { io } = invocation;
  return examine(options, {
    ...target,
    client,
    environment: io.env,
    signal: io.signal,
    nowMs: io.now,
    openClient: (scale) =>
      openClient({
        ...target.options,
        commandTimeoutMs: scale * target.options.commandTimeoutMs,
        dialTimeoutMs: scale * target.options.dialTimeoutMs,
      }),
    openRegistry: (reader, depth, signal) =>
      openRegistry(reader, target, { ...invocation, io: { ...io, signal } }, depth),
    prepareRecall: (reader) => target.readHost && prepareRecall(reader, target, invocation),
    withProgress: (work) => withProgress(io, ({ onProgress }) => work(onProgress)),
  });
}

/**
 * The time of a store from the first probe on, as multiples of `--command-timeout`. The usual 1.5 s end up to a second
 * after the probes. `--check-store on` asks for the store's response, and gives it 5 s.
 */
const budgets = { usual: 0.3, asked: 1 } as const;

function prepareRecall(client: EtcdClient, target: ConnectionTarget, { flags, io }: Invocation): Recall {
  const given = flags.get('backups');
  const named = typeof given === 'string' && isS3Url(given) ? parseS3Url(given) : undefined;
  const backups = typeof given === 'string' && named === undefined ? resolve(given) : undefined;
  const choice = flags.get('check-store');
  const local = new LocalEvidence({ environment: io.env, endpoints: client.endpoints, backups, client });
  const stores = new StoreChecks({
    ...target,
    client,
    local,
    named,
    environment: io.env,
    signal: io.signal,
    nowMs: io.now,
    budgetMs: Math.ceil(client.commandTimeoutMs * budgets[choice === 'on' ? 'asked' : 'usual']),
  });
  const begin = async (first: ClusterEvidence): Promise<void> => {
    if (flags.has('accept-cluster')) {
      await local.accept(first);
    }
    if (choice === 'on' || choice === 'off') {
      await new StoreMemory(io.env).saveChoice(choice);
    }
    if (choice === 'off') {
      await local.forgetStore(first);
    }
    await stores.start(first);
  };
  let starting: Promise<void> | undefined;
  return {
    start(first) {
      starting = begin(first);
      // `add` reports the failure.
      starting.catch(() => undefined);
    },
    async add(probed) {
      await starting;
      const evidence = await local.add(probed);
      // The probes of an outage end at once. The last result then names the newest backup.
      if (!isSilent(evidence) || stores.evidence.some(({ contents }) => contents === undefined)) {
        await stores.finish();
      }
      if (choice === 'on' && stores.evidence.length === 0) {
        await write(
          io.stderr,
          'etcdscope: this host names no store for this cluster: name one with --backups s3://BUCKET/PREFIX\n',
        );
      }
      return { ...evidence, stores: stores.evidence };
    },
  };
}

const podsMax = 10_000;
const briefWorkMax = 3_000;

/** Undefined if etcd has no objects of Kubernetes. */
async function openRegistry(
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
