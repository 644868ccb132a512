/**
 * Groups esbuild's chunks into parts. esbuild splits the program at its dynamic imports into hundreds of chunks,
 * and each file costs a start about half a millisecond. A part is one file, which is loaded as a whole with its
 * compiled code. A chunk in it is a function, so it costs almost nothing until it is evaluated.
 * Parts follow the folders and ordinary dynamic imports, so no list of modules to load late needs upkeep.
 */

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { transform } from 'esbuild';

/** The dynamic imports between `cli.ts` and the inspector's first frame. */
const firstFrameEntries = ['source/commands/inspect.ts', 'source/inspector/app/run.tsx'];

/** The dynamic imports between that frame and the verdict about etcd. See `narrow-entrances.mjs` for a name with `?`. */
const firstProbeEntries = [
  'source/inspector/members/effects/run.ts',
  'source/etcd/client/client.ts',
  'source/actions/repair/unfinished.ts',
  'source/triage/collect/backups/backup-directories.ts',
  'source/triage/collect/backups/saved-snapshots.ts',
  'source/triage/probe.ts?dynamic-import=source/commands/shared/host-knowledge.ts',
  'source/etcd/connect/discovery/endpoint-member.ts',
  'source/host/disk-probe.ts',
  'source/host/kubelet/settings.ts',
];

/** The dynamic imports between that frame and the first key. */
const firstKeyEntries = ['source/inspector/keys/effects/run.ts', 'source/etcd/client/client.ts'];

/** `status` needs a few chunks of the largest areas, and scripts run it often. */
const statusEntries = ['source/commands/cluster/status.ts'];

/** Adds `chunk`, and all chunks that are evaluated with it, to `reached`. */
function addReached(chunk, outputs, reached) {
  if (reached.has(chunk)) {
    return;
  }
  reached.add(chunk);
  for (const { path: imported, kind, external } of outputs[chunk].imports) {
    if (!external && kind === 'import-statement') {
      addReached(imported, outputs, reached);
    }
  }
}

function chunksNeededBy(entries, outputs) {
  const needed = new Set();
  for (const entry of entries) {
    const chunk = Object.keys(outputs).find((file) => outputs[file].entryPoint === entry);
    if (chunk === undefined) {
      throw new Error(`${entry} is not imported dynamically any more: update scripts/build/parts.mjs`);
    }
    addReached(chunk, outputs, needed);
  }
  return needed;
}

/** The inspector needs the messages and tables of the WAL's reader, and would load all offline code for them. */
const sharedWithWalReader =
  /^node-core\/offline\/(?:history\/thread\/|history\/solver\/column\.ts|salvage\/(?:key-)?names\.ts)/u;

/** The package or the folder from which most of a chunk comes: `yaml`, `triage`, `commands-read`. */
function areaOf({ inputs, entryPoint = 'source/base/' }) {
  const bySize = Object.keys(inputs).sort((a, b) => inputs[b].bytesInOutput - inputs[a].bytesInOutput);
  if (sharedWithWalReader.test(bySize[0] ?? '')) {
    return 'history-thread';
  }
  const [, area] = /^(?:.*node_modules\/@?|source\/)?((?:commands|node-core|noble)\/\w+(?=\/)|[\w-]+)/.exec(
    bySize[0] ?? entryPoint,
  );
  return area.replace('/', '-');
}

/**
 * What every start needs is the part `cli`. Every other area has six parts at most: `first-AREA` with what the
 * first frame needs, `probe-AREA` and `keys-AREA` with what the first probe or the first key adds, `client-AREA` with
 * what both add, `status-AREA` with what `status` adds, and `AREA` with the rest.
 * @returns the part of each chunk
 */
function assign(outputs) {
  const always = chunksNeededBy(['source/startup/cli.ts', 'source/startup/drop-in.ts'], outputs);
  const first = chunksNeededBy(firstFrameEntries, outputs);
  const probe = chunksNeededBy(firstProbeEntries, outputs);
  const keys = chunksNeededBy(firstKeyEntries, outputs);
  const stages = Object.entries({
    'first-': first,
    'client-': probe.intersection(keys),
    'probe-': probe,
    'keys-': keys,
    'status-': chunksNeededBy(statusEntries, outputs),
  });
  const stageOf = (chunk) => stages.find(([, chunks]) => chunks.has(chunk))?.[0] ?? '';
  const partOf = (chunk) => (always.has(chunk) ? 'cli' : stageOf(chunk) + areaOf(outputs[chunk]));
  return new Map(Object.keys(outputs).map((chunk) => [chunk, partOf(chunk)]));
}

