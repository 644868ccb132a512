import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { CompiledCode } from '../../../../source/startup/compiled-code.js';
import { bundle } from '../../../support/program/bundle.js';

/** V8 caches compiled code by name, and does not compare the text. So each start needs a new name. */
let starts = 0;

const text = '(function(){ return [1, 2].map((each) => each + 1); })';

/** Calls `use` with an empty cache: its directory, and a function that runs the text with it. */
async function withCache(
  use: (cache: {
    readonly kept: string;
    readonly start: (build?: string, shipped?: Buffer) => Started;
  }) => Promise<void>,
): Promise<void> {
  const directory = await mkdtemp(path.join(tmpdir(), 'etcdscope-code-'));
  const kept = path.join(directory, 'etcdscope', 'code');
  try {
    await use({ kept, start: (build = 'first', shipped) => startWith(directory, build, shipped) });
  } finally {
    await rm(directory, { recursive: true });
  }
}

interface Started {
  readonly keep: () => void;
  readonly foundCode: boolean;
}

function startWith(directory: string, build: string, shipped?: Buffer): Started {
  let wasNew = false;
  const code = new CompiledCode({
    shipped: () => shipped,
    build,
    environment: { XDG_CACHE_HOME: directory },
    onNew: () => {
      wasNew = true;
    },
  });
  starts += 1;
  const script = code.compile('part', `part-${starts}.cjs`, text);
  assert.deepEqual(script.runInThisContext()(), [2, 3]);
  assert.equal(script.cachedDataRejected !== false, wasNew);
  return { keep: () => code.saveAll(), foundCode: !wasNew };
}

test('what one start kept is what the next one finds, readable by nobody else', () =>
  withCache(async ({ kept, start }) => {
    const first = start();
    assert.equal(first.foundCode, false);
    first.keep();
    assert.equal(start().foundCode, true);
    assert.equal((await readdir(kept)).length, 1);
  }));

test('code that was damaged, or cut short, is not run', () =>
  withCache(async ({ kept, start }) => {
    start().keep();
    const [name = ''] = await readdir(kept);
    const file = path.join(kept, name);
    const whole = await readFile(file);
    const damaged = Buffer.from(whole);
    damaged[damaged.length - 8] = (damaged.at(-8) ?? 0) ^ 0xff;
    for (const bytes of [damaged, whole.subarray(0, 100), Buffer.alloc(0)]) {
      await writeFile(file, bytes);
      assert.equal(start().foundCode, false, `${bytes.length} bytes`);
    }
    start().keep();
    assert.equal(start().foundCode, true);
  }));

test('code in a folder that others may write to is neither run nor left', () =>
  withCache(async ({ kept, start }) => {
    start().keep();
    for (const folder of [kept, path.dirname(kept)]) {
      await chmod(folder, 0o777);
      assert.equal(start().foundCode, false);
      await chmod(folder, 0o700);
    }
    await rm(kept, { recursive: true });
    await mkdir(kept);
    await chmod(kept, 0o777);
    start().keep();
    assert.deepEqual(await readdir(kept), []);
  }));

test('another build finds nothing of this one, and takes its place', () =>
  withCache(async ({ kept, start }) => {
    start('first').keep();
    const second = start('second');
    assert.equal(second.foundCode, false);
    second.keep();
    assert.equal(start('second').foundCode, true);
    assert.deepEqual(
      (await readdir(kept)).filter((file) => file.includes('first')),
      [],
    );
  }));

test('what V8 rejects of the code that the build left is kept once, and found by the next start', () =>
  withCache(async ({ start }) => {
    const ofAnotherMachine = Buffer.alloc(1_000, 1);
    const first = start('first', ofAnotherMachine);
    assert.equal(first.foundCode, false);
    first.keep();
    assert.equal(start('first', ofAnotherMachine).foundCode, true);
  }));

test('the build left code of every part, for the Node that built it', async () => {
  const parts = path.join(path.dirname(bundle), 'parts');
  const texts = (await readdir(parts)).filter((file) => file.endsWith('.cjs'));
  assert.ok(texts.length > 1, `${texts}`);
  for (const file of texts) {
    const text = await readFile(path.join(parts, file), 'latin1');
    const machine = `${process.platform}-${process.arch}-${cachedDataVersionTag().toString(16)}`;
    const code = file.replace('.cjs', `-${machine}.code`);
    const script = new Script(text, { cachedData: await readFile(path.join(parts, code)) });
    assert.equal(script.cachedDataRejected, false, file);
    // Read as Latin-1, as a start reads it, the file must equal its UTF-8 text.
    assert.equal(text, await readFile(path.join(parts, file), 'utf8'), file);
  }
});

test("a short command prefers the build's code of its own run, and takes the general code for other parts", () => {
  const asked: string[] = [];
  const code = new CompiledCode({
    shipped: (file) => {
      asked.push(file.split('-')[0] ?? '');
      return file.startsWith('get.usual-') ? new Script(text).createCachedData() : undefined;
    },
    build: 'first',
    command: 'get',
    environment: { XDG_CACHE_HOME: path.join(tmpdir(), 'etcdscope-no-such-cache') },
    onNew: () => undefined,
  });
  code.compile('usual', 'usual.cjs', text);
  code.compile('rare', 'rare.cjs', text);
  assert.deepEqual(asked, ['get.usual', 'get.rare', 'rare']);
});
