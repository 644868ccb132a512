import { isIP } from 'node:net';
import { resolveLocalhost } from '../../../../host/network/address-syntax.js';
import { type FlagUrl, formatUrl, isValidUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { describeSetting } from '../../../../host/setting-sources.js';
import type { FirstStartFault } from '../../../evidence/configuration/details.js';
import { listFacts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import type { Member } from '../member.js';
import { configurationCause } from '../result.js';

const flag = 'initial-cluster';
const advertiseFlag = 'initial-advertise-peer-urls';
const defaultPeerUrl = 'http://localhost:2380';

/** Reports a fault in settings that only a member without data reads. */
export const reportFirstStart = (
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
export const listInitialEntries = ({ settings }: Member) =>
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
