/**
 * Splits the program into a few parts. Each part is one file, which is read and compiled as a whole, and its
 * compiled code is kept. Each further file would cost a start about a millisecond. A module in a part is only
 * evaluated when it is first needed.
 */

import path from 'node:path';
import { build } from 'esbuild';
import { findLateModules, lateModules, loadLateModules } from './late-modules.mjs';

/**
 * The folders of `source/commands/` that are a part each, so that a command loads few others. What several of
 * them need is in `commands`.
 */
const commandFolders = ['change', 'cluster', 'kube', 'local', 'program', 'read', 'snapshot', 'watch'];

const { tasks, ...earlyModules } = lateModules;

/**
 * The modules with which each part begins, in the order in which starts need the parts. A part also contains
 * everything that it needs, unless an earlier part has it. All other modules are in `commands`.
 */
const beginnings = {
  cli: ['source/cli.ts'],
  yaml: ['source/etcd/connect/discovery/yaml/read-yaml.ts'],
  inspector: [
    'source/commands/inspect.ts',
    'source/inspector/app/run.tsx',
    // The manual lists the keys of all panes.
    'source/inspector/app/input/help.ts',
    'source/base/heap-bounds.ts',
  ],
  client: ['source/etcd/client/client.ts'],
  ...earlyModules,
  ...Object.fromEntries(commandFolders.map((folder) => [folder, []])),
  tasks,
  thread: ['source/inspector/value/effects/thread.ts'],
  node: [
    'source/commands/local/node.ts',
    'node-core/main.ts',
    'node-core/offline/open/serve.ts',
    'node-core/offline/open/own-database.ts',
    'node-core/offline/open/copied-backend.ts',
    'node-core/offline/restore/restore.ts',
    'node-core/ports/real-clock.ts',
    'node-core/ports/real-disk.ts',
  ],
};

/**
 * The parts for modules that other parts need, too. Commands load them without the rest of the inspector or of
 * the client.
 */
const sharedParts = { inspector: 'shared', client: 'common', effects: 'common' };

const partOfBeginning = new Map(
  Object.entries(beginnings).flatMap(([part, modules]) => modules.map((module) => [module, part])),
);

const isOfCommands = (part) => part === 'commands' || commandFolders.includes(part);

/** Returns the part that an entry point begins. */
const partBeginningWith = (module) =>
  partOfBeginning.get(module) ??
  commandFolders.find((folder) => module.startsWith(`source/commands/${folder}/`)) ??
  'commands';

/** Returns all chunks that are evaluated with `chunk`. */
function reachedFrom(chunk, outputs, reached = new Set()) {
  if (reached.has(chunk)) {
    return reached;
  }
  reached.add(chunk);
  for (const { path: imported, kind, external } of outputs[chunk].imports) {
    if (!external && kind === 'import-statement') {
      reachedFrom(imported, outputs, reached);
    }
  }
  return reached;
}

/** Returns the part for a chunk that these parts need. */
function partFor(parts) {
  const first = Object.keys(beginnings).find((part) => parts.has(part)) ?? 'commands';
  if (isOfCommands(first)) {
    return [...parts].filter(isOfCommands).length > 1 ? 'commands' : first;
  }
  const others = [...parts].filter((part) => part !== first && !isOfCommands(part));
  const isOfInspector = first === 'inspector' || first === 'effects';
  const isShared = others.length > 0 || (isOfInspector && parts.size > 1);
  return isShared ? (sharedParts[first] ?? first) : first;
}

/** @returns the part of each chunk */
function assign(outputs) {
  const wanted = new Map(Object.keys(outputs).map((chunk) => [chunk, new Set()]));
  for (const [chunk, { entryPoint }] of Object.entries(outputs)) {
    if (entryPoint === undefined) {
      continue;
    }
    const part = partBeginningWith(entryPoint);
    for (const each of reachedFrom(chunk, outputs)) {
      wanted.get(each).add(part);
    }
  }
  return new Map([...wanted].map(([chunk, parts]) => [chunk, partFor(parts)]));
}

/** Replaces imports from other parts by the name of the part and the chunk. */
const linkParts = (part, chunks, partOfChunk) => ({
  name: 'link-parts',
  setup(build) {
    build.onResolve({ filter: /^\.\.?\/.*\.mjs$/ }, ({ path: asked }) => {
      const chunk = path.basename(asked);
      const itsPart = partOfChunk.get(chunk);
      return itsPart === part
        ? { path: chunk, namespace: 'chunk' }
        : { path: `part:${itsPart}/${chunk}`, external: true };
    });
    build.onLoad({ filter: /.*/, namespace: 'chunk' }, ({ path: chunk }) => ({
      contents: chunks.get(chunk),
      loader: 'js',
    }));
  },
});

/**
 * Escapes all characters that are not ASCII, so that the text is read fast and takes one byte a character.
 * esbuild leaves them in regular expressions, where an escape has the same meaning, even for half of a
 * surrogate pair.
 */
const asAscii = (text) =>
  text.replaceAll(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Returns the text of one part: a function whose result has one function for each chunk. */
async function writePart(part, chunks, partOfChunk, late) {
  const own = [...chunks.keys()].filter((chunk) => partOfChunk.get(chunk) === part).sort();
  const contents = own.map((chunk) => `exports[${JSON.stringify(chunk)}]=()=>require('./${chunk}');`);
  const { outputFiles } = await build({
    stdin: { contents: contents.join('\n'), loader: 'js' },
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node22',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': '__meta' },
    minify: true,
    legalComments: 'none',
    external: ['native:*', 'late:*'],
    plugins: [linkParts(part, chunks, partOfChunk)],
    logLevel: 'warning',
  });
  const text = loadLateModules(outputFiles[0].text, late);
  return asAscii(`(function(require,exports,__meta){${text}})`);
}

/**
 * @param result esbuild's result with `splitting` and `metafile`, and without `write`
 * @returns the text of each part by its name
 */
export async function makeParts({ metafile, outputFiles }) {
  const byName = (entries) => new Map(entries.map(([file, value]) => [path.basename(file), value]));
  const partOfChunk = byName([...assign(metafile.outputs)]);
  const chunks = byName(outputFiles.map(({ path: file, text }) => [file, text]));
  const parts = [...new Set(partOfChunk.values())].sort();
  const late = findLateModules(metafile.outputs, (chunk) => `part:${partOfChunk.get(chunk)}/${chunk}`);
  return new Map(
    await Promise.all(parts.map(async (part) => [part, await writePart(part, chunks, partOfChunk, late)])),
  );
}
