/** Decides whether kubeadm may sign with the CAs of this host. A repair never changes a CA. */

import { formatList } from '../../../../base/text/format-list.js';
import { calendarDay } from '../../../../base/text/quantities.js';
import { isExpired } from '../../../../host/credentials/certificates.js';
import { canSignAgain, hasKey } from '../../../../host/credentials/keys.js';
import { findKeyPath } from '../../../../host/credentials/kubeadm.js';
import { readText } from '../../../../host/host-files.js';
import { renewAuthorities } from '../../../../triage/advise.js';
import { joinSteps } from '../../../../triage/result/finding.js';
import { type Refusal, type RemedyContext, refuse } from '../../remedy.js';
import type { Credential } from './credentials.js';

const refuseUntil = (reason: string, first: string): Refusal => refuse(reason, `${first}. Then run`);

export async function refuseExpiredAuthorities(
  credentials: readonly Credential[],
  { host, etcd }: RemedyContext,
): Promise<Refusal | undefined> {
  const hasExpiredAuthority = ({ authorities }: Credential): boolean =>
    authorities.length > 0 && authorities.every((each) => isExpired(each, etcd.probedAtMs));
  const expired = [...new Set(credentials.filter(hasExpiredAuthority).map(({ authority }) => authority))];
  if (expired.length === 0) {
    return undefined;
  }
  const reason = `${formatList(expired)} ${expired.length === 1 ? 'has' : 'have'} expired by this host's clock (${calendarDay(etcd.probedAtMs)}), and repair never changes a CA`;
  if ((await Promise.all(expired.map((path) => canSignAgain(host, path)))).includes(false)) {
    return refuseUntil(
      reason,
      'Have the CA certificate issued again with the same key, and copy it to all hosts',
    );
  }
  const { next, commands } = renewAuthorities(expired);
  return refuse(reason, joinSteps(next), commands);
}

/** @param due the credentials that are to be replaced */
export async function refuseSigning(
  due: readonly Credential[],
  credentials: readonly Credential[],
  { host }: RemedyContext,
): Promise<Refusal | undefined> {
  const restore = 'Restore the CA from another master or a backup, and do not create a new CA';
  for (const [path, group] of Map.groupBy(due, ({ authority }) => authority)) {
    const files = formatList(group.map((each) => each.path));
    const authority = group[0]?.authorities[0];
    const keyPath = findKeyPath(path);
    if (authority !== undefined && !(await host.exists(keyPath))) {
      return refuseUntil(
        `kubeadm cannot sign ${files}, because ${keyPath} is not on this host`,
        'Have the CA issue the files, and restart the programs that use them. If another master has the key, copy it to this host instead',
      );
    }
    if (authority === undefined || !hasKey(authority, await readText(host, keyPath))) {
      return refuseUntil(`${path} and ${keyPath} are not the certificate and the key of one CA`, restore);
    }
    // Certificates from a CA that was replaced by accident would cut this host off from the cluster.
    const issued = credentials.filter((each) => each.authority === path && each.certificate !== undefined);
    const foreign = issued.filter(({ isSigned }) => !isSigned);
    if (foreign.length > 0 && foreign.length * 2 >= issued.length) {
      return refuseUntil(
        `${path} has not signed ${formatList(foreign.map((each) => each.path))}, so it may be the wrong CA`,
        restore,
      );
    }
    const custom = group.find(({ isSigned, state }) => !isSigned && state !== 'broken');
    if (custom !== undefined) {
      return refuseUntil(
        `${custom.path} is not from kubeadm's CA`,
        'Replace it with the tool that created it',
      );
    }
  }
  return undefined;
}
