import { readdirSync, statfsSync } from 'node:fs';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';
import { longTimeoutVariables } from '../../../support/timeouts.js';
import type { Cell } from '../cell.js';
import { hasTrait } from '../operations/operation.js';
import { databasePath, dataDirectory, type Member } from '../site/member.js';
import type { Hazard } from './hazard.js';

/** More than the keys below /app/ have, and less than they take in a database. */
const roomBytes = 700_000;
/** More than an export or a snapshot takes, and far less than etcd's next WAL segment. */
const fileRoomBytes = 8_000_000;
const defaultQuotaBytes = 2 ** 31;

async function setQuota({ site, operation }: Cell, choose: (sizeBytes: number) => number): Promise<void> {
  const members = hasTrait(operation, 'writes-staging') ? [await site.startStaging()] : site.serving;
  const [{ client } = site.home] = members;
  await client.flush();
  const quota = choose(Number((await client.call('maintenance/status')).dbSize));
  await Promise.all(members.map((member) => member.stop()));
  for (const member of members) {
    member.configure({ QUOTA_BACKEND_BYTES: quota });
  }
  await Promise.all(members.map((member) => member.start()));
}

function measureDisk({ host }: Member): number {
  const { blocks, bfree, bsize } = statfsSync(host.locate('/var'));
  return (blocks - bfree) * bsize;
}

const resizeDisk = ({ host }: Member, size: number | string): Promise<void> =>
  host.run(`mount -o remount,size=${size} /var`);

export const infrastructureHazards: readonly Hazard[] = [
  {
    name: 'partition',
    size: 3,
    // With a stopped member as well, there would be no quorum to begin with.
    fits: ({ stops }) => stops === undefined,
    async beforeKeys(cell) {
      const { site, dice, transcript } = cell;
      const [lost = site.home, leader = site.home] = dice.shuffle(site.members.slice(0, 2));
      await site.moveLeader(leader);
      await site.client.put({ '/other/job': 'before the partition' });
      await lost.client.readHeader();
      await lost.setPartitioned(true);
      transcript.note(`${lost.host.name} is cut off from its peers`);
      await eventually(
        'the member has lost its leader',
        async () => (await lost.client.call('maintenance/status')).leader === undefined,
      );
      // Requests to that member time out, so the usual limits keep the cell short.
      cell.variables = {};
    },
    async lift(cell) {
      cell.variables = { ...longTimeoutVariables };
      for (const member of cell.site.members.filter(({ isPartitioned }) => isPartitioned)) {
        await member.setPartitioned(false);
        await eventuallySucceeds('the member catches up', () => member.client.readHeader());
      }
    },
  },
  {
    name: 'full-quota',
    arrange: (cell) => setQuota(cell, (sizeBytes) => sizeBytes + roomBytes),
    lift: async (cell) => cell.operation.hasUndo && setQuota(cell, () => defaultQuotaBytes),
  },
  {
    name: 'full-disk',
    arrange: ({ site }) => site.home.client.flush(),
    async run(cell) {
      const { home } = cell.site;
      const writesFile = cell.operation.output !== undefined;
      const usedBytes = measureDisk(home);
      await resizeDisk(home, usedBytes + (writesFile ? fileRoomBytes : roomBytes));
      await cell.runOperation();
      const takenBytes = measureDisk(home) - usedBytes;
      if (writesFile && takenBytes > roomBytes / 2) {
        cell.transcript.violate(
          'writable',
          `the command took ${takenBytes} of the last ${fileRoomBytes} bytes on etcd's disk`,
        );
      }
      if (!home.shouldRun) {
        // etcd needs a new WAL segment to start, whatever the command did.
        await resizeDisk(home, '4g');
      }
    },
    lift: ({ site }) => resizeDisk(site.home, '4g'),
  },
  {
    name: 'live-file',
    fits: ({ output }) => output !== undefined,
    async run(cell) {
      const { output = '' } = cell.operation;
      const { host } = cell.site.home;
      const listFiles = (): string =>
        readdirSync(host.locate(dataDirectory), { recursive: true }).toSorted().join(' ');
      const files = listFiles();
      cell.line = cell.line.replaceAll(
        output,
        output.endsWith('/') ? `${dataDirectory}/member/snap/` : databasePath,
      );
      await cell.runOperation();
      if (listFiles() !== files) {
        cell.transcript.violate('only-the-plan', `the data directory now has ${listFiles()}`);
      }
    },
  },
];
