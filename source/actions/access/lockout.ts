/** Shows who may use which keys once authentication is on, and which recent writes etcd would then refuse. */

import { type ByteString, keyAfter, prefixEnd, toBytes } from '../../base/bytes/byte-string.js';
import { maskText } from '../../base/credentials/mask-text.js';
import { formatList } from '../../base/text/format-list.js';
import { byteSize, formatCount, formatNumber } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { dropPeriod } from '../../base/text/sentence.js';
import { captureResult } from '../../etcd/client/capture-result.js';
import { describeGrants, isGranted, joinGrants, type KeySpan } from '../../etcd/client/granted-keys.js';
import { findProbeKey } from '../../etcd/client/probe-key.js';
import type { ProbeResult } from '../../host/probe-result.js';
import { planReplay } from '../../keyspace/history/replay/plan-replay.js';
import { sizeOf, tallyChanges, toPrefixRanges } from '../../keyspace/history/replay-revisions.js';
import { directoriesAbove } from '../../keyspace/tree/child.js';
import { defaultSeparator } from '../../keyspace/tree/separator.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined } from '../../messages/typed-command.js';
import type { PlanCheck } from '../plans/plan.js';
import { cautionCheck, passCheck } from '../plans/plan-checks.js';
import type { AccountContext } from './draft.js';
import { grantsOfUser, type Role, rootName, type User } from './rights.js';

export interface Accounts {
  readonly users: readonly User[];
  readonly roles: readonly Role[];
  /** The users that were not read. */
  readonly unread: number;
}

export interface RecentKeys {
  /** The number of writes of each key. */
  readonly writes: ReadonlyMap<ByteString, number>;
  readonly revisions: number;
  readonly bytes: number;
  /** Says why no revision was replayed, although the cluster has had writes. */
  readonly whySkipped?: string | undefined;
}

interface Lockout {
  readonly found: readonly Text[];
  readonly checks: readonly PlanCheck[];
}

/** Each user and each role is a request that goes through Raft. */
const readMax = 1_000;
const usersShownMax = 10;
const groupsShownMax = 5;
const namesShownMax = 3;
/** A key may have thousands of levels. */
const keyLengthMax = 200;

export async function previewLockout(context: AccountContext): Promise<Lockout> {
  const [accounts, recent] = await Promise.all([
    readAccounts(context),
    captureResult(readRecentKeys(context)),
  ]);
  return describeLockout(accounts, recent);
}

async function readAccounts({ accounts }: AccountContext): Promise<Accounts> {
  const [userNames, roleNames] = await Promise.all([accounts.listUsers(), accounts.listRoles()]);
  const users = await accounts.readUsers(userNames.slice(0, readMax));
  const wanted = new Set([...users.flatMap(({ roles }) => roles), ...roleNames.slice(0, readMax)]);
  return {
    users,
    roles: await accounts.readRoles([...wanted]),
    unread: Math.max(0, userNames.length - readMax),
  };
}

async function readRecentKeys({
  client,
  signal = new AbortController().signal,
}: AccountContext): Promise<RecentKeys> {
  const { revision: newest } = await findProbeKey(client, signal);
  const plan = await planReplay('recent-past', { newest }, { client, signal });
  const { tally, after } = await tallyChanges(plan, toPrefixRanges(''), { client, signal }, () => ({
    writes: new Map<ByteString, number>(),
    bytes: 0,
    add(key: ByteString, kv: Parameters<typeof sizeOf>[0]): void {
      this.writes.set(key, (this.writes.get(key) ?? 0) + 1);
      this.bytes += sizeOf(kv);
    },
  }));
  const isSkipped = after === newest && newest > 1;
  return {
    writes: tally.writes,
    revisions: newest - after,
    bytes: tally.bytes,
    whySkipped: isSkipped ? (plan.reason ?? 'the history is compacted') : undefined,
  };
}

export function describeLockout(accounts: Accounts, recent: ProbeResult<RecentKeys>): Lockout {
  const users = describeUsers(accounts);
  if (!recent.known) {
    return { found: users, checks: [reportUnknown(recent.why.message)] };
  }
  const { revisions, bytes, writes, whySkipped } = recent.value;
  if (whySkipped !== undefined) {
    return { found: users, checks: [reportUnknown(whySkipped)] };
  }
  const read = `The writes of the last ${formatCount(revisions, 'revision')} were read (${byteSize(bytes)}). etcd records neither their users nor any reads.`;
  return writes.size === 0
    ? { found: [...users, 'No key has been written yet.'], checks: [] }
    : { found: [...users, read], checks: checkWrites(accounts, writes) };
}

const reportUnknown = (reason: string): PlanCheck =>
  cautionCheck(`it is unknown whether the roles cover the recent writes: ${dropPeriod(safeText(reason))}`);

/** The plan gives the user root the role root. */
const isAdmin = ({ name, roles }: User): boolean => name === rootName || roles.includes(rootName);

function listNames(accounts: readonly { readonly name: string }[]): string {
  const names = accounts.slice(0, namesShownMax).map(({ name }) => safeText(name));
  const more = accounts.length - names.length;
  return formatList(more > 0 ? [...names, `${formatNumber(more)} more`] : names);
}

const listUnheldRoles = ({ users, roles }: Accounts): readonly Role[] => {
  const held = new Set(users.flatMap((user) => user.roles));
  return roles.filter(({ name }) => name !== rootName && !held.has(name));
};

