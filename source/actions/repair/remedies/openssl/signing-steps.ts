/** Signs the certificates that kubeadm does not manage, if the key of their CA is on this host. */

import { formatList } from '../../../../base/text/format-list.js';
import { dayMs } from '../../../../base/text/quantities.js';
import { safeText } from '../../../../base/text/safe-text.js';
import { runsPrograms } from '../../../../etcd/distributions/steps/host-effect.js';
import { hostCommand } from '../../../../messages/typed-command.js';
import type { RemedyContext, RemedyStep } from '../../remedy.js';
import { addLinkTargets } from '../kubeadm/issue-steps.js';
import { listReissues, type Reissue } from './reissues.js';

export interface Signing {
  readonly step: RemedyStep;
  readonly programs: readonly string[];
  readonly addedHosts: readonly string[];
}

/** @param managed the files that kubeadm renews */
export async function planSignings(
  managed: readonly string[],
  context: RemedyContext,
): Promise<readonly Signing[]> {
  const signings: Signing[] = [];
  for (const each of await listReissues(managed, context)) {
    if ('issuer' in each && each.issuerKey !== undefined) {
      const { programs, addedHosts, issuerKey } = each;
      signings.push({ step: await planStep(each, issuerKey, context), programs, addedHosts });
    }
  }
  return signings;
}

/**
 * Before OpenSSL 3, a request takes no extensions from a certificate, so they are arguments. The file is written last,
 * and in place, so that it keeps its owner and its mode.
 */
const signScript = [
  'file=$1 key=$2 ca=$3 ca_key=$4 days=$5 && shift 5 &&',
  String.raw`new=$(printf "%s\n" "$@" | { openssl x509 -x509toreq -in "$file" -signkey "$key" |`,
  'openssl x509 -req -sha256 -CA "$ca" -CAkey "$ca_key" -set_serial "0x$(openssl rand -hex 16)" -days "$days"',
  '-extfile /dev/fd/3; } 3<&0) && echo "$new" > "$file"',
].join(' ');

async function planStep(
  { path, key, issuer, addedHosts, extensions, profile }: Reissue,
  issuerKey: string,
  context: RemedyContext,
): Promise<RemedyStep> {
  const args = [path, key, issuer, issuerKey, String(profile.lifetimeMs / dayMs), ...extensions];
  const added = addedHosts.length === 0 ? '' : `, and add ${formatList(addedHosts)} to its SANs`;
  return {
    text: safeText(`Sign ${path} again with the key of ${issuer}${added}`),
    command: hostCommand('sh', '-c', signScript, 'sh', ...args),
    changes: await addLinkTargets([path], context),
    effects: [
      ...runsPrograms('openssl'),
      { kind: 'writes-certificates', files: [{ path, before: profile, after: profile }] },
    ],
  };
}
