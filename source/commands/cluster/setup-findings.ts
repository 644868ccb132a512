import { findMember } from '../../etcd/connect/discovery/discover.js';
import type { HostFiles } from '../../etcd/connect/discovery/host-files.js';
import type { Finding } from '../../triage/etcd/finding.js';
import { examineConfiguration } from '../../triage/host/start/configuration/examine-configuration.js';

/**
 * Finds the faults that keep discovery from leading to this host's member, so that no rule can judge it: a file that
 * cannot be parsed, or certificates that cannot be used.
 */
export async function findSetupFindings(host: HostFiles, nowMs: number): Promise<readonly Finding[]> {
  const etcd = await findMember(host);
  const { causes } = await examineConfiguration(host, etcd, { nowMs });
  return causes
    .filter(({ id }) => etcd === undefined || /^(?:certificate|key)-/u.test(id))
    .map((cause) => ({
      rule: 'start-failure',
      severity: 'critical',
      subject: 'cluster',
      cause: cause.id,
      title: `etcd on this host cannot serve: ${cause.title}`,
      why: '',
      evidence: cause.evidence,
      ...('next' in cause ? { next: cause.next, commands: cause.commands ?? [] } : { next: '' }),
    }));
}
