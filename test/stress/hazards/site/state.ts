/** Everything that a command could change, as named facts that can be compared. */

import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { encode } from '../../game-day/checks/gateway.js';
import type { Host } from '../../game-day/hosts/host.js';
import { type Client, decode } from './client.js';
import { workDirectory } from './member.js';
import type { Site } from './site.js';

/**
 * The names are `key KEY`, `lease ID`, `member PEER_URL`, `user NAME`, `role NAME`, `alarm KIND`, `authentication`,
 * `history` and `downgrade`; the same after `staging `; `database HOST` and `file PATH`. Undefined means absent.
 */
export type State = Readonly<Record<string, string | undefined>>;

const allKeys = { key: encode('\0'), range_end: encode('\0') };
const leasePattern = /^\(lease (\d+)\) /u;

export const findLease = (fact = ''): string | undefined => leasePattern.exec(fact)?.[1];
export const dropLease = (fact = ''): string => fact.replace(leasePattern, '');
export const addLease = (value: string, lease: string | undefined): string =>
  lease === undefined ? value : `(lease ${lease}) ${value}`;
/** A copy chooses its own ids, so a key of staging only says whether it has a lease. */
export const hideLeaseId = (fact: string | undefined): string | undefined =>
  fact?.replace(leasePattern, '(leased) ');

export const selectFacts = (state: State, prefix: string): [string, string | undefined][] =>
  Object.entries(state).filter(([name]) => name.startsWith(prefix));

export const listDifferences = (one: State, other: State): string[] =>
  Object.keys({ ...one, ...other }).filter((name) => one[name] !== other[name]);

export async function readKeys(client: Client, revision = '0'): Promise<State> {
  const { kvs = [] } = await client.call('kv/range', { ...allKeys, revision });
  return Object.fromEntries(
    kvs.map(({ key, value, lease }) => [`key ${decode(key)}`, addLease(decode(value), lease)]),
  );
}

async function readAccess(client: Client): Promise<State> {
  const isOpen = await client.accepts('kv/range', { key: encode('/') }, /user name/u);
  const facts: Record<string, string> = { authentication: isOpen ? 'off' : 'on' };
  for (const name of (await client.call('auth/user/list')).users ?? []) {
    facts[`user ${name}`] = (await client.call('auth/user/get', { name })).roles?.join() ?? '';
  }
  for (const role of (await client.call('auth/role/list')).roles ?? []) {
    const { perm = [] } = await client.call('auth/role/get', { role });
    facts[`role ${role}`] = perm.map(({ permType = 'READ', key }) => `${permType} ${decode(key)}`).join();
  }
  return facts;
}

async function readCluster(client: Client): Promise<State> {
  // These reads go through Raft, so the later ones see all that a killed command has proposed.
  const access = await readAccess(client);
  const { leases = [] } = await client.call('lease/leases');
  const { alarms = [] } = await client.call('maintenance/alarm');
  const { downgradeInfo } = await client.call('maintenance/status');
  const members = await client.listMembers();
  return {
    ...access,
    ...(await readKeys(client)),
    ...Object.fromEntries([
      ...leases.map(({ ID }) => [`lease ${ID}`, 'granted']),
      ...alarms.map(({ alarm }) => [`alarm ${alarm}`, 'raised']),
      ...members.map(({ peerURLs, isLearner }) => [`member ${peerURLs}`, isLearner ? 'learner' : 'voter']),
    ]),
    downgrade: downgradeInfo?.enabled ? 'enabled' : undefined,
    history: await readKeys(client, '1').then(
      () => 'whole',
      (error: unknown) => (/compacted/u.test(String(error)) ? 'compacted' : Promise.reject(error)),
    ),
  };
}

/** Returns path and content of each file below a directory of the host. */
export function readFiles(host: Host, directory: string): [string, Buffer][] {
  const located = host.locate(directory);
  return (existsSync(located) ? readdirSync(located, { recursive: true, encoding: 'utf8' }) : [])
    .filter((name) => statSync(`${located}/${name}`).isFile())
    .map((name) => [`${directory}/${name}`, readFileSync(`${located}/${name}`)]);
}

export async function readState({ client, staging, home, members }: Site): Promise<State> {
  const stagingFacts = staging === undefined ? {} : await readCluster(staging.client);
  return {
    ...(await readCluster(client)),
    ...Object.fromEntries([
      ...Object.entries(stagingFacts).map(([name, value]) => [`staging ${name}`, hideLeaseId(value)]),
      ...readFiles(home.host, workDirectory).map(([path, content]) => [
        `file ${path}`,
        hash('sha1', content),
      ]),
      ...members.map((member) => [`database ${member.host.name}`, member.identifyDatabase()]),
    ]),
  };
}
