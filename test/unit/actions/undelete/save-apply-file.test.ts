import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { saveApplyFile } from '../../../../source/actions/undelete/save-apply-file.js';

test('until the last document is written, the only file is one that no parser accepts', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'etcdscope-apply-'));
  t.after(() => rm(directory, { recursive: true }));
  const path = join(directory, 'shop.yaml');
  for (const lengths of [[], [1], [1, 2, 3], [20, 20, 20], [500, 1], [1, 500]]) {
    const documents = lengths.map((length) => `---\nname: ${'店'.repeat(length)}\n`);
    /** Between two documents, the directory is as a SIGKILL would leave it. */
    function* watch() {
      for (const document of documents) {
        yield document;
        assert.deepEqual(readdirSync(directory), ['shop.yaml']);
        const partial = readFileSync(path, 'utf8');
        assert.match(partial, /^.INCOMPLETE/u);
        assert.notDeepEqual(parseAllDocuments(partial)[0]?.errors ?? [], []);
      }
    }
    await saveApplyFile(path, watch());
    assert.equal(readFileSync(path, 'utf8'), documents.join(''));
    await rm(path);
  }
});
