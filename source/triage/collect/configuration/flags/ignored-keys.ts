import { safeText } from '../../../../base/text/safe-text.js';
import { type IgnoredKey, listIgnoredKeys } from '../../../../etcd/distributions/ignored-keys.js';
import { supervisorOf } from '../../../../etcd/distributions/registry.js';
import { isLoopbackUrl } from '../../../../host/network/address-syntax.js';
import { describeSetting, locateKey } from '../../../../host/setting-sources.js';
import { readUnitActivity } from '../../../../host/units.js';
import { loadYamlFile } from '../../../../host/yaml/yaml-file.js';
import type { KeyName } from '../../../evidence/configuration/details.js';
import { isProtection } from '../../../evidence/configuration/ignored-keys.js';
import { listFacts } from '../../../evidence/facts.js';
import type { StartCause } from '../../../evidence/start/cause.js';
import { hasPeers, type Member } from '../member.js';
import { configurationCause } from '../result.js';

export async function readIgnoredKeys({
  host,
  sources,
  isManaged,
  readVersion,
}: Member): Promise<readonly IgnoredKey[]> {
  return sources.configFile === undefined || isManaged
    ? []
    : listIgnoredKeys((await loadYamlFile(host, sources.configFile)).document, readVersion);
}

/** The value is left out, because it may be a secret. */
export const describeKey = ({ sources }: Member, { key, section }: KeyName): string =>
  `${key} in ${locateKey(sources, key, section)}`;

/** Returns a remark for each key, or a cause if the key keeps others from reaching a member that runs. */
export async function checkIgnoredKeys(member: Member): Promise<readonly StartCause[]> {
  // Protections come first, because a title names only the first keys.
  const keys = (await readIgnoredKeys(member)).toSorted(
    (one, other) => Number(isProtection(other)) - Number(isProtection(one)),
  );
  const reports = keys.map(async ({ value: _, ...ignored }) => {
    const { key, nearest } = ignored;
    const unsetFlag = nearest && !member.settings.has(nearest.flag) ? nearest.flag : undefined;
    const harm = await describeUnreachableUrl(member, unsetFlag);
    return configurationCause('ignored-key', {
      title: `etcd ignores the key ${key}`,
      evidence: listFacts(describeKey(member, ignored), harm),
      details: {
        kind: 'ignored-key',
        key: ignored,
        isDuplicate: nearest !== undefined && unsetFlag === undefined,
        movesData: movesData(member, unsetFlag),
      },
      ...(harm === undefined && { remark: { unsetFlag, key: safeText(key) } }),
    });
  });
  return Promise.all(reports);
}

/** The default data directory is named after the member. */
const movesData = ({ settings }: Member, flag: string | undefined): boolean =>
  flag === 'data-dir' || flag === 'wal-dir' || (flag === 'name' && !settings.has('data-dir'));

const advertisingFlags = new Map([
  ['listen-client-urls', 'advertise-client-urls'],
  ['listen-peer-urls', 'initial-advertise-peer-urls'],
]);

async function isRunning({ isServing, host, etcd }: Member): Promise<boolean> {
  const { etcdUnit } = supervisorOf(etcd);
  return isServing ?? (etcdUnit !== undefined && (await readUnitActivity(host, etcdUnit))?.isActive === true);
}

async function describeUnreachableUrl(member: Member, unsetFlag = ''): Promise<string | undefined> {
  const flag = advertisingFlags.get(unsetFlag) ?? '';
  const isRemote = member.settings
    .get(flag)
    ?.split(',')
    .some((url) => !isLoopbackUrl(url));
  return isRemote &&
    (await isRunning(member)) &&
    (unsetFlag === 'listen-client-urls' || (await hasPeers(member)))
    ? `without ${unsetFlag}, etcd listens only on localhost, but ${describeSetting(member.sources, flag)} has another address`
    : undefined;
}
