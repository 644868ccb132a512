import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadCommands } from '../../../../source/commands/registry.js';

/** The commands that only read, take `--file`, and need no `withConsistency`, with the reason. */
const exempt: Readonly<Record<string, string>> = {
  watch: 'follows a watch, which reports a member without a leader',
};

test('every command that can print the keys of a cluster or a file takes --consistency', async () => {
  const lacking = (await loadCommands())
    .filter(
      ({ flags }) =>
        flags.some(({ name }) => name === 'identity') && flags.some(({ name }) => name === 'file'),
    )
    .filter(({ flags }) => !flags.some(({ name }) => name === 'consistency' || name === 'dry-run'))
    .map(({ name }) => name);
  assert.deepEqual(lacking.toSorted(), Object.keys(exempt).toSorted());
});
