import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspectCommand } from '../../../source/commands/inspect.js';
import { commandHelp, narrowToAction, programHelp } from '../../../source/commands/program/help.js';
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

test('kube triage, kube storage and kube serve offer no namespace', async () => {
  const kube = (await loadCommands()).find(({ name }) => name === 'kube');
  assert.ok(kube);
  const findFlag = (action: string) =>
    narrowToAction(kube, action).flags.find(({ name }) => name === 'namespace');
  const lacking = Object.keys(kube.actionSummaries ?? {}).filter((action) => findFlag(action) === undefined);
  assert.deepEqual(lacking, ['triage', 'storage', 'serve']);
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

test('--help names every command once, fits in 48 lines of 80 columns, and begins and ends with the three jobs', async () => {
  const commands = await loadCommands();
  const lines = programHelp(commands, inspectCommand, undefined, undefined).trimEnd().split('\n');
  const listed = lines
    .filter((line) => line.startsWith('  ') && !line.startsWith('  etcdscope'))
    .flatMap((line) => /^ {2}[\w ]+: {2,}(.*)/u.exec(line)?.[1]?.split(' ') ?? line.trim().split(' ', 1));
  assert.deepEqual(listed.toSorted(), commands.map(({ name }) => name).toSorted());
  assert.ok(lines.length <= 48, `${lines.length} lines`);
  const all = programHelp(commands, inspectCommand, 'commands', undefined).split('\n');
  assert.deepEqual(
    [...lines, ...all].filter((line) => line.length > 80),
    [],
  );
  for (const screen of [lines.slice(0, 5), lines.slice(-5)]) {
    assert.match(screen.join('\n'), /etcdscope[ ,].*etcdscope kube watch pods.*etcdscope triage/su);
  }
});

test('the connection flags are a topic, to which each command that takes them points', async () => {
  const commands = await loadCommands();
  assert.match(programHelp(commands, inspectCommand, 'connection', 80), /^ +--cacert FILE /mu);
  for (const command of [inspectCommand, ...commands]) {
    const page = commandHelp(command, 80);
    assert.equal(page.includes('etcdscope help connection'), command.connects !== false, command.name);
    assert.doesNotMatch(page, /^ +--cacert FILE /mu, command.name);
  }
});
