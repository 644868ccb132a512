import { encode } from '../../game-day/checks/gateway.js';
import type { Cell } from '../cell.js';
import { secret, selectPrefix } from '../site/client.js';
import { workDirectory } from '../site/member.js';
import { backupPath, createAppKeys, secretKey, stagingUrl } from '../site/site.js';
import { addLease, findLease, hideLeaseId, type State, selectFacts } from '../site/state.js';
import { hasAllKeys } from './files.js';
import type { Operation } from './operation.js';

const largeValue = 'y'.repeat(1_000_000);
const snapshotPath = `${workDirectory}/before.db`;
const imported = Object.entries(createAppKeys('imported'));

const listAppKeys = (state: State) => selectFacts(state, 'key /app/');
const expectDeleted = (before: State): State =>
  Object.fromEntries(listAppKeys(before).map(([name]) => [name, undefined]));
const expectCopied = (before: State): State =>
  Object.fromEntries(listAppKeys(before).map(([name, fact]) => [name.replace('/app/', '/new/'), fact]));
const expectRestored = (_: State, { seededKeys }: Cell): State => Object.fromEntries(listAppKeys(seededKeys));

const putBack = (key: string, { lastRevision }: Cell): string =>
  `put ${key} --from-revision ${lastRevision - 1}`;

const undoable = { traits: ['keys'], hasUndo: true } as const;

const copyToStaging = {
  traits: ['keys', 'writes-staging'],
  prepare: ({ site }) => site.startStaging(),
  mayChange: /^staging (?:key \/mirror\/etcdscope-copy$|lease )/u,
  expect: (before) =>
    Object.fromEntries(
      listAppKeys(before).map(([name, fact]) => [
        `staging ${name.replace('/app/', '/mirror/')}`,
        hideLeaseId(fact),
      ]),
    ),
} satisfies Partial<Operation>;

const hasWritten = ({ revision, lastRevision }: Cell): boolean => lastRevision > revision;

export const keyOperations: readonly Operation[] = [
  {
    ...undoable,
    name: 'put',
    line: `put ${secretKey} ${secret}-new`,
    key: secretKey,
    listUndoLines: (cell) => [putBack(secretKey, cell)],
    expect: (before) => ({
      [`key ${secretKey}`]: addLease(`${secret}-new`, findLease(before[`key ${secretKey}`])),
    }),
  },
  {
    ...undoable,
    name: 'put --file',
    line: 'put /app/1 --file /mnt/value',
    listUndoLines: (cell) => [putBack('/app/1', cell)],
    prepare: async ({ site }) => site.home.host.write('/mnt/value', largeValue),
    expect: (before) => ({ 'key /app/1': addLease(largeValue, findLease(before['key /app/1'])) }),
  },
  {
    ...undoable,
    name: 'del',
    line: `del ${secretKey}`,
    key: secretKey,
    listUndoLines: () => [`undelete ${secretKey}`],
    expect: () => ({ [`key ${secretKey}`]: undefined }),
  },
  { ...undoable, name: 'del --prefix', line: 'del /app/ --prefix', expect: expectDeleted },
  {
    ...undoable,
    name: 'del --snapshot',
    line: `del /app/ --prefix --snapshot ${snapshotPath}`,
    output: snapshotPath,
    expect: expectDeleted,
    isDone: (cell) => hasAllKeys(cell, snapshotPath),
  },
  {
    ...undoable,
    name: 'cp',
    line: `cp ${secretKey} /new/db --overwrite`,
    key: '/new/db',
    expect: (before) => ({ 'key /new/db': before[`key ${secretKey}`] }),
  },
  {
    ...undoable,
    name: 'cp --prefix',
    line: 'cp /app/ /new/ --prefix --overwrite',
    key: '/new/1',
    expect: expectCopied,
  },
  {
    ...undoable,
    name: 'mv',
    line: 'mv /app/2 /new/2',
    key: '/app/2',
    expect: (before) => ({
      'key /app/2': undefined,
      'key /new/2': before['key /new/2'] ?? before['key /app/2'],
    }),
  },
  {
    ...undoable,
    name: 'mv --prefix',
    line: 'mv /app/ /new/ --prefix --overwrite',
    expect: (before) => ({ ...expectDeleted(before), ...expectCopied(before) }),
  },
  {
    ...undoable,
    name: 'import',
    line: 'import /mnt/keys.json --overwrite',
    async prepare({ site }) {
      const kvs = imported.map(([key, value]) => ({ key: encode(key), value: encode(value) }));
      site.home.host.write(
        '/mnt/keys.json',
        JSON.stringify({ header: { revision: 1 }, kvs, count: kvs.length }),
      );
    },
    expect: () => Object.fromEntries(imported.map(([key, value]) => [`key ${key}`, value])),
  },
  {
    ...undoable,
    name: 'txn',
    line: 'txn --interactive',
    listUndoLines: (cell) => [putBack('/app/3', cell), `undelete ${secretKey}`],
    key: '/app/3',
    dialog: [
      [/compares/u, 'version("/app/3") = "1"\r'],
      [/success/u, `put /app/3 swapped\rdel ${secretKey}\r`],
      [/failure/u, ''],
    ],
    expect: (before, { seededKeys }) =>
      before['key /app/3'] === seededKeys['key /app/3']
        ? { 'key /app/3': 'swapped', [`key ${secretKey}`]: undefined }
        : {},
  },
  {
    name: 'undo',
    line: 'undo "$(cat /mnt/revision)" del /app/ --prefix --allow-unproven',
    traits: ['keys'],
    async prepare({ site }) {
      site.home.host.write('/mnt/revision', (await site.client.readHeader()).revision);
      await site.client.deletePrefix('/app/');
    },
    expect: expectRestored,
  },
  {
    name: 'undelete',
    line: 'undelete /app/ --prefix',
    traits: ['keys'],
    prepare: ({ site }) => site.client.deletePrefix('/app/'),
    expect: expectRestored,
  },
  {
    name: 'undelete --file',
    line: `undelete /app/ --prefix --file ${backupPath}`,
    traits: ['keys', 'reads-backup'],
    async prepare({ site }) {
      await site.saveBackup();
      await site.client.deletePrefix('/app/');
    },
    expect: expectRestored,
  },
  { ...copyToStaging, name: 'copy', line: `copy /app/ --to ${stagingUrl} --to-prefix /mirror/ --once` },
  {
    ...copyToStaging,
    name: 'make-mirror',
    line: `make-mirror ${stagingUrl} --prefix /app/ --dest-prefix /mirror/ --once`,
  },
  {
    name: 'lock',
    line: 'lock /locks/backup --ttl 600 true',
    traits: ['temporary-keys'],
    isDone: hasWritten,
  },
  {
    name: 'elect',
    line: 'elect /election candidate-1',
    traits: ['temporary-keys'],
    codes: [0, 130],
    async accompany({ site }, terminal) {
      const isLeading =
        /^candidate-1$/mu.test(terminal.output) &&
        (await site.client.call('kv/range', selectPrefix('/election/'))).kvs !== undefined;
      if (isLeading) {
        terminal.pressCtrlC();
      }
      return isLeading;
    },
    isDone: hasWritten,
  },
  {
    name: 'check perf',
    line: 'check perf --duration 1s',
    // A busy machine is too slow.
    codes: [0, 1],
    traits: ['temporary-keys'],
    isDone: hasWritten,
  },
  { name: 'check datascale', line: 'check datascale', traits: ['temporary-keys'], isDone: hasWritten },
];
