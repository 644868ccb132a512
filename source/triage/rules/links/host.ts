import { formatList } from '../../../base/text/format-list.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { describeRunner } from '../../../etcd/distributions/runner-name.js';
import { findFailure, findValue } from '../../../host/probe-result.js';
import type { ClusterEvidence } from '../../evidence/cluster/evidence.js';
import { findDownMember } from '../../evidence/host/down-member.js';
import {
  findHostEtcd,
  findLocal,
  findServingOnHost,
  hasSeveralLocal,
} from '../../evidence/host/own-member.js';
import type { Proof } from '../../result/chain.js';
import { proven, unchecked } from '../link.js';
import { explainMissingMember } from './without-member.js';

export const hostLink = {
  id: 'host',
  prove: proveHost,
} as const;

function proveHost(evidence: ClusterEvidence): Proof {
  const { host } = evidence;
  const { etcd, start, log, checks, disks, absentMounts } = findLocal(evidence) ?? {};
  if (host === undefined || findHostEtcd(evidence) === undefined) {
    return explainMissingMember(evidence);
  }
  // If the member is down, the log of its last run was read instead of `log`.
  const logs = start?.lastRun === undefined ? [log] : [];
  const needed = [checks?.services, disks, absentMounts, host.clock, host.repair, ...logs];
  if (!needed.every((each) => each?.known)) {
    return unchecked(findFailure(...needed) ?? 'not all of its checks have run');
  }
  const { running = [], inactiveUnit } = findValue(checks?.services) ?? {};
  if (inactiveUnit !== undefined) {
    // The finding about the member reports a stopped etcd, at a later link.
    return findDownMember(evidence)?.isRunning === false
      ? proven(`systemd runs, and ${inactiveUnit} is stopped; the disks have space`)
      : unchecked(`${inactiveUnit} is not active`);
  }
  const runner =
    hasSeveralLocal(evidence) && etcd?.container !== undefined ? describeRunner(etcd) : undefined;
  if (runner !== undefined && findServingOnHost(evidence) === undefined) {
    return proven(`${runner}; the disks have space`);
  }
  const hasContainer =
    distributionOf(etcd?.installation).isContainer && findServingOnHost(evidence) !== undefined;
  const parts = [...running, ...(hasContainer ? ["etcd's container"] : [])];
  return parts.length === 0
    ? unchecked('the state of its services is not known')
    : proven(`running: ${formatList(parts)}; the disks have space; the log shows no crash loop`);
}
