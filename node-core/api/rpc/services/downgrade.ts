import {
  DowngradeRequest_DowngradeAction as DowngradeAction,
  type DowngradeRequest,
} from '../../../../proto/generated/etcdserverpb.js';
import type { Member } from '../../../server/member.js';
import { parseLooseVersion, type Version } from '../../../shared/etcd-version.js';
import { rpcError, unimplemented } from '../errors.js';

type DowngradedMember = Pick<
  Member,
  'clusterVersion' | 'linearizableRead' | 'downgradeTarget' | 'setDowngrade' | 'changes'
>;

/**
 * Checks, begins or ends the downgrade of a cluster. As in etcd, the target is the minor version before the
 * cluster's version, and the leader carries out the downgrade. Members of that version can then join.
 * @returns the cluster's version, such as `3.6`
 * @throws RpcError for any other version, and for a request to begin if the member runs alone
 */
export async function downgrade(
  member: DowngradedMember,
  { action, version }: DowngradeRequest,
): Promise<string> {
  if (action === DowngradeAction.CANCEL) {
    await member.linearizableRead();
    if (member.downgradeTarget() !== undefined) {
      await member.setDowngrade(undefined);
    }
    return describe(currentVersion(member));
  }
  const target = parseVersion(version);
  await member.linearizableRead();
  const current = currentVersion(member);
  if (target.major !== current.major || target.minor !== current.minor - 1) {
    throw rpcError('downgrade-version-invalid');
  }
  if (member.downgradeTarget() !== undefined) {
    throw rpcError('downgrade-in-process');
  }
  if (action === DowngradeAction.ENABLE) {
    if (member.changes === undefined) {
      throw unimplemented('downgrading a member that runs alone');
    }
    await member.setDowngrade(`${describe(target)}.0`);
  }
  return describe(current);
}

function currentVersion(member: DowngradedMember): Version {
  const version = member.clusterVersion();
  if (version === undefined) {
    throw rpcError('cluster-version-unavailable');
  }
  return parseVersion(version);
}

function describe({ major, minor }: Version): string {
  return `${major}.${minor}`;
}

/** Accepts `3.5`, `3.5.0` and `3.5.0-rc.0`, as etcd does. */
function parseVersion(text: string): Version {
  const version = /^\d+(?:\.\d+){1,2}(?:[-+].*)?$/u.test(text) ? parseLooseVersion(text) : undefined;
  if (version === undefined) {
    throw rpcError('downgrade-version-format');
  }
  return version;
}
