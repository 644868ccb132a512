import assert from 'node:assert/strict';
import { testOnBundledServer } from '../../../support/undo/stage.js';

testOnBundledServer('the guards of an undo', {
  'a key that is created and deleted stays deleted, before the plan and at the prompt': async (stage) => {
    const finishJob = (key: string) => stage.put(key, 'new').then(() => stage.remove(key));
    await Promise.all(['1', '2', '3'].map((name) => stage.put(`/queue/${name}`, 'old')));
    const undo = await stage.change('del /queue/ --prefix --yes');
    await finishJob('/queue/1');
    await stage.run(undo, { atPrompt: () => finishJob('/queue/2') });
    assert.deepEqual(await stage.read('/queue/'), { '/queue/3': 'old' });
  },

  'a key that is deleted at the prompt is not set back': async ({ put, change, run, remove, read }) => {
    await put('/gone', 'old');
    await run(await change('put /gone new --yes'), { atPrompt: () => remove('/gone') });
    assert.deepEqual(await read('/gone'), {});
  },

  'both keys of a move stay if one of them is written at the prompt': async ({ put, change, run, read }) => {
    await Promise.all([put('/mv/from', 'moved'), put('/mv/to', 'replaced')]);
    await run(await change('mv /mv/from /mv/to --overwrite --yes'), {
      atPrompt: () => put('/mv/from', 'theirs'),
    });
    assert.deepEqual(await read('/mv/'), { '/mv/from': 'theirs', '/mv/to': 'moved' });
  },

  'an own undo is no later change, but a write of the same value is': async ({ put, change, run, read }) => {
    const [first, second] = [await change('put /same 1 --yes'), await change('put /same 2 --yes')];
    await run(second);
    assert.match(await run(`${first} --dry-run`), /1 deleted/u);
    await put('/same', '1');
    await run(first);
    assert.deepEqual(await read('/same'), { '/same': '1' });
  },
});
