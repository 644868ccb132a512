/** Checks the conditions of a step that this host's files decide. */

import { existsSync } from 'node:fs';
import { findRescuedRevision } from '../../../node-core/formats/membership/rescued-cluster.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { hexId } from '../../base/text/quantities.js';
import { findMember } from '../../etcd/connect/discovery/discover.js';
import { readHostData } from '../../etcd/connect/members/read-members.js';
import type { HostFiles } from '../../host/host-files.js';
import { observeIds } from '../../host/member-data/stored-ids.js';
import type { ProbeResult } from '../../host/probe-result.js';
import type { Condition } from './remedy.js';

type FileCondition = Extract<Condition, { kind: 'file-exists' | 'file-missing' | 'data-replaced' }>;

/** Rejects if the state cannot be read. */
export async function checkFiles(condition: FileCondition, host: HostFiles): Promise<boolean> {
  return condition.kind === 'data-replaced'
    ? isDataReplaced(condition, host)
    : existsSync(await host.actualPath(condition.path)) === (condition.kind === 'file-exists');
}

/** An etcd that starts without data gets new ids, too. It then votes in a cluster that no rescue has made. */
async function isDataReplaced(
  before: Extract<Condition, { kind: 'data-replaced' }>,
  host: HostFiles,
): Promise<boolean> {
  const etcd = await findMember(host);
  if (etcd === undefined) {
    throw new ExpectedError('this host’s files describe no member');
  }
  const ids = requireKnown(await observeIds(host, etcd));
  if (
    ids === undefined ||
    (hexId(ids.clusterId) === before.clusterId && hexId(ids.memberId) === before.memberId)
  ) {
    return false;
  }
  if (findRescuedRevision(ids.clusterId) !== undefined) {
    return true;
  }
  const stored = requireKnown(await readHostData(host, etcd));
  return !stored?.members.some(({ id, isLearner }) => id === ids.memberId && !isLearner);
}

function requireKnown<T>(result: ProbeResult<T>): T {
  if (!result.known) {
    throw new ExpectedError(result.why.message);
  }
  return result.value;
}
