import { existsSync } from 'node:fs';
import type { Cell } from '../cell.js';
import { dataDirectory, type Member } from '../site/member.js';
import { backupPath } from '../site/site.js';
import { hasNewDatabase } from './cluster.js';
import type { Operation } from './operation.js';

const listRescued = ({ site, before }: Cell): Member[] =>
  site.members.filter((member) => member.identifyDatabase() !== before[`database ${member.host.name}`]);

/** Starts each rescued member, or the old cluster if there is none. */
async function startRescued(cell: Cell): Promise<void> {
  const rescued = listRescued(cell);
  const old = cell.site.members.filter((member) => member.identifyDatabase() !== undefined);
  await Promise.all((rescued.length > 0 ? rescued : old).map((member) => member.start()));
}

/** Whether the member ran before `resume`. */
const repaired = new WeakMap<Cell, boolean>();

const rescue = {
  stops: 'all',
  mayChange: /^(?:database|member) /u,
  resume: startRescued,
  isDone: async (cell) => listRescued(cell).length > 0 && (await cell.site.client.listMembers()).length === 1,
} satisfies Partial<Operation>;

export const recoveryOperations: readonly Operation[] = [
  {
    ...rescue,
    name: 'rescue',
    line: 'rescue',
    size: 3,
    traits: ['host', 'creates-cluster'],
    expect: () => ({ history: 'compacted' }),
  },
  {
    ...rescue,
    name: 'rescue SNAPSHOT',
    line: `rescue ${backupPath}`,
    traits: ['host', 'creates-cluster', 'reads-backup', 'keys'],
    async prepare({ site }) {
      await site.saveBackup();
      await site.client.put({ '/other/job': 'after the backup' });
    },
    expect: (_, { seededKeys }) => ({ ...seededKeys, history: 'compacted' }),
  },
  {
    name: 'rejoin',
    line: 'rejoin',
    size: 3,
    traits: ['host'],
    stops: 'm1',
    mayChange: /^database m1$/u,
    damage: ({ site }) => site.home.eraseData(),
    async resume({ site: { home } }) {
      if (existsSync(home.host.locate(`${dataDirectory}/member/wal`))) {
        await home.start();
      }
    },
    expect: (_, { site }) => ({ [`member ${site.home.peerUrl}`]: 'learner' }),
    isDone: ({ site }) => site.home.isRunning,
  },
  {
    name: 'repair of a stopped member',
    line: 'repair',
    size: 3,
    traits: ['host'],
    stops: 'm1',
    async resume(cell) {
      repaired.set(cell, cell.site.home.isRunning);
      await cell.site.home.start();
    },
    isDone: (cell) => repaired.get(cell) === true,
  },
  {
    name: 'defrag --data-dir',
    line: `defrag --data-dir ${dataDirectory}`,
    traits: ['host'],
    stops: 'all',
    mayChange: /^database m1$/u,
    resume: ({ site }) => site.startAll(),
    isDone: hasNewDatabase,
  },
  {
    name: 'snapshot restore',
    line: `snapshot restore ${backupPath} --data-dir ${dataDirectory} --bump-revision 0`,
    traits: ['no-prompt', 'host', 'reads-backup', 'keys'],
    stops: 'all',
    mayChange: /^database m1$/u,
    prepare: ({ site }) => site.saveBackup(),
    damage: ({ site }) => site.home.host.run(`mv ${dataDirectory} ${dataDirectory}.old`),
    async resume({ site }) {
      await site.home.host.run(
        `test -e ${dataDirectory}/member || { rm -rf ${dataDirectory}; mv ${dataDirectory}.old ${dataDirectory}; }`,
      );
      await site.startAll();
    },
    isDone: hasNewDatabase,
  },
];
