import { isTrue } from '../../../node-core/shared/go-boolean.js';
import { readEnvironment } from '../../base/current-run.js';
import { readApiServerName } from '../../etcd/connect/discovery/api-server-name.js';
import { openHost } from '../../host/host-files.js';
import type { ClusterEvidence } from '../../triage/evidence/cluster/evidence.js';
import { findHostEtcd } from '../../triage/evidence/host/own-member.js';
import { addHostReport, type ReadHost } from '../../triage/probe.js';

/** The facts about logins by certificate. No RPC reports them. */
export interface CertificateLogins {
  /** The common name that this host's API server shows to etcd. Undefined if no file tells it. */
  readonly apiServerName: string | undefined;
  /** True if a member is known to take no user from a certificate. False also if that is unknown. */
  readonly ignoresCertificates: boolean;
}

export async function readCertificateLogins(
  evidence: ClusterEvidence,
  readHost: ReadHost | undefined,
): Promise<CertificateLogins> {
  const settings = findHostEtcd(await addHostReport(evidence, undefined, readHost))?.settings;
  const urls = evidence.members.flatMap(({ clientUrls }) => clientUrls);
  const lacksTls = urls.length > 0 && urls.every((url) => url.startsWith('http://'));
  return {
    apiServerName: await readApiServerName(openHost(readEnvironment())),
    ignoresCertificates: lacksTls || (settings !== undefined && !isTrue(settings.get('client-cert-auth'))),
  };
}
