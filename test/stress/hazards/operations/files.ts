import { existsSync } from 'node:fs';
import { encode } from '../../game-day/checks/gateway.js';
import type { Cell } from '../cell.js';
import { secret } from '../site/client.js';
import { workDirectory } from '../site/member.js';
import { backupPath } from '../site/site.js';
import { dropLease, readFiles, selectFacts } from '../site/state.js';
import type { Operation } from './operation.js';

const exportPath = `${workDirectory}/app.json`;
const savePath = `${workDirectory}/saved.db`;
const dailyPath = `${workDirectory}/daily/`;
const restoredPath = `${workDirectory}/restored/`;
const yamlPath = `${workDirectory}/shop.yaml`;
const kubeconfigPath = `${workDirectory}/kubeconfig`;
export const reportPath = `${workDirectory}/report.json`;

/** True if a file whose path begins with `path` has all the texts. */
const hasTexts = ({ site }: Cell, path: string, texts: readonly string[]): boolean =>
  readFiles(site.home.host, workDirectory).some(
    ([name, content]) => name.startsWith(path) && texts.every((text) => content.includes(text)),
  );

const listValues = ({ seededKeys }: Cell): string[] =>
  selectFacts(seededKeys, 'key /app/').map(([, fact]) => dropLease(fact));

/** etcd's database has each value in one piece, and the values differ in their first bytes. */
export const hasAllKeys = (cell: Cell, path: string): boolean =>
  hasTexts(
    cell,
    path,
    listValues(cell).map((value) => value.slice(0, 16)),
  );

const writeObjects = ({ site }: Cell): Promise<void> =>
  site.client.put({
    '/registry/namespaces/shop': JSON.stringify({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'shop' },
    }),
    '/registry/secrets/shop/db': JSON.stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'db', namespace: 'shop' },
      data: { password: encode(secret) },
    }),
  });

const saveDeleted: Operation = {
  name: 'undelete --save',
  line: `undelete -n shop --save ${yamlPath}`,
  traits: ['no-prompt'],
  output: yamlPath,
  async prepare(cell) {
    await writeObjects(cell);
    await cell.site.client.deletePrefix('/registry/secrets/');
  },
  isDone: (cell) => hasTexts(cell, yamlPath, [encode(secret)]),
};

export const fileOperations: readonly Operation[] = [
  {
    name: 'export',
    line: `export /app/ ${exportPath} --overwrite`,
    traits: ['no-prompt', 'keys'],
    output: exportPath,
    isDone: (cell) => hasTexts(cell, exportPath, listValues(cell).map(encode)),
  },
  {
    name: 'snapshot save',
    line: `snapshot save ${savePath}`,
    traits: ['no-prompt'],
    output: savePath,
    isDone: (cell) => hasAllKeys(cell, savePath),
  },
  {
    name: 'snapshot save --dir',
    line: `snapshot save --dir ${dailyPath} --keep 1`,
    traits: ['no-prompt', 'removes-backups'],
    output: dailyPath,
    async prepare(cell) {
      await cell.site.saveOldBackup(dailyPath, 1);
      await cell.site.client.put({ '/other/job': 'after the old backup' });
    },
    isDone: (cell, after) =>
      hasTexts(cell, dailyPath, ['after the old backup']) &&
      selectFacts(cell.before, `file ${dailyPath}`).some(([name]) => after[name] === undefined),
  },
  {
    name: 'snapshot restore --data-dir',
    line: `snapshot restore ${backupPath} --data-dir ${restoredPath}data --wal-dir ${restoredPath}wal --bump-revision 0`,
    traits: ['no-prompt', 'host'],
    output: restoredPath,
    prepare: ({ site }) => site.saveBackup(),
    isDone: (cell) =>
      hasAllKeys(cell, `${restoredPath}data/member/snap/db`) && hasTexts(cell, `${restoredPath}wal/0`, []),
  },
  saveDeleted,
  {
    ...saveDeleted,
    name: 'kube undelete --save',
    line: `kube undelete secret/db -n shop --save ${yamlPath}`,
  },
  {
    name: 'triage --report',
    line: `triage --report ${reportPath}`,
    traits: ['no-prompt'],
    output: reportPath,
    // The exit code is the verdict, and a busy machine is a finding.
    codes: [0, 1, 2],
    isDone: (cell) => hasTexts(cell, reportPath, ['m1']),
  },
  {
    name: 'kube serve --kubeconfig',
    line: `kube serve --kubeconfig ${kubeconfigPath}`,
    traits: ['no-prompt'],
    output: kubeconfigPath,
    codes: [0, 130],
    prepare: writeObjects,
    async accompany({ site }, terminal) {
      const isServing =
        /KUBECONFIG=|--kubeconfig /u.test(terminal.output) &&
        existsSync(site.home.host.locate(kubeconfigPath));
      if (isServing) {
        terminal.pressCtrlC();
      }
      return isServing;
    },
    expect: () => ({ [`file ${kubeconfigPath}`]: undefined }),
  },
];
