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
    'source/keyspace/watch/incremental-filter.ts',
    'source/inspector/contexts/effects/run.ts',
    'source/inspector/keys/effects/run.ts',
    'source/inspector/members/effects/run.ts',
    'source/inspector/time/effects/run.ts',
    'source/inspector/triage/effects/run.ts',
    'source/inspector/value/effects/run.ts',
    'source/inspector/watch/effects/run.ts',
    'source/triage/etcd/judge.ts',
    'source/triage/etcd/rules/alarms.ts',
    'source/triage/etcd/rules/storage.ts',
  ],
  /** Needed to read this host's files. */
  host: [
    'source/etcd/connect/discovery/api-server.ts',
    'source/etcd/connect/discovery/discover.ts',
    'source/triage/host/backups.ts',
    'source/triage/host/local-evidence.ts',
    'source/triage/host/older-data.ts',
  ],
  /** Needed to read Kubernetes' objects. */
  objects: [
    'source/inspector/objects/view/cut-names.ts',
    'source/kubernetes/codec/describe.ts',
    'source/kubernetes/codec/facts.ts',
    'source/kubernetes/codec/object-text.ts',
    'source/kubernetes/codec/print-json.ts',
    'source/kubernetes/codec/stored-type.ts',
    'source/kubernetes/objects/read-stored-object.ts',
    'source/kubernetes/objects/selectors.ts',
    'source/kubernetes/objects/tables/table.ts',
  ],
  /** Needed to show values. */
  values: [
    'source/base/bytes/key-pattern.ts',
    'source/keyspace/watch/describe-change.ts',
    'source/keyspace/watch/filter-terms.ts',
    'source/keyspace/watch/preview.ts',
    'source/keyspace/watch/secrets.ts',
    'source/keyspace/values/document.ts',
    'source/actions/edit/preview.ts',
    'source/actions/edit/refusal.ts',
    'source/keyspace/history/value-diff.ts',
    'source/kubernetes/codec/cbor.ts',
    'source/kubernetes/codec/envelope.ts',
    'source/kubernetes/codec/mask-change.ts',
    'source/kubernetes/codec/writer-scan.ts',
  ],
  /** Needed when an operator asks for more than the panes show. */
  tasks: [
    'source/actions/prepare/measure-load.ts',
    'source/actions/prepare/prepare-plan.ts',
    'source/actions/edit/prepare-write.ts',
    'source/actions/edit/write-plan.ts',
    'source/keyspace/history/key-history.ts',
    'source/inspector/actions/effects/report.ts',
    'source/inspector/actions/effects/run.ts',
    'source/inspector/objects/effects/run.ts',
    'source/inspector/triage/effects/kubernetes.ts',
    'source/inspector/undelete/effects/run.ts',
    'source/actions/plans/find-snapshot.ts',
    'source/actions/plans/member-change.ts',
    'source/actions/plans/new-member.ts',
    'source/actions/plans/recovery-guide.ts',
    'source/actions/plans/run.ts',
    'source/actions/plans/steps.ts',
    'source/keyspace/search/key-search.ts',
    'source/keyspace/search/usage.ts',
    'source/actions/undelete/apply-file.ts',
    'source/actions/undelete/describe-restoration.ts',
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
