/** Damage that a power cut or a bad disk leaves in the files of one member. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Fault, Stage } from './fault.js';

const pageBytes = 4_096;

interface Damage extends Pick<Fault, 'name' | 'needs'> {
  readonly causes: readonly string[];
  /** The message with which etcd refuses the files. Without one, etcd is not started on them. */
  readonly message?: RegExp;
  /** Leaves the member down. Its files together still have every write, unless this calls `noteDestroyed`. */
  inflict(stage: Stage): Promise<void>;
}

function locateFiles({ own: { host }, scenario: { layout } }: Stage): { database: string; wal: string } {
  const walDirectory = host.locate(layout.walDirectory ?? `${layout.dataDirectory}/member/wal`);
  const segment = readdirSync(walDirectory).find((name) => name.endsWith('.wal'));
  return {
    database: host.locate(`${layout.dataDirectory}/member/snap/db`),
    wal: `${walDirectory}/${segment}`,
  };
}

/** Keeps the file's owner and inode. */
function rewrite(path: string, edit: (content: Buffer) => Buffer): void {
  writeFileSync(path, edit(readFileSync(path)));
}

/** A key is the value of its write, too. In the log and in the database, these bytes are that value and no longer one. */
const encodeValue = (key: string): Buffer => Buffer.concat([Buffer.of(key.length), Buffer.from(key)]);

function findRecord(content: Buffer, key: string): number {
  const offset = content.indexOf(encodeValue(key));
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

/** Also zeroes the free pages that have an older copy of the leaf. */
function zeroLeaf(stage: Stage): Promise<void> {
  const { own, act, dice } = stage;
  const key = dice.pick(act.listKeys());
  return act.change(own, `has zeros in the pages with ${key}`, () =>
    rewrite(locateFiles(stage).database, (content) => {
      do {
        const start = findRecord(content, key) & -pageBytes;
        content.fill(0, start, start + pageBytes);
      } while (content.includes(encodeValue(key)));
      return content;
    }),
  );
}

const badPage = /^panic: /mu;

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
    message: badPage,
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
      await act.change(own, `has a log that ends inside the record of ${key}`, () =>
        rewrite(locateFiles(stage).wal, (content) => content.subarray(0, findRecord(content, key))),
      );
    },
  },
];

/** No copy of the keys of one leaf is left. */
const lostLeaf: Damage = {
  name: 'zeroed-page-without-log',
  causes: ['damaged-database', 'missing-wal'],
  async inflict(stage) {
    const { own, act } = stage;
    const { database, wal } = locateFiles(stage);
    await fillDatabase(stage);
    const before = readFileSync(database);
    await zeroLeaf(stage);
    await act.change(own, 'has lost its log', () => rmSync(wal));
    const after = readFileSync(database);
    const zeroed = Buffer.from(before.map((byte, offset) => (after[offset] === 0 ? byte : 0)));
    act.noteDestroyed((key) => zeroed.includes(encodeValue(key)));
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
