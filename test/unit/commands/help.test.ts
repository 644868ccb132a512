import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspectCommand } from '../../../source/commands/inspect.js';
import { commandHelp, narrowToAction } from '../../../source/commands/program/help.js';
import { loadCommands } from '../../../source/commands/registry.js';
import { fileFlag } from '../../../source/commands/shared/file-flag.js';

test('each action has a page with its usage, an example, and only the flags that it takes', async () => {
  const commands = (await loadCommands()).filter(({ actionSummaries }) => actionSummaries !== undefined);
  assert.ok(commands.some(({ name }) => name === 'kube'));
  for (const command of commands) {
    for (const usage of command.operands.split(' | ')) {
      const [action = ''] = usage.split(' ');
      const page = commandHelp(narrowToAction(command, action), undefined);
      assert.ok(page.includes(`Usage\n  etcdscope ${command.name} ${usage} [FLAGS]\n`), usage);
      assert.ok(page.includes(`Examples\n  etcdscope ${command.name} ${action}`), usage);
      for (const { name, actions = [action] } of command.flags) {
        const isListed = new RegExp(`^  (?:-., |    )--${name} `, 'mu').test(page);
        assert.equal(isListed, actions.includes(action), `${usage} --${name}`);
      }
    }
  }
});

test('each command that reads a data directory takes --backups, which the warning of a salvage advises', async () => {
  const readers = [inspectCommand, ...(await loadCommands())].filter(({ flags }) => flags.includes(fileFlag));
  assert.ok(readers.includes(inspectCommand));
  const lacking = readers.filter(({ flags }) => !flags.some(({ name }) => name === 'backups'));
  assert.deepEqual(
    lacking.map(({ name }) => name),
    [],
  );
});
