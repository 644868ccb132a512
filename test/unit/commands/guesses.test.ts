import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { startRun } from '../../../source/base/current-run.js';
import { guesses, isAdvice } from '../../../source/commands/aliases/guesses.js';
import { listFlags, parseCommandLine } from '../../../source/commands/choose-command.js';
import { narrowToAction } from '../../../source/commands/program/help.js';
import { findCommand } from '../../../source/commands/registry.js';
import { renderForCaller } from '../../../source/messages/caller.js';

test('no guess runs a command that can change something', async () => {
  for (const [typed, guess] of guesses) {
    if (!isAdvice(guess)) {
      const [name = '', action] = guess;
      const command = (await findCommand(name)?.load()) ?? assert.fail(`${typed}: no command ${name}`);
      const hasPlan = narrowToAction(command, action).flags.some((flag) => flag.name === 'dry-run');
      assert.ok(!hasPlan && command.raw !== true, typed);
    }
  }
});

test('advice names only commands and flags that exist', async () => {
  for (const advice of [...guesses.values()].filter(isAdvice).map((text) => renderForCaller(text))) {
    for (const [, name = '', rest = ''] of advice.matchAll(/(?<!made with )etcdscope ([a-z]+)(.*)/gu)) {
      const command = (await findCommand(name)?.load()) ?? assert.fail(advice);
      for (const [, flag] of rest.matchAll(/--([a-z-]+)/gu)) {
        assert.ok(
          listFlags(command).some((each) => each.name === flag),
          advice,
        );
      }
    }
  }
});

test('restore lists its choices, repair --from first, and is not called unknown', async () => {
  for (const argv of [['restore'], ['restore', 'backup.db'], ['help', 'restore']]) {
    await assert.rejects(parseCommandLine(argv, { stderr: new PassThrough() }), {
      message: /^there are several ways to restore; .*\n.* etcdscope repair --from FILE\n/u,
    });
  }
});

test('advice keeps the cluster or file of the refused command line, and never a password', async () => {
  const cases = {
    'rm /a --endpoints staging:2379 --user app:secret': 'del KEY --endpoints=staging:2379 --user=app',
    '--context staging rm /a --password secret --yes': 'del KEY --context=staging',
    'rm /a --endpoints http://app:secret@staging:2379': 'del KEY --endpoints=http://staging:2379',
    'rm /a --discovery-srv staging.example': 'del KEY --discovery-srv=staging.example',
    'history web -n shop --file old.db': 'kube history KIND/NAME -n NAMESPACE --file=old.db',
  };
  for (const [line, advice] of Object.entries(cases)) {
    const parse = () => parseCommandLine(line.split(' '), { stderr: new PassThrough() });
    await assert.rejects(startRun({ environment: {} }, parse), {
      message: new RegExp(`use etcdscope ${advice}$`, 'u'),
    });
  }
});
