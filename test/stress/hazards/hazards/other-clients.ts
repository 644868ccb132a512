import type { Cell } from '../cell.js';
import { hasTrait, type Operation } from '../operations/operation.js';
import { secretKey } from '../site/site.js';
import { findLease, readKeys } from '../site/state.js';
import type { Hazard } from './hazard.js';

const hasLivePrompt = (operation: Operation): boolean =>
  !hasTrait(operation, 'no-prompt') && operation.stops !== 'all';

/** Runs `act` at the first prompt. A command that does not ask would escape the hazard, so that is a failure. */
async function runWithPause(cell: Cell, act: () => Promise<void>): Promise<void> {
  let acting: Promise<void> | undefined;
  await cell.runOperation({ atPrompt: () => (acting ??= act()) });
  if (acting === undefined) {
    cell.transcript.violate('succeeds', 'the command did not ask for confirmation');
  }
}

async function writeContestedKeys({ site, operation, before }: Cell): Promise<void> {
  const isCopy = hasTrait(operation, 'writes-staging');
  const { client } = isCopy ? await site.startStaging() : site;
  const key = isCopy ? '/mirror/1' : (operation.key ?? '/app/1');
  await client.put(
    { [key]: 'from another client', [`${key}-new`]: 'from another client' },
    findLease(before[`key ${key}`]),
  );
}

async function compactHistory({ site: { client } }: Cell): Promise<void> {
  // A deletion passes the plan's revision, also under a NOSPACE alarm.
  await client.deletePrefix('/other/');
  await client.compact();
}

export const otherClientHazards: readonly Hazard[] = [
  {
    name: 'compaction-at-prompt',
    fits: hasLivePrompt,
    run: (cell) => runWithPause(cell, () => cell.interfere(() => compactHistory(cell))),
  },
  {
    name: 'write-at-prompt',
    fits: (operation) => hasLivePrompt(operation) && !hasTrait(operation, 'alarm'),
    run: (cell) => runWithPause(cell, () => cell.interfere(() => writeContestedKeys(cell))),
  },
  {
    name: 'leased-keys',
    fits: (operation) => hasTrait(operation, 'keys', 'temporary-keys', 'creates-cluster'),
    async afterKeys({ site: { client } }) {
      const keys = await readKeys(client);
      // A key that is named after its lease is a lock.
      const leases = {
        1: ['/app/lock/1'],
        2000: [secretKey, '/app/1', '/app/2'],
        3000: ['/new/1', '/new/db'],
      };
      for (const [id, names] of Object.entries(leases)) {
        await client.call('lease/grant', { ID: id, TTL: 3_600 });
        await client.put(Object.fromEntries(names.map((name) => [name, keys[`key ${name}`] ?? ''])), id);
      }
      // A released lock, and a permanent key that differs from a leased key only by the lease.
      await client.deletePrefix('/app/lock/');
      await client.call('lease/revoke', { ID: 1 });
      await client.put({ '/new/2': keys['key /app/2'] ?? '' });
    },
  },
  {
    name: 'second-operator',
    // Two commands that start together may each give way to the other.
    needsEffect: (operation) => !hasTrait(operation, 'no-prompt'),
    run(cell) {
      const { operation, site } = cell;
      if (hasTrait(operation, 'no-prompt')) {
        return Promise.all([cell.runOperation(), cell.runOperation()]);
      }
      const member = (hasTrait(operation, 'creates-cluster') && site.members[1]) || site.home;
      return runWithPause(cell, async () => {
        await cell.runOperation({ member });
        await operation.resume?.(cell);
      });
    },
  },
];
