/** Loads the built program part by part, so that a command only pays for its own code. */

import { createRequire } from 'node:module';
import { ExpectedError } from '../../node-core/shared/expected-error.js';
import { argv } from './arguments.js';
import { CompiledCode } from './compiled-code.js';
import { deferExports } from './defer-exports.js';
import { loadNativeModule, readProgramFile } from './program-files.js';

declare const __ETCDSCOPE_BUILD__: string;
declare const __ETCDSCOPE_IS_ONE_FILE__: boolean;
/** The commands that `scripts/build/start-code.mjs` runs, to give them code of their own. */
declare const __ETCDSCOPE_SHORT_COMMANDS__: readonly string[];

const requireFromNode = createRequire(import.meta.url);

/** Functions by chunk name. Each evaluates its piece of the program once, and returns its exports. */
type Chunks = Record<string, () => unknown>;

/**
 * The function in a file of `parts/`. It adds its chunks to `chunks`, and requires others as
 * `part:NAME/CHUNK`, or as `import:NAME/CHUNK` for a static import.
 */
type Part = (require: (id: string) => unknown, chunks: Chunks, meta: { readonly url: string }) => void;

/** Delay before code is saved. By then most machines show the screen with its first keys. */
const saveAfterMs = 1_000;

/** Usually the command's name, because values of flags such as URLs and paths are no plain words. */
const firstWord = argv.find((argument) => /^[a-z][a-z-]*$/u.test(argument));

/** A wrong guess only makes the start slower. */
const shortCommand = __ETCDSCOPE_SHORT_COMMANDS__.find((name) => name === firstWord);

const mayRunLong = ['watch', 'search', 'export', 'snapshot'];

/**
 * A program that runs for long loads its imports at once, because an upgrade may remove their files meanwhile. The
 * executable keeps its own file open.
 */
const defersImports =
  shortCommand !== undefined && (__ETCDSCOPE_IS_ONE_FILE__ || !mayRunLong.includes(shortCommand));

const code = new CompiledCode({
  shipped: (file) => readProgramFile(`parts/${file}`),
  build: __ETCDSCOPE_BUILD__,
  command: shortCommand,
  environment: process.env,
  onNew: saveCodeLater,
});
const loaded = new Map<string, Chunks>();

/** The exports of all evaluated chunks, by the names under which parts require them. */
const evaluated = new Map<string, unknown>();

/**
 * Loads a chunk of the program. `scripts/build/parts.mjs` groups chunks into parts, and a part is read on
 * first use.
 */
export function loadPart(name: string, chunk: string): unknown {
  const chunks = loaded.get(name) ?? readPart(name);
  const evaluate = chunks[chunk];
  if (evaluate === undefined) {
    throw new ExpectedError(`the program's part ${name} has no ${chunk}: install etcdscope again`);
  }
  return evaluate();
}

function readPart(name: string): Chunks {
  const file = `parts/${name}-${__ETCDSCOPE_BUILD__}.cjs`;
  // The build writes only ASCII, and latin1 is the fastest way to read it.
  const text = readProgramFile(file)?.toString('latin1');
  if (text === undefined) {
    throw new ExpectedError(`the program's file ${file} is missing: install etcdscope again`);
  }
  const url = new URL(file, import.meta.url).href;
  const script = code.compile(name, url, text);
  const chunks: Chunks = {};
  loaded.set(name, chunks);
  (script.runInThisContext() as Part)(requireFromPart, chunks, { url });
  return chunks;
}

function requireFromPart(id: string): unknown {
  const exports = evaluated.get(id) ?? requireFirst(id);
  evaluated.set(id, exports);
  return exports;
}

function requireFirst(id: string): unknown {
  if (id === 'native:lmdb') {
    return loadLmdb();
  }
  const [, kind, part, chunk] = /^(part|import):([\w-]+)\/(.+)$/.exec(id) ?? [];
  if (part === undefined || chunk === undefined) {
    return requireFromNode(id);
  }
  if (kind === 'part') {
    return loadPart(part, chunk);
  }
  const load = () => requireFromPart(`part:${part}/${chunk}`) as object;
  return defersImports ? deferExports(load) : load();
}

/** Linux has one native module for each C library. */
function loadLmdb(): unknown {
  const { existsSync } = requireFromNode('node:fs') as typeof import('node:fs');
  const { platform, arch } = process;
  const libc = platform !== 'linux' ? '' : existsSync('/etc/alpine-release') ? '-musl' : '-glibc';
  const native = loadNativeModule(`native/lmdb-${platform}-${arch}${libc}.node`);
  if (native === undefined) {
    throw new ExpectedError(
      `the bundled server does not run on ${platform}-${arch}; use an etcd for this platform`,
    );
  }
  return native;
}

/**
 * Saves the code once the program has started, so that a killed program leaves it, too, or when it exits
 * before.
 */
function saveCodeLater(): void {
  const keep = (): void => {
    clearTimeout(timer);
    process.off('exit', keep);
    code.saveAll();
  };
  const timer = setTimeout(keep, saveAfterMs).unref();
  process.once('exit', keep);
}
