import { resolve } from 'node:path';
import type { EtcdClient } from '../../etcd/client/api.js';
import { isS3Url, parseS3Url } from '../../etcd/s3/location.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { isSilent } from '../../triage/evidence/cluster/responding-members.js';
import type { Recall } from '../../triage/examine.js';
import { LocalEvidence, StoreChecks, StoreMemory } from '../../triage/probe-backups.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { write } from '../shared/output/write.js';

/**
 * The time of a store from the first probe on, as multiples of `--command-timeout`. The usual 1.5 s end up to a second
 * after the probes. `--check-store on` asks for the store's response, and gives it 5 s.
 */
const budgets = { usual: 0.3, asked: 1 } as const;

export function prepareRecall(
  client: EtcdClient,
  target: ConnectionTarget,
  { flags, io }: Invocation,
): Recall {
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
