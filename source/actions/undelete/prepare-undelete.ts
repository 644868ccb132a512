import { toBytes } from '../../base/bytes/byte-string.js';
import { keyText } from '../../base/text/safe-text.js';
import { mayChange } from '../../etcd/client/granted-keys.js';
import { isEncrypted } from '../../kubernetes/codec/envelope.js';
import { isRegistryKey } from '../../kubernetes/codec/registry-key.js';
import type { OpenKeyring } from '../../kubernetes/encryption/keyring.js';
import { chooseByLease, type DroppedLeases } from '../keys/former-leases.js';
import type { KeysPorts } from '../keys/read-keys.js';
import { createUndeleteStep } from '../keys/undelete-step.js';
import { type PlanResult, refusePlan } from '../plans/plan.js';
import { planUndelete, type UndeleteFacts } from '../plans/undelete-plan.js';
import { collectPlanEvidence } from '../prepare/prepare-plan.js';
import { isDoubtful } from './describe-sources.js';
import type { StoredKey } from './past-keys.js';
import { isMarkedObject } from './present-objects.js';
import { repeatAtMoment } from './repeat-search.js';
import { chooseKeys, type RestoreOptions } from './restore-objects.js';
import type { FoundDeletion } from './search-result.js';

type KeyWritingPorts = KeysPorts & { readonly openKeyring?: OpenKeyring | undefined };

interface WriteOptions extends RestoreOptions {
  readonly drops?: DroppedLeases;
  readonly isFromFile?: boolean;
  readonly allowsUnproven?: boolean;
}

/** Probes the cluster, and plans to write the keys back. Rejects with an EtcdError. */
export async function prepareUndelete(
  ports: KeyWritingPorts,
  { found, restoration, log, target }: FoundDeletion,
  options: WriteOptions,
  contextName: string,
): Promise<PlanResult> {
  const { client } = ports;
  const chosen = chooseKeys(found.lost, restoration, options);
  const flags = [
    ...(chosen.some(({ key, content }) => isRegistryKey(key, content)) ? ['--keys'] : []),
    ...(options.withNeedless ? ['--all'] : []),
    '--drop-ended-leases',
  ];
  const {
    puts: lost,
    leftOut,
    checks,
  } = await chooseByLease(ports, chosen, {
    override: options.isFromFile ? '--drop-ended-leases' : repeatAtMoment(target, found.revision, ...flags),
    drops: options.drops ?? 'none',
  });
  if (lost.length === 0 && leftOut !== undefined) {
    return refusePlan(leftOut);
  }
  const [limits, evidence] = await Promise.all([client.auth.limits(), collectPlanEvidence(ports)]);
  const keys = lost.map(({ key, value, lease }) => ({
    key,
    value,
    lease,
    deletedAt: found.deletedAt(key),
  }));
  const forbidden = keys.find(({ key }) => limits !== undefined && !mayChange(limits.grants, toBytes(key)));
  if (forbidden !== undefined && limits !== undefined) {
    return refusePlan(
      `${keyText(toBytes(forbidden.key))} may not be changed by this user: ${limits.inWords}`,
    );
  }
  const facts = {
    evidence,
    contextName,
    keys,
    leaseChecks: checks,
    revision: found.revision,
    again: found.again.length,
    terminating: restoration.terminating,
    doubtful: lost.filter(({ key }) => isDoubtful(log?.sources.get(key))).length,
    encrypted: await checkEncrypted(lost, ports),
    objects: lost.filter(({ key, content }) => isRegistryKey(key, content)).length,
    marked: lost.filter(isMarkedObject).map(({ key }) => keyText(toBytes(key))),
  };
  const guard = { absentAt: found.absentAt, allowsUnproven: options.allowsUnproven === true };
  return planUndelete(facts, createUndeleteStep(ports, keys, evidence, guard));
}

/** Only this host's configuration is known to belong to the cluster. A given configuration may belong to a backup. */
async function checkEncrypted(
  lost: readonly StoredKey[],
  { client, openKeyring }: KeyWritingPorts,
): Promise<UndeleteFacts['encrypted']> {
  const encrypted = lost.filter(({ value }) => isEncrypted(value));
  const keyring = encrypted.length === 0 ? undefined : await openKeyring?.(client);
  const [unchecked, unreadable]: [string[], string[]] = [[], []];
  for (const { key: name, value } of encrypted) {
    const key = toBytes(name);
    const isRead =
      keyring?.origin.kind === 'host' ? keyring.wouldRead(key, await keyring.decrypt(key, value)) : undefined;
    if (isRead !== true) {
      (isRead === false ? unreadable : unchecked).push(keyText(key));
    }
  }
  return { unchecked, unreadable };
}
