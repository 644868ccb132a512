/** Finds the writes to the registry whose client name does not belong to an API server. */

import type { LoggedRevision } from '../../../../node-core/offline/history/log-history.js';
import type { ByteString } from '../../../base/bytes/byte-string.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { ApiServerNames } from './api-server-names.js';
import { formatUser, formatWrites } from './describe-timeline.js';
import { findCommonPrefix, formatKey, spellKey, suggestDiff } from './key-commands.js';
import { groupRuns, type Run } from './runs.js';
import { boundRevisions } from './time-bounds.js';
import type { Bypass, RevisionRange, TimelineClock, UntimedMark, WritersCheck } from './timeline.js';

/** The effect of one revision on the registry. */
interface Write extends RevisionRange {
  readonly user: string;
  /** The first key, and its kind. */
  readonly key: ByteString;
  readonly resource: string;
  prefix: ByteString;
  puts: number;
  deletions: number;
}

const keysShown = 3;

export class RegistryWrites {
  readonly #servers: ApiServerNames;
  /** Writes by client names that were not yet known to belong to an API server. */
  readonly #suspects: Write[] = [];
  #hasNames = false;

  constructor(servers: ApiServerNames) {
    this.#servers = servers;
  }

  /** The changes of a revision must be noted one after the other. */
  note(
    { revision, user, isLeaseEnd }: LoggedRevision,
    key: ByteString,
    resource: string,
    isDeletion: boolean,
  ): void {
    this.#hasNames ||= user !== '' && !isLeaseEnd;
    if (isLeaseEnd || this.#servers.names.has(user)) {
      return;
    }
    let write = this.#suspects.at(-1);
    if (write?.fromRevision !== revision) {
      write = {
        fromRevision: revision,
        toRevision: revision,
        user,
        key,
        resource,
        prefix: key,
        puts: 0,
        deletions: 0,
      };
      this.#suspects.push(write);
    }
    write.prefix = findCommonPrefix(write.prefix, key);
    write[isDeletion ? 'deletions' : 'puts'] += 1;
  }

  #listBypassing(fromRevision: number): readonly Write[] {
    return this.#suspects
      .filter(
        (write) => write.fromRevision >= fromRevision && this.#servers.isBypass(write.user, write.resource),
      )
      .sort((one, other) => one.fromRevision - other.fromRevision);
  }

  findMarks(clock: TimelineClock, fromRevision: number): readonly UntimedMark[] {
    return groupRuns(this.#listBypassing(fromRevision), ({ user }) => user, clock).map((run) => {
      const { user, puts, deletions, keys, time: _, ...rest } = sumUp(run, clock);
      const where = puts + deletions === 1 ? `of ${keys[0]}` : `at ${keys[0]} and further`;
      const text = `${formatUser(user)} bypassed the API server: ${formatWrites({ puts, deletions })} ${where}`;
      return { ...rest, kind: 'bypass', text, facts: { user, count: puts + deletions } };
    });
  }

  check(clock: TimelineClock, fromRevision: number, unknownRevisions: number): WritersCheck {
    const { names, isProven } = this.#servers;
    const bypasses = [...Map.groupBy(this.#listBypassing(fromRevision), ({ user }) => user).values()].map(
      (items) => {
        const range = {
          fromRevision: items[0]?.fromRevision ?? 0,
          toRevision: items.at(-1)?.toRevision ?? 0,
        };
        return sumUp({ ...range, items }, clock);
      },
    );
    if (bypasses.length === 0 && (!this.#hasNames || names.has(''))) {
      const whose = this.#hasNames ? 'an API server’s requests have' : 'the WAL has';
      return {
        kind: 'unknown',
        reason: `${whose} no client names; etcd records them with --client-cert-auth`,
      };
    }
    const isOpen = this.#suspects.some(
      (write) => write.fromRevision >= fromRevision && !names.has(write.user),
    );
    if (bypasses.length === 0 && (!isProven || isOpen)) {
      return {
        kind: 'unknown',
        reason: 'this part of the WAL does not show which client names belong to API servers',
      };
    }
    const apiServers = [...names].map((name) => safeText(name)).sort();
    return { kind: 'checked', apiServers, bypasses, unknownRevisions };
  }
}

function sumUp({ items, ...range }: Run<Write>, clock: TimelineClock): Bypass {
  const keys = [...new Set(items.map(({ key }) => key))];
  const prefix = items.map((each) => each.prefix).reduce(findCommonPrefix);
  const isOneKey = keys.length === 1 && items.every(({ puts, deletions }) => puts + deletions === 1);
  return {
    ...range,
    user: safeText(items[0]?.user ?? ''),
    puts: items.reduce((sum, { puts }) => sum + puts, 0),
    deletions: items.reduce((sum, { deletions }) => sum + deletions, 0),
    keys: keys.slice(0, keysShown).map(formatKey),
    time: boundRevisions(clock, range.fromRevision),
    command: isOneKey ? ['history', ...spellKey(prefix)] : suggestDiff(prefix, true, range),
  };
}
