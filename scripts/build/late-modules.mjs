/**
 * Evaluates modules when one of their exports is first used, instead of when another module imports them. The
 * inspector's panes import all that they can show, and the first frame needs little of it.
 *
 * That is safe because the modules listed here do nothing but define their exports. A module stays synchronous
 * for those who use it, which a dynamic import would not be.
 */

import path from 'node:path';

/** The modules by the part of the program that they begin. */
export const lateModules = {
  /** Needed once the inspector is connected. */
  effects: [
    'source/changes/sieve.ts',
    'source/inspector/contexts/effects/run.ts',
    'source/inspector/keys/effects/run.ts',
    'source/inspector/members/effects/run.ts',
    'source/inspector/time/effects/run.ts',
    'source/inspector/triage/effects/run.ts',
    'source/inspector/value/effects/run.ts',
    'source/inspector/watch/effects/run.ts',
    'source/triage/judge.ts',
    'source/triage/rules/alarms.ts',
    'source/triage/rules/storage.ts',
  ],
  /** Needed to read this host's files. */
  host: [
    'source/connect/discovery/api-server.ts',
    'source/connect/discovery/discover.ts',
    'source/local-evidence/backups.ts',
    'source/local-evidence/local-evidence.ts',
    'source/local-evidence/older-data.ts',
  ],
  /** Needed to read Kubernetes' objects. */
  objects: [
    'source/inspector/objects/view/cut-names.ts',
    'source/kube/describe.ts',
    'source/kube/facts.ts',
    'source/kube/object-text.ts',
    'source/kube/print-json.ts',
    'source/kube/stored-type.ts',
    'source/objects/read-stored-object.ts',
    'source/objects/selectors.ts',
    'source/objects/tables/table.ts',
  ],
  /** Needed to show values. */
  values: [
    'source/bytes/key-pattern.ts',
    'source/changes/describe-change.ts',
    'source/changes/filter-terms.ts',
    'source/changes/preview.ts',
    'source/changes/secrets.ts',
    'source/documents/document.ts',
    'source/editing/preview.ts',
    'source/editing/refusal.ts',
    'source/history/value-diff.ts',
    'source/kube/cbor.ts',
    'source/kube/envelope.ts',
    'source/kube/mask-change.ts',
    'source/kube/writer-scan.ts',
  ],
  /** Needed when an operator asks for more than the panes show. */
  tasks: [
    'source/cluster/measure-load.ts',
    'source/cluster/prepare-plan.ts',
    'source/editing/prepare-write.ts',
    'source/editing/write-plan.ts',
    'source/history/key-history.ts',
    'source/inspector/actions/effects/report.ts',
    'source/inspector/actions/effects/run.ts',
    'source/inspector/objects/effects/run.ts',
    'source/inspector/triage/effects/kubernetes.ts',
    'source/inspector/undelete/effects/run.ts',
    'source/maintenance/find-snapshot.ts',
    'source/maintenance/member-change.ts',
    'source/maintenance/new-member.ts',
    'source/maintenance/recovery-guide.ts',
    'source/maintenance/run.ts',
    'source/maintenance/steps.ts',
    'source/search/key-search.ts',
    'source/search/usage.ts',
    'source/undelete/apply-file.ts',
    'source/undelete/describe-restoration.ts',
  ],
};

const all = new Set(Object.values(lateModules).flat());

/** esbuild's entry points for the late modules, so that each has a chunk that begins with it. */
export const lateEntryPoints = Object.fromEntries(
  [...all].map((module) => [module.replace(/\.ts$/, '').replaceAll('/', '-'), module]),
);

/** Keeps late modules out of the chunks of those that import them. */
export const separateLateModules = (root) => ({
  name: 'separate-late-modules',
  setup(build) {
    build.onResolve({ filter: /^\.\.?\/.*\.js$/ }, ({ path: asked, resolveDir, kind }) => {
      const file = path.relative(root, path.join(resolveDir, asked)).replaceAll(path.sep, '/');
      const module = file.replace(/\.js$/, '.ts');
      return kind === 'import-statement' && all.has(module)
        ? { path: `late:${module}`, external: true, sideEffects: false }
        : undefined;
    });
  },
});

/**
 * @param idOfChunk returns the name by which parts require a chunk
 * @returns the name and the exports of each late module's chunk
 */
export function findLateModules(outputs, idOfChunk) {
  const chunks = Object.entries(outputs).filter(([, { entryPoint }]) => all.has(entryPoint));
  return new Map(
    chunks.map(([file, { entryPoint, exports }]) => [
      entryPoint,
      { id: idOfChunk(path.basename(file)), exports },
    ]),
  );
}

/** Replaces the imports of late modules in the text of a part by objects that load them on first use. */
export const loadLateModules = (text, late) =>
  text.replaceAll(/\brequire\("late:([^"]+)"\)/g, (_, module) => {
    const { id, exports } = late.get(module);
    const getters = exports.map((name) => `get ${name}(){return(m??=require("${id}")).${name}}`);
    return `(m=>({${getters}}))()`;
  });