function describeUsers(accounts: Accounts): readonly Text[] {
  const { users, roles, unread } = accounts;
  const admins = users.filter(isAdmin);
  const others = users
    .filter((user) => !isAdmin(user))
    .map((user) => ({ name: user.name, grants: grantsOfUser(user, roles) }));
  const withoutKeys = others.filter(({ grants }) => grants.length === 0);
  const withKeys = others.filter(({ grants }) => grants.length > 0);
  const hidden = Math.max(0, withKeys.length - usersShownMax) + unread;
  const unheld = unread > 0 ? [] : listUnheldRoles(accounts);
  return [
    admins.length > 0 && `${listNames(admins)} may read and write every key.`,
    ...withKeys.slice(0, usersShownMax).map(({ name, grants }) => describeGrants(name, grants)),
    withoutKeys.length > 0 && `${listNames(withoutKeys)} may use no key.`,
    hidden > 0 && message`${formatCount(hidden, 'more user')}: see ${onExamined('user', 'list')}`,
    unheld.length > 0 && `No user has the ${unheld.length === 1 ? 'role' : 'roles'} ${listNames(unheld)}.`,
  ].filter((line) => line !== false);
}

/** Written keys that no user's role covers, and that are next to each other. */
interface Group {
  readonly directory: ByteString;
  /** True if no key of the directory is covered. */
  readonly isWhole: boolean;
  readonly example: ByteString;
  keys: number;
  writes: number;
}

/** The role root does not count as a cover, because it would hide every missing role. */
function checkWrites(accounts: Accounts, writes: RecentKeys['writes']): readonly PlanCheck[] {
  const { users, roles, unread } = accounts;
  const held = new Set(users.filter((user) => !isAdmin(user)).flatMap((user) => user.roles));
  const grants = roles.filter(({ name }) => held.has(name)).flatMap((role) => role.grants);
  const groups = groupUncovered(writes, joinGrants(grants, 'mayWrite'));
  if (groups.length === 0) {
    return [passCheck('each recently written key has a user without the role root who may write it')];
  }
  const among = unread > 0 ? `, among the first ${formatNumber(users.length)} users` : '';
  const hidden = groups.length - groupsShownMax;
  const grant = onExamined('role', 'grant-permission', 'ROLE', 'readwrite', 'PREFIX', '--prefix');
  return [
    ...groups
      .slice(0, groupsShownMax)
      .map(
        (group) =>
          `only the role root may write ${nameGroup(group)} (${formatCount(group.writes, 'recent write')})${among}${explainGap(group, accounts)}`,
      ),
    ...(hidden > 0 ? [`the same holds for ${formatCount(hidden, 'more prefix', 'more prefixes')}`] : []),
    message`a client without the role root is locked out of these keys. First give its user a role, and run ${grant}`,
  ].map(cautionCheck);
}

/** Returns the groups, the most written first. */
function groupUncovered(writes: RecentKeys['writes'], spans: readonly KeySpan[]): readonly Group[] {
  const isTouched = (from: ByteString, to: ByteString): boolean =>
    spans.some((span) => span.from < to && from < span.to);
  const groups = new Map<ByteString, Group>();
  for (const [key, count] of writes) {
    if (isTouched(key, keyAfter(key))) {
      continue;
    }
    const above = directoriesAbove(key.slice(0, keyLengthMax), defaultSeparator);
    const whole = above.find((path) => groups.get(path)?.isWhole ?? !isTouched(path, prefixEnd(path)));
    const directory = whole ?? above.at(-1) ?? '';
    const isWhole = whole !== undefined;
    const group = groups.get(directory) ?? { directory, isWhole, example: key, keys: 0, writes: 0 };
    group.keys += 1;
    group.writes += count;
    groups.set(directory, group);
  }
  return [...groups.values()].toSorted((one, other) => other.writes - one.writes);
}

function nameKey(key: ByteString): string {
  const text = maskText(keyText(toBytes(key)));
  return text.length > keyLengthMax ? `${text.slice(0, keyLengthMax).toWellFormed()}…` : text;
}

function nameGroup({ directory, isWhole, example, keys }: Group): string {
  if (isWhole) {
    return `${nameKey(directory)}…`;
  }
  return keys === 1 ? nameKey(example) : `${nameKey(example)} and ${formatCount(keys - 1, 'key')} next to it`;
}

/** Names the role that was probably meant to cover the keys. */
function explainGap({ directory, example }: Group, accounts: Accounts): string {
  const key = toBytes(example);
  const unheld = listUnheldRoles(accounts).find(({ grants }) => isGranted(grants, 'mayWrite', key));
  if (unheld !== undefined && accounts.unread === 0) {
    return `: no user has the role ${safeText(unheld.name)}`;
  }
  const single = accounts.roles.find(({ grants }) =>
    grants.some((grant) => grant.rangeEnd.length === 0 && Buffer.from(grant.key).equals(toBytes(directory))),
  );
  if (single !== undefined) {
    return `: the role ${safeText(single.name)} has ${nameKey(directory)} as a single key, not as a prefix`;
  }
  const reader = accounts.roles.find(
    ({ grants }) => isGranted(grants, 'mayRead', key) && !isGranted(grants, 'mayWrite', key),
  );
  return reader === undefined ? '' : `: the role ${safeText(reader.name)} may only read there`;
}
