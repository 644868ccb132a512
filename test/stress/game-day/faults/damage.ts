/** Damage that a power cut or a bad disk leaves in the files of one member. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { pageBytes } from '../../../support/etcd/damage/database-layout.js';
import { listSegments, readLogRecords } from '../../../support/etcd/damage/log-layout.js';
import type { Fault, Stage } from './fault.js';

interface Damage extends Pick<Fault, 'name' | 'needs'> {
  readonly causes: readonly string[];
  /** The message with which etcd refuses the files. Without one, etcd is not started on them. */
  readonly message?: RegExp;
  /** Leaves the member down. Its files together still have every write, unless this calls `noteDestroyed`. */
  inflict(stage: Stage): Promise<void>;
}

function locateFiles({ own: { host }, scenario: { layout } }: Stage): { database: string; wal: string } {
  const walDirectory = host.locate(layout.walDirectory ?? `${layout.dataDirectory}/member/wal`);
  const [wal = ''] = listSegments(walDirectory);
  return {
    database: host.locate(`${layout.dataDirectory}/member/snap/db`),
    wal,
  };
}

/** Keeps the file's owner and inode. */
function rewrite(path: string, edit: (content: Buffer) => Buffer): void {
  writeFileSync(path, edit(readFileSync(path)));
}

/** A key as protobuf stores it. The length in front keeps it from matching a longer key. */
const encodeKey = (key: string): Buffer => Buffer.concat([Buffer.of(key.length), Buffer.from(key)]);

function findRecord(content: Buffer, key: string): number {
  const offset = content.indexOf(encodeKey(key));
  if (offset < 0) {
    throw new Error(`the fault could not be set up: the file lacks ${key}`);
  }
  return offset;
}

/** Enough writes for a tree with several leaves, all of them in the database. */
async function fillDatabase({ own, act }: Stage): Promise<void> {
  for (let burst = 0; burst < 4; burst++) {
    await act.write(own);
  }
  await act.killAfterCommit(own);
}

/** Also zeroes the free pages that have an older copy of the leaf. Returns what the pages had. */
async function zeroLeaf(stage: Stage): Promise<Buffer> {
  const { own, act, dice } = stage;
  const key = dice.pick(act.listKeys());
  const pages: Buffer[] = [];
  await act.change(own, `has zeros in the pages with ${key}`, () =>
    rewrite(locateFiles(stage).database, (content) => {
      do {
        const start = findRecord(content, key) & -pageBytes;
        pages.push(Buffer.copyBytesFrom(content, start, pageBytes));
        content.fill(0, start, start + pageBytes);
      } while (content.includes(encodeKey(key)));
      return content;
    }),
  );
  return Buffer.concat(pages);
}

const damages: readonly Damage[] = [
  {
    name: 'stale-database',
    needs: { takesSnapshots: true },
    causes: ['stale-database'],
    message: /snapshot file doesn't exist|failed to find database snapshot file/u,
    async inflict(stage) {
      const { own, act } = stage;
      const { database } = locateFiles(stage);
      await act.killAfterCommit(own);
      const old = readFileSync(database);
      act.boot(own);
      await act.write(own);
      await act.write(own);
      await act.kill(own);
      await act.change(own, 'has an older database', () => rewrite(database, () => old));
    },
  },
  {
    name: 'zeroed-page',
    causes: ['damaged-database'],
    // bbolt can hit a memory fault while it formats the message of its panic.
    message: /^(?:panic|fatal error): /mu,
    async inflict(stage) {
      await fillDatabase(stage);
      await zeroLeaf(stage);
    },
  },
  {
    name: 'wal-crc',
    causes: ['damaged-wal'],
    message: /crc mismatch/u,
    async inflict(stage) {
      const { own, act, dice } = stage;
      await act.killAfterCommit(own);
      const key = dice.pick(act.listKeys());
      await act.change(own, `has a changed byte in the record of ${key}`, () =>
        rewrite(locateFiles(stage).wal, (content) => {
          content.write('Z', findRecord(content, key) + 1);
          return content;
        }),
      );
    },
  },
  {
    name: 'wal-cut',
    causes: ['torn-wal'],
    async inflict(stage) {
      const { own, act } = stage;
      await act.killAfterCommit(own);
      const key = act.listKeys().at(-1) ?? '';
      await act.change(own, `has a WAL that ends inside the record of ${key}`, () =>
        rewrite(locateFiles(stage).wal, (content) => content.subarray(0, findRecord(content, key))),
      );
      // A leader that has not changed knows that the member had confirmed this record.
      act.allowCause(own, 'lost-entries');
    },
  },
  {
    name: 'wal-torn',
    causes: ['torn-wal'],
    async inflict(stage) {
      const { own, act } = stage;
      await act.kill(own);
      await act.change(own, 'has half a record at the end of its log', () =>
        rewrite(locateFiles(stage).wal, (content) => {
          const records = readLogRecords(content);
          const { start = 0, end = 0 } = records.findLast(({ index }) => index !== undefined) ?? {};
          const length = Math.ceil((records.at(-1)?.end ?? 0) / 8) * 8;
          return Buffer.concat([content.subarray(0, length), content.subarray(start, (start + end) >> 1)]);
        }),
      );
    },
  },
  {
    name: 'lost-database',
    needs: { takesSnapshots: true },
    causes: ['missing-database'],
    async inflict(stage) {
      await stage.act.killAfterCommit(stage.own);
      await stage.act.change(stage.own, 'has lost its database', () => rmSync(locateFiles(stage).database));
    },
  },
];

/** No copy of the keys of one leaf is left. */
const lostLeaf: Damage = {
  name: 'zeroed-page-without-log',
  causes: ['damaged-database', 'missing-wal'],
  async inflict(stage) {
    const { own, act } = stage;
    await fillDatabase(stage);
    const zeroed = await zeroLeaf(stage);
    await act.change(own, 'has lost its log', () => rmSync(locateFiles(stage).wal));
    act.noteDestroyed((key) => zeroed.includes(encodeKey(key)));
  },
};

function createFault(damage: Damage, shapes: readonly number[], isSurvivor: boolean): Fault {
  const { name, needs = {}, causes, message } = damage;
  return {
    name: isSurvivor ? `${name}-on-survivor` : name,
    shapes,
    needs,
    async cause(stage) {
      const { own, others, act } = stage;
      await damage.inflict(stage);
      await act.destroy(...(isSurvivor ? others : []));
      if (message !== undefined) {
        await act.failToStart(own, message);
      }
      act.expect({ machine: own, causes });
    },
  };
}

export const damageFaults: readonly Fault[] = [
  ...damages.flatMap((damage) => [
    createFault(damage, [1, 1, 1, 3, 5], false),
    createFault(damage, [3, 3, 5], true),
  ]),
  // A learner would have the lost keys.
  createFault({ ...lostLeaf, needs: { hasLearner: false } }, [1], false),
];
