import { stripUrls } from '../../../base/credentials/urls.js';
import { safeText } from '../../../base/text/safe-text.js';
import { readKernelFile } from '../../../host/kernel-files.js';
import { locateWord } from '../../../host/setting-sources.js';
import type { Variables } from '../../../host/shell-words.js';
import type { PeerProxy } from '../../evidence/peers/evidence.js';
import type { Member } from '../configuration/member.js';
import { findListeningProcess } from '../configuration/process/holders.js';

/** Finds the proxy for a peer URL in the environment of etcd's process, or else in the files that start it. */
export async function findPeerProxy(member: Member, url: string): Promise<PeerProxy | undefined> {
  const configured: Variables = member.launch?.variables ?? new Map();
  const variables = (await readEnvironmentOfEtcd(member).catch(() => undefined)) ?? configured;
  // Go prefers the name in upper case (golang.org/x/net/http/httpproxy).
  const findName = (name: string) => [name, name.toLowerCase()].find((each) => variables.get(each));
  const name = findName(url.startsWith('https:') ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  if (name === undefined) {
    return undefined;
  }
  // Go also takes a value without a scheme.
  const address = stripUrls(variables.get(name)?.replace(/^(\w+:\/\/)?.*@/su, '$1') ?? '');
  return {
    name,
    address: safeText(address.slice(0, 100)),
    exemptions: findName('NO_PROXY') ?? 'NO_PROXY',
    place: configured.get(name) ? safeText(locateWord(member.sources, name)) : undefined,
  };
}

async function readEnvironmentOfEtcd(member: Member): Promise<Variables | undefined> {
  const holder = await findListeningProcess(member);
  const text = holder?.name === 'etcd' ? await readKernelFile(`/proc/${holder.pid}/environ`) : '';
  const pairs = [...text.matchAll(/([^\0=]+)=([^\0]*)/gu)];
  return text === '' ? undefined : new Map(pairs.map(([, name = '', value = '']) => [name, value]));
}
