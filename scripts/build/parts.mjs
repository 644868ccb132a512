/**
 * Groups esbuild's chunks into parts. esbuild splits the program at its dynamic imports into hundreds of chunks,
 * and each file costs a start about half a millisecond. A part is one file, which is loaded as a whole with its
 * compiled code. A chunk in it is evaluated when it is first imported.
 * Parts follow the folders and ordinary dynamic imports, so no list of modules to load late needs upkeep.
 */

import path from 'node:path';
import { build } from 'esbuild';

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

/**
 * esbuild's `__toCommonJS` copies the getters of a chunk's exports into a second layer of getters. A start evaluates
 * hundreds of chunks, so this replacement returns the first layer.
 */
function shareExports(text) {
  const helper = /([\w$]+)=>[\w$]+\(([\w$]+)\(\{\},("__esModule",\{value:!0\})\),\1\)/u;
  if (text.includes('"__esModule"') && !helper.test(text)) {
    throw new Error("esbuild's __toCommonJS has changed: update scripts/build/parts.mjs");
  }
  return text.replace(helper, '$1=>$2($1,$3)');
}

/** Returns the text of one part: a function whose result has one function for each chunk. */
async function writePart(part, chunks, partOfChunk) {
  const own = [...chunks.keys()].filter((chunk) => partOfChunk.get(chunk) === part).sort();
  const contents = own.map((chunk) => `exports[${JSON.stringify(chunk)}]=()=>require('./${chunk}');`);
  const { outputFiles } = await build({
    stdin: { contents: contents.join('\n'), loader: 'js' },
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node24',
    supported: { 'dynamic-import': false },
    define: { 'import.meta': '__meta' },
    minify: true,
    legalComments: 'none',
    external: ['native:*'],
    plugins: [linkParts(part, chunks, partOfChunk)],
    logLevel: 'warning',
  });
  return asAscii(`(function(require,exports,__meta){${shareExports(outputFiles[0].text)}})`);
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
  return new Map(
    await Promise.all(parts.map(async (part) => [part, await writePart(part, chunks, partOfChunk)])),
  );
}
