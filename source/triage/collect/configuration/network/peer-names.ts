/** Compares the advertised peer URLs of a new member with DNS, as etcd does at a first start. */

import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { errorCode } from '../../../../../node-core/shared/disk-error.js';
import { lookupInChild } from '../../../../base/lookup-in-child.js';
import { canonicalHost } from '../../../../host/network/address-syntax.js';
import { type FlagUrl, formatUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { checkInitialCluster, listInitialEntries, reportFirstStart } from '../flags/initial-cluster.js';
import { listUrls, type Member } from '../member.js';
import type { Result } from '../result.js';

const advertiseFlag = 'initial-advertise-peer-urls';
const timeoutMs = 2_000;

export async function checkPeerNames(member: Member): Promise<Result | undefined> {
  const { settings, hasWal, isComplete, view, launch } = member;
  const isSameNetwork = view.hasNetwork && launch?.hasHostNetwork !== false;
  if (hasWal !== false || !isComplete || !isSameNetwork || listUrls(member, advertiseFlag).length === 0) {
    return undefined;
  }
  const domain = settings.get('discovery-srv');
  return domain && !settings.get('initial-cluster') ? checkRecords(member, domain) : checkOwnEntry(member);
}

async function checkOwnEntry(member: Member): Promise<Result | undefined> {
  const { settings } = member;
  const name = settings.get('name') ?? 'default';
  const own = listInitialEntries(member).filter((entry) => entry.name === name);
  const listed = parseUrls('initial-cluster', own.map(({ url }) => url).join());
  if (
    listed.length === 0 ||
    settings.get('initial-cluster-state') === 'existing' ||
    checkInitialCluster(member)
  ) {
    return undefined;
  }
  const difference = await describeDifference(member, listed);
  return (
    difference &&
    reportFirstStart(member, ['initial-cluster', advertiseFlag], {
      title: `--initial-cluster has another address for ${name}`,
      observed: `--initial-cluster has ${difference}`,
      details: { kind: 'other-address' },
    })
  );
}

async function checkRecords(member: Member, domain: string): Promise<Result | undefined> {
  const suffix = member.settings.get('discovery-srv-name');
  const nameRecord = (scheme: FlagUrl['scheme']): string =>
    `_etcd-server${scheme === 'https' ? '-ssl' : ''}${suffix ? `-${suffix}` : ''}._tcp.${domain}`;
  const [secure, plain] = await Promise.all(
    (['https', 'http'] as const).map((scheme) => readRecords(nameRecord(scheme), scheme)),
  );
  if (secure === undefined || plain === undefined) {
    return `the SRV records of ${domain}: the DNS lookup has failed`;
  }
  const listed = [...secure, ...plain];
  const record = nameRecord(listUrls(member, advertiseFlag)[0]?.scheme ?? 'http');
  if (listed.length === 0) {
    return reportFirstStart(member, ['discovery-srv'], {
      title: `DNS has no SRV record ${record}`,
      details: { kind: 'no-srv-record' },
    });
  }
  const difference = await describeDifference(member, listed);
  return (
    difference &&
    reportFirstStart(member, ['discovery-srv', advertiseFlag], {
      title: 'no SRV record matches its peer URL',
      observed: `the SRV records have ${difference}`,
      details: { kind: 'other-srv-records', record },
    })
  );
}

/** Undefined if the lookup has failed, and empty if DNS says that there are no records. */
function readRecords(record: string, scheme: FlagUrl['scheme']): Promise<readonly FlagUrl[] | undefined> {
  return new Resolver({ timeout: timeoutMs, tries: 1 }).resolveSrv(record).then(
    (found) => found.map(({ name, port }) => ({ flag: 'discovery-srv', scheme, host: name, port })),
    (error: unknown) => (['ENOTFOUND', 'ENODATA'].includes(errorCode(error) ?? '') ? [] : undefined),
  );
}

/** Undefined if a listed URL may be an advertised URL. A name that was not resolved may have any address. */
async function describeDifference(member: Member, urls: readonly FlagUrl[]): Promise<string | undefined> {
  const own = listUrls(member, advertiseFlag);
  if (own.some((url) => urls.map(formatUrl).includes(formatUrl(url)))) {
    return undefined;
  }
  const resolveAll = (all: readonly FlagUrl[]) =>
    Promise.all(all.map(async (url) => ({ ...url, addresses: await resolveHost(url.host) })));
  const [listed, advertised] = await Promise.all([resolveAll(urls), resolveAll(own)]);
  return listed.some((one) => advertised.some((other) => mayEqual(one, other)))
    ? undefined
    : `${listed.map(formatResolved).join(', ')}, and the member advertises ${advertised.map(formatResolved).join(', ')}`;
}

type ResolvedUrl = FlagUrl & { readonly addresses: readonly string[] };

const mayEqual = (one: ResolvedUrl, other: ResolvedUrl): boolean =>
  one.scheme === other.scheme &&
  one.port === other.port &&
  (one.addresses.length === 0 ||
    other.addresses.length === 0 ||
    one.addresses.some((address) => other.addresses.includes(address)));

const formatResolved = (url: ResolvedUrl): string =>
  isIP(url.host) === 0 ? `${formatUrl(url)} (${url.addresses.join(', ') || 'not resolved'})` : formatUrl(url);

async function resolveHost(name: string): Promise<readonly string[]> {
  if (isIP(name) !== 0) {
    return [name];
  }
  return new Promise((resolve) => {
    setTimeout(resolve, timeoutMs, []).unref();
    lookupInChild(name, { all: true }, (_error, found) =>
      resolve(Array.isArray(found) ? found.map(({ address }) => canonicalHost(address)) : []),
    );
  });
}