/** The inspector loads these after its first verdict, and calls little of them. All their code would take 8 MB more. */
const effectParts = ['actions', 'etcd', 'inspector', 'keys-re2js', 'local'];

/** True for the parts that get the code of a real start of the inspector. */
export const isStartPart = (part) =>
  /^(?:cli$|first-|client-|probe-)/u.test(part) || effectParts.includes(part);

/**
 * Escapes all characters that are not ASCII, so that the text is read fast and takes one byte a character.
 * esbuild leaves them in regular expressions, where an escape has the same meaning, even for half of a
 * surrogate pair.
 */
const asAscii = (text) =>
  text.replaceAll(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/**
 * Points the imports of a chunk at `source/startup/parts.ts`. esbuild also makes each entry import all chunks that it
 * can reach, for their side effects. These imports would be a third of all text, and are dropped. So a module's top
 * level must not change another module's state.
 */
function linkImports(text, partOfChunk) {
  const locate = (chunk) => `${partOfChunk.get(chunk)}/${chunk}`;
  return text
    .replaceAll(/import"\.\/[\w.-]+\.mjs";/gu, '')
    .replaceAll(/from"\.\/([\w.-]+\.mjs)"/gu, (_, chunk) => `from"import:${locate(chunk)}"`)
    .replaceAll(
      /import\("\.\/([\w.-]+\.mjs)"\)/gu,
      (_, chunk) => `Promise.resolve("part:${locate(chunk)}").then(require)`,
    );
}

/** False if the chunk may assign an export later. The linter allows no `var`, but a package can do anything. */
const hasConstantExports = ({ inputs, entryPoint }, root) =>
  [...Object.keys(inputs), entryPoint ?? []]
    .flat()
    .every(
      (file) =>
        /^(?:source|node-core|proto)\//u.test(file) &&
        !/^export let /mu.test(readFileSync(path.join(root, file.replace(/\?.*/u, '')), 'utf8')),
    );

/** Replaces the export at the end of a chunk with an object. esbuild would make two getters for each name. */
function collectExports(text, isConstant) {
  const formatProperty = (specifier) => {
    const [local, name = local] = specifier.split(' as ');
    return isConstant ? `${name}:${local}` : `get ${name}(){return ${local}}`;
  };
  return text.replace(
    /export\{([^{}]+)\};\n$/u,
    (_, list) => `__exports={${list.split(',').map(formatProperty).join()}};`,
  );
}

/** Converts a chunk to a function that evaluates it, and returns its exports. */
async function writeChunk(name, text) {
  if (/(?:from|import\(?)"\.\/[\w.-]+\.mjs"|\bexport\b[^;]*;\n$/u.test(text)) {
    throw new Error(`${name} has an import or an export of an unknown form: update scripts/build/parts.mjs`);
  }
  const { code } = await transform(text, {
    platform: 'node',
    format: 'cjs',
    target: 'node24',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': '__meta' },
    minify: true,
    legalComments: 'none',
  });
  return `exports[${JSON.stringify(name)}]=()=>{var __exports={};${code}return __exports};`;
}

/**
 * @param result esbuild's result with `splitting` and `metafile`, and without `write`
 * @returns the text of each part by its name: a function that adds one function for each chunk to `exports`
 */
export async function makeParts({ metafile: { outputs }, outputFiles }) {
  const partOfChunk = assign(outputs);
  const writing = outputFiles.map(async ({ path: file, text }) => {
    const name = path.basename(file);
    const isConstant = hasConstantExports(outputs[name], path.dirname(file));
    const code = await writeChunk(name, collectExports(linkImports(text, partOfChunk), isConstant));
    return { part: partOfChunk.get(name), code };
  });
  const parts = Map.groupBy(await Promise.all(writing), ({ part }) => part);
  const join = (chunks) => chunks.map(({ code }) => code).join('');
  return new Map(
    [...parts].map(([part, chunks]) => [
      part,
      asAscii(`(function(require,exports,__meta){${join(chunks)}})`),
    ]),
  );
}
