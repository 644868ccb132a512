import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Journal, readJournal, writeJournal } from '../../../../source/actions/repair/journal.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { printScript } from '../../../support/printed-plans.js';

test('the commands in a journal of 0.3.0 keep their cluster and their login', async (t) => {
  const environment = { XDG_STATE_HOME: await emptyFolder(t) };
  const commands = [
    { program: 'etcdscope', words: ['triage'] },
    { program: 'host', words: ['etcdscope', 'repair'] },
  ];
  const remedy = { title: '', steps: [], afterwards: [{ text: '', commands }] };
  await writeJournal(environment, { remedy } as unknown as Journal);
  const flags = { ...noCommandFlags, etcdscope: ['--endpoints=a:2379'], login: ['--user=root'] };
  assert.deepEqual(printScript((await readJournal(environment))?.remedy.afterwards?.[0]?.commands, flags), [
    'etcdscope triage --endpoints=a:2379',
    'etcdscope repair --user=root',
  ]);
});
