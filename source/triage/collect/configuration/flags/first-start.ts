import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { isMissingRecord, searchSrv } from '../../../../../node-core/shared/srv-search.js';
import { resolveLocalhost } from '../../../../host/network/address-syntax.js';
import { type FlagUrl, formatUrl, isValidUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { dnsTimeoutMs, resolveHost } from '../../../../host/network/resolve-host.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type { FirstStartFault } from '../../../evidence/configuration/details.js';
import { listFacts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { configurationCause, listUrls, type Member, type Result } from '../member.js';

const flag = 'initial-cluster';
const advertiseFlag = 'initial-advertise-peer-urls';
const defaultPeerUrl = 'http://localhost:2380';

/** Reports a fault in settings that only a member without data reads. */
const reportFirstStart = (
  { sources }: Member,
  flags: readonly string[],
  {
    title,
    observed,
    details,
  }: { readonly title: string; readonly observed?: string; readonly details: FirstStartFault },
): StartCause =>
  configurationCause('initial-cluster', {
    title,
    evidence: listFacts(
      observed,
      ...flags.map((name) => describeSetting(sources, name)),
      'the member has no data',
    ),
    details,
  });

/** Includes the invalid entries. */
const listInitialEntries = ({ settings }: Member) =>
  (settings.get(flag) ?? '')
    .split(',')
    .filter((entry) => entry !== '')
    .map((entry) => {
      const [name = '', ...url] = entry.split('=');
      return { name, url: url.join('=') };
    });

/** etcd reads `--initial-cluster` only at the first start of a member, when it has no WAL. */
export function checkInitialCluster(member: Member): StartCause | undefined {
  const { settings, hasWal, isComplete } = member;
  const text = settings.get(flag);
  const usesDiscovery = ['discovery', 'discovery-srv', 'discovery-endpoints'].some((name) =>
    settings.get(name),
  );
  if (hasWal !== false || !isComplete || !text || usesDiscovery) {
    return undefined;
  }
  const report = (title: string, details: FirstStartFault, ...others: readonly string[]) =>
    reportFirstStart(member, [flag, ...others], { title, details });
  const entries = listInitialEntries(member);
  if (!entries.every(({ url }) => isValidUrl(url))) {
    return report('--initial-cluster has an invalid entry', { kind: 'invalid-entry' });
  }
  const name = settings.get('name') ?? 'default';
  const own = entries.filter((entry) => entry.name === name).map(({ url }) => url);
  if (own.length === 0) {
    return report(`--initial-cluster has no member named ${name}`, { kind: 'unlisted-name' }, 'name');
  }
  if (new Set(entries.map(({ url }) => url)).size < entries.length) {
    return report('--initial-cluster has a URL twice', { kind: 'repeated-url' });
  }
  const [listed, advertised] = [
    parseUrls(flag, own.join()),
    parseUrls(advertiseFlag, settings.get(advertiseFlag) || defaultPeerUrl),
  ];
  // etcd takes all entries with one name for the URLs of one member.
  const hosts = new Set(listed.map(({ host }) => host)).size;
  const isJoin = settings.get('initial-cluster-state') === 'existing';
  if (!isJoin && hosts > Math.max(1, advertised.length)) {
    return report(
      `${hosts} hosts in --initial-cluster have the same name, ${name}`,
      { kind: 'repeated-name' },
      'name',
    );
  }
  // Without the flag, etcd advertises the address of the default route if it listens on all addresses.
  const isAdvertisedKnown =
    settings.has(advertiseFlag) || !settings.get('listen-peer-urls')?.includes('//0.0.0.0:');
  return !isJoin && isAdvertisedKnown && areDifferent(listed, advertised)
    ? report(
        `--initial-cluster has other peer URLs for ${name}`,
        { kind: 'other-peer-urls', listed: listed.map(formatUrl), advertised: advertised.map(formatUrl) },
        advertiseFlag,
      )
    : undefined;
}

/** etcd resolves host names first, so a name may equal any address. */
function areDifferent(listed: readonly FlagUrl[], advertised: readonly FlagUrl[]): boolean {
  const resolve = ({ host }: FlagUrl) => resolveLocalhost(host);
  const mayEqual = (one: FlagUrl, other: FlagUrl): boolean =>
    one.scheme === other.scheme &&
    one.port === other.port &&
    (resolve(one) === resolve(other) || isIP(resolve(one)) === 0 || isIP(resolve(other)) === 0);
  const isCovered = (urls: readonly FlagUrl[], by: readonly FlagUrl[]) =>
    urls.every((url) => by.some((other) => mayEqual(url, other)));
  return !isCovered(listed, advertised) || !isCovered(advertised, listed);
}

/**
 * Discovery v3 joins all hosts with one name into one member. etcd stores that member, and panics before it publishes
 * its client URLs.
 */
export async function checkDiscoveredName(member: Member): Promise<StartCause | undefined> {
  const { settings, hasWal, sources } = member;
  const own = listUrls(member, advertiseFlag).map(formatUrl);
  const stored = hasWal && settings.get('discovery-endpoints') ? await member.readStored() : undefined;
  const merged = stored?.members.find(
    ({ peerUrls, clientUrls }) =>
      clientUrls.length === 0 && peerUrls.length > own.length && peerUrls.some((url) => own.includes(url)),
  );
  return merged === undefined || (stored?.revision ?? 0) > 1
    ? undefined
    : configurationCause('duplicate-name', {
        title: 'the discovery service has another member with the same name',
        evidence: [
          `its data lists one member ${merged.name} with the peer URLs ${merged.peerUrls.join(', ')}`,
          describeSetting(sources, 'name'),
        ],
        details: { kind: 'merged-members' },
      });
}

/** Compares the advertised peer URLs of a new member with DNS, as etcd does at a first start. */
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
  const resolver = new Resolver({ timeout: dnsTimeoutMs, tries: 1 });
  return searchSrv(record, (name) => resolver.resolveSrv(name)).then(
    (found) => found.map(({ name, port }) => ({ flag: 'discovery-srv', scheme, host: name, port })),
    (error: unknown) => (isMissingRecord(error) ? [] : undefined),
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
  return listed.some((one) => advertised.some((other) => mayShareAddress(one, other)))
    ? undefined
    : `${listed.map(formatResolved).join(', ')}, and the member advertises ${advertised.map(formatResolved).join(', ')}`;
}

type ResolvedUrl = FlagUrl & { readonly addresses: readonly string[] };

const mayShareAddress = (one: ResolvedUrl, other: ResolvedUrl): boolean =>
  one.scheme === other.scheme &&
  one.port === other.port &&
  (one.addresses.length === 0 ||
    other.addresses.length === 0 ||
    one.addresses.some((address) => other.addresses.includes(address)));

const formatResolved = (url: ResolvedUrl): string =>
  isIP(url.host) === 0 ? `${formatUrl(url)} (${url.addresses.join(', ') || 'not resolved'})` : formatUrl(url);
