import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandHelp } from '../../../source/commands/program/help.js';
import { loadCommands } from '../../../source/commands/registry.js';

/** The codes above 1 that commands return. */
const ownCodes: Readonly<Record<string, readonly string[]>> = {
  triage: ['2', '3'],
  kube: ['2', '3'],
  snapshot: ['2', '3'],
  check: ['2', '3'],
  copy: ['3'],
  'make-mirror': ['3'],
  diff: ['2'],
  search: ['2'],
  damaged: ['2'],
  get: ['2'],
  tree: ['2'],
  du: ['2'],
  top: ['2'],
  export: ['2'],
  timeline: ['2'],
  history: ['2'],
  lease: ['2'],
  undelete: ['2'],
};

test('the help of every command lists all its exit codes', async () => {
  for (const command of (await loadCommands()).filter(({ raw }) => raw !== true)) {
    const [, section = ''] = /\nExit codes\n(.*?)\n\n/su.exec(commandHelp(command, undefined)) ?? [];
    const listed = new Set(section.split('\n').map((line) => line.trim().split(' ')[0]));
    assert.deepEqual(
      [...listed],
      ['0', '1', ...(ownCodes[command.name] ?? []), '64', '74', '128+N'],
      command.name,
    );
  }
});
