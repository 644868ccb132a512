/**
 * Builds the program: a small entry file, and parts that it loads when needed. To run it, only Node is
 * needed.
 */

import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { cachedDataVersionTag, setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { build } from 'esbuild';
import { factsPart, loadFactsFromPart } from './kubernetes-facts.mjs';
import { narrowEntrances } from './narrow-entrances.mjs';
import { nativeModules } from './native-modules.mjs';
import { listBundled, thirdPartyNotices } from './notices.mjs';
import { editPackages, inkEdits, programEdits } from './package-edits.mjs';
import { isStartPart, makeParts } from './parts.mjs';
import { writeShellFiles } from './shell-files.mjs';
import { shortCommands, withMember, writeCommandCode, writeInspectorCode } from './start-code.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { version, engines } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));

/** esbuild's settings for all parts. */
const settings = {
  absWorkingDir: root,
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node24',
  // Converts regular expressions with Unicode classes to `new RegExp`. As literals they are compiled when
  // their file is parsed, which takes 20 ms for those of emoji alone. Otherwise they are compiled when their
  // module is first needed.
  supported: { 'regexp-set-notation': false, 'regexp-unicode-property-escapes': false },
  jsx: 'automatic',
  minify: true,
  keepNames: false,
  legalComments: 'none',
  external: ['native:*'],
  alias: {
    'node-gyp-build-optional-packages': './scripts/build/load-lmdb.mjs',
    // Its entry for Node adds a native module for values that are stored as msgpack. There are none here.
    msgpackr: './node_modules/msgpackr/index.js',
    // Its entry for Node is CommonJS, from which esbuild cannot drop the encoder and the stream decoders.
    '@msgpack/msgpack': './node_modules/@msgpack/msgpack/dist.esm/index.mjs',
  },
  define: {
    'process.env.NODE_ENV': '"production"',
    // lmdb's ordered-binary creates its reader of text keys with `eval`. All keys here are bytes, so it is never called.
    // An indirect `eval` lets esbuild rename the variables around it.
    eval: 'globalThis.eval',
    __ETCDSCOPE_VERSION__: JSON.stringify(version),
  },
  logLevel: 'warning',
};

/** Builds the program of a thread as text, so that it needs no file of its own. */
const buildThread = (entry, options = {}) =>
  build({ ...settings, entryPoints: [entry], format: 'cjs', write: false, metafile: true, ...options });

const banner = {
  js: "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);",
};

/** Builds another program into one file, with the same settings. A `.tsx` file uses Ink, and gets its edits. */
export const buildFile = (entry, outfile) =>
  build({
    ...settings,
    external: ['lmdb'],
    entryPoints: [entry],
    plugins: entry.endsWith('.tsx') ? [editPackages(inkEdits)] : [],
    outfile,
    banner,
  });

/**
 * Builds the program's entry. It uses very old syntax, because old versions of Node must understand it before
 * it can refuse them.
 * @param options esbuild's options, which replace those of the normal entry
 */
export const buildEntry = (id, { define, ...options }) =>
  build({
    ...settings,
    target: 'node12.20',
    entryPoints: ['source/startup/main.ts'],
    metafile: true,
    define: {
      ...settings.define,
      __ETCDSCOPE_BUILD__: JSON.stringify(id),
      __ETCDSCOPE_OLDEST_NODE__: JSON.stringify(engines.node.replace('>=', '')),
      __ETCDSCOPE_IS_ONE_FILE__: 'false',
      __ETCDSCOPE_SHORT_COMMANDS__: JSON.stringify(shortCommands.map(([name]) => name)),
      ...define,
    },
    ...options,
  });

/**
 * Compiles a text and all functions in it, for the version of Node that runs this (see
 * `source/startup/compiled-code.ts`).
 */
function compile(text) {
  setFlagsFromString('--no-lazy');
  const script = new Script(text);
  // V8 stores its flags in the compiled code, and compares them when the program starts.
  setFlagsFromString('--lazy');
  return script.createCachedData();
}

/** Returns the JSON that the shell completion reads in place of loading the commands. */
async function outlineCommands() {
  const words = ['--import', './scripts/load-source.mjs', 'scripts/outline-commands.ts'];
  return (await promisify(execFile)(process.execPath, words, { cwd: root })).stdout;
}

/** Returns the text of each part by its name, and esbuild's metafiles. */
async function buildParts() {
  const [outlines, bcryptWorker, indexWorker, checkWorker, valueWorker, historyWorker] = await Promise.all([
    outlineCommands(),
    buildThread('node-core/storage/auth/bcrypt-worker.ts'),
    buildThread('node-core/offline/open/index-worker.ts'),
    buildThread('node-core/offline/restore/check-worker.ts'),
    buildThread('source/inspector/value/effects/worker.ts'),
    // It has the auth store for its permissions, and never starts the thread of that store.
    buildThread('node-core/offline/history/thread/worker.ts', {
      logOverride: { 'empty-import-meta': 'silent' },
    }),
  ]);
  const chunks = await build({
    ...settings,
    define: {
      ...settings.define,
      __ETCDSCOPE_COMMAND_OUTLINES__: JSON.stringify(outlines),
      __ETCDSCOPE_BCRYPT_WORKER__: JSON.stringify(bcryptWorker.outputFiles[0].text),
      __ETCDSCOPE_INDEX_WORKER__: JSON.stringify(indexWorker.outputFiles[0].text),
      __ETCDSCOPE_CHECK_WORKER__: JSON.stringify(checkWorker.outputFiles[0].text),
      __ETCDSCOPE_VALUE_WORKER__: JSON.stringify(valueWorker.outputFiles[0].text),
      __ETCDSCOPE_HISTORY_WORKER__: JSON.stringify(historyWorker.outputFiles[0].text),
    },
    alias: { ...settings.alias, 'node:process': './scripts/build/process.mjs' },
    entryPoints: { cli: 'source/startup/cli.ts', 'drop-in': 'source/startup/drop-in.ts' },
    plugins: [editPackages(programEdits), narrowEntrances, loadFactsFromPart],
    external: [...settings.external, 'part:*'],
    outdir: root,
    outExtension: { '.js': '.mjs' },
    splitting: true,
    metafile: true,
    write: false,
  });
  return {
    parts: new Map([...(await makeParts(chunks)), factsPart]),
    metafiles: [bcryptWorker, indexWorker, checkWorker, valueWorker, historyWorker, chunks].map(
      ({ metafile }) => metafile,
    ),
  };
}

function identify(parts) {
  const hash = createHash('sha256');
  for (const [name, text] of parts) {
    hash.update(`${name}\n${text}\n`);
  }
  return hash.digest('hex').slice(0, 12);
}

/**
 * Builds the folder `dist/` from scratch.
 * @param options `define` replaces constants of the entry. `isPortable` adds the native modules of other platforms.
 * @returns the `id` of the build, which is part of the names in `dist/parts/`, and the `bundled` packages
 */
export async function buildProgram({ define = {}, isPortable }) {
  const { parts, metafiles } = await buildParts();
  const folder = path.join(root, 'dist');
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(path.join(folder, 'parts'), { recursive: true });
  const id = identify(parts);
  const machine = `${process.platform}-${process.arch}-${cachedDataVersionTag().toString(16)}`;
  const pathOf = (name) => path.join(folder, 'parts', `${name}-${id}`);
  const writeMissingCode = (names) => {
    for (const name of names.filter((each) => !existsSync(`${pathOf(each)}-${machine}.code`))) {
      writeFileSync(`${pathOf(name)}-${machine}.code`, compile(parts.get(name)));
    }
  };
  for (const [name, text] of parts) {
    writeFileSync(`${pathOf(name)}.cjs`, text);
  }
  mkdirSync(path.join(folder, 'native'));
  for (const { name, file } of nativeModules(isPortable)) {
    copyFileSync(file, path.join(folder, 'native', name));
  }
  const outfile = path.join(folder, 'etcdscope.mjs');
  const { metafile } = await buildEntry(id, { outfile, banner, define });
  chmodSync(outfile, 0o755);
  // A run saves code only if the build has none for it, so the order matters.
  await withMember(outfile, async (member) => {
    await writeCommandCode(member, path.join(folder, 'parts'));
    writeMissingCode(parts.keys().filter((name) => !isStartPart(name)));
    await writeInspectorCode(member, path.join(folder, 'parts'));
  });
  writeMissingCode(parts.keys());
  await writeShellFiles(outfile, path.join(folder, 'share'));
  const bundled = listBundled([...metafiles, metafile]);
  writeFileSync(path.join(folder, 'THIRD-PARTY-NOTICES'), thirdPartyNotices(bundled));
  return { id, bundled };
}
