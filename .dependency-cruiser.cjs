/** Imports go one way; ARCHITECTURE.md has the map. */

/** Each folder imports only the folders before it in its list. */
const orders = {
  source: [
    'base',
    'host',
    'messages',
    'etcd',
    'kubernetes',
    'keyspace',
    'triage',
    'local',
    'actions',
    'inspector',
    'commands',
    'startup',
  ],
  'source/etcd': [
    'identity',
    'distributions',
    'metrics',
    's3',
    'connect',
    'files',
    'snapshots',
    'client',
    'ranges',
    'backup-store',
    'destination',
    'concurrency',
    'txn-text',
  ],
  'source/kubernetes': ['codec', 'objects', 'encryption', 'serve', 'tail'],
  'source/keyspace': ['tree', 'search', 'storage', 'history', 'leases', 'values', 'watch'],
  'source/actions': [
    'plans',
    'recovery',
    'prepare',
    'edit',
    'copy',
    'keys',
    'undelete',
    'access',
    'rescue',
    'repair',
  ],
  'node-core': [
    'shared',
    'ports',
    'formats',
    'raft',
    'storage',
    'config',
    'peers',
    'server',
    'api',
    'offline',
  ],
};

/** What each stage of triage may import of triage, apart from itself. No stage imports an entrance. */
const stages = {
  causes: ['evidence'],
  evidence: ['causes'],
  collect: ['causes', 'evidence'],
  result: ['causes', 'evidence'],
  rules: ['causes', 'evidence', 'result'],
};

/** The domains of the inspector: state and reducers at the root of each, and `effects/` and `view/`. */
const domains =
  '(overview|keys|value|watch|members|triage|actions|objects|tail|contexts|time|undelete|access)';

const forbid = (name, from, to) => ({ name, severity: 'error', from, to });

const orderRules = Object.entries(orders).flatMap(([root, folders]) =>
  folders
    .slice(0, -1)
    .map((folder, index) =>
      forbid(
        `${root}/${folder} imports only the folders before it`,
        { path: `^${root}/${folder}/` },
        { path: `^${root}/(${folders.slice(index + 1).join('|')})/` },
      ),
    ),
);

const stageRules = Object.entries(stages).map(([stage, imported]) => {
  const allowed = [stage, ...imported];
  return forbid(
    `of triage, ${stage}/ imports only ${allowed.map((name) => `${name}/`).join(', ')}`,
    { path: `^source/triage/${stage}/` },
    { path: '^source/triage/', pathNot: `^source/triage/(${allowed.join('|')})/` },
  );
});

module.exports = {
  forbidden: [
    ...orderRules,
    ...stageRules,
    forbid('no cycles', {}, { circular: true }),
    forbid('the server never imports source/', { path: '^node-core/' }, { path: '^source/' }),
    forbid(
      'servers run as processes: source/ imports only their file formats, and the entries that it starts',
      {
        path: '^source/',
        pathNot:
          '^source/(commands/local/(newest-directory|node|open)|etcd/snapshots/restore-snapshot|actions/rescue/(save|lacking)-moment)\\.ts$',
      },
      {
        path: '^node-core/',
        pathNot:
          '^node-core/(formats/|shared/|ports/(disk|lock|real-disk|real-lock)\\.ts$|config/self-signed\\.ts$|offline/open/(file-contents|salvage)\\.ts$|offline/history/(change-list|log-history|thread/(messages|outcome|worker))\\.ts$)',
      },
    ),
    forbid(
      'Raft imports nothing of the server',
      { path: '^node-core/raft/' },
      { path: '^node-core/(?!raft/)' },
    ),
    forbid(
      'probes and rules are reached through the entrances at the top of source/triage/',
      { path: '^source/', pathNot: '^source/triage/([^/]+$|(evidence|collect|result|rules)/)' },
      { path: '^source/triage/(collect|rules)/' },
    ),
    forbid(
      'probes and evidence give no advice: the rules do',
      { path: '^source/triage/(collect|evidence)/' },
      {
        path: '^source/(messages/(message|typed-command)\\.ts$|etcd/distributions/(steps/|procedures/|printed-steps))',
      },
    ),
    forbid(
      'the catalogue of causes is plain data, which every stage may read',
      { path: '^source/triage/causes/' },
      { path: '^source/(host|etcd/client)/' },
    ),
    forbid(
      'rules judge evidence: they send no requests, and read nothing of this host',
      { path: '^source/triage/(evidence|result|rules)/' },
      {
        path: [
          '^source/etcd/client/',
          '^source/host/(host-files|host-reader|observe|programs|read-file|network/(connect-port|http-get))\\.ts$',
        ],
      },
    ),
    forbid(
      'rules judge evidence: of Node they use only the syntax of paths',
      { path: '^source/triage/(evidence|result|rules)/' },
      { dependencyTypes: ['core'], pathNot: '^path$' },
    ),
    forbid(
      'triage decodes no record of the WAL and no page: node-core/formats/ does',
      { path: '^source/triage/' },
      {
        path: '^proto/generated/(raftpb|walpb|snappb)|^node-core/formats/(bbolt|checksum|wal)/',
        pathNot:
          '/(bbolt/(check|errors|read-at|reader)|wal/(errors|outline|segment-name|segment-size))\\.ts$',
      },
    ),
    forbid(
      'credentials have one recognizer, and nothing else uses a part of it',
      { path: '^source/', pathNot: '^source/base/credentials/' },
      { path: '^source/base/credentials/(forms|fields)\\.ts$' },
    ),
    forbid(
      'stripUrls is only for addresses: any other text needs maskQuote',
      {
        path: '^source/',
        pathNot:
          '^source/base/credentials/|/(command-flags|(evidence/disk|steps)/mounts|shown-settings|proxy-variables|diff-lines)\\.ts$',
      },
      { path: '^source/base/credentials/urls\\.ts$' },
    ),
    forbid(
      'output is escaped: write it with the functions of output/write.ts',
      { path: '^source/', pathNot: '^source/commands/shared/(output/write|ask-line)\\.ts$' },
      { path: '^source/commands/shared/output/unwrap-stream\\.ts$' },
    ),
    forbid(
      'a watch of the past starts at the gate of replays; these others continue a read, or are drop-ins',
      {
        path: '^source/',
        pathNot: [
          '/history/(replay/plan-replay|log/past-watch)\\.ts$',
          '/(client/live-identity|concurrency/queue|objects/etcd-objects|value/effects/run)\\.ts$',
          '^source/actions/(copy/followed-changes|keys/watch-deletions)\\.ts$',
          '^source/commands/etcdctl/',
        ],
      },
      { path: '^source/etcd/client/watch-start\\.ts$' },
    ),
    forbid(
      'only the gate of replays limits a replay',
      { path: '^source/', pathNot: '^source/keyspace/history/replay/' },
      { path: '^source/keyspace/history/replay/mass-change\\.ts$' },
    ),
    forbid(
      'pure folders do no I/O',
      {
        path: [
          '^source/(base/text|etcd/(metrics|ranges)|kubernetes/(codec|objects|tail)|keyspace/(tree|search|history|values))/',
          `^source/inspector/(state|ui|keymap|${domains}/view)/|^source/inspector/${domains}/[^/]+\\.ts$`,
          '^node-core/(raft|formats/schema)/',
        ],
      },
      { dependencyTypes: ['core'], pathNot: '^path$' },
    ),
    forbid(
      'domains of the inspector do not import each other',
      { path: `^source/inspector/${domains}/[^/]+\\.ts$|^source/inspector/${domains}/view/` },
      { path: `^source/inspector/${domains}/`, pathNot: '^source/inspector/($1|$2)/' },
    ),
    forbid(
      'a view reads state and runs no effects',
      { path: '^source/inspector/[^/]+/view/' },
      { path: '/effects/' },
    ),
    forbid(
      'only components may import Ink',
      {
        path: '^(source|node-core)/',
        pathNot: `^source/inspector/((app|components)/|${domains}/view/.+\\.tsx$)`,
      },
      { path: '^node_modules/(ink|react)/' },
    ),
    forbid(
      'commands load the inspector only to start it, to read its settings, and to list its keys',
      {
        path: '^source/commands/',
        pathNot:
          '^source/commands/(run-on-terminal|shared/ignored-findings|cluster/clusters|local/file-reading|program/manual/command)\\.ts$',
      },
      { path: '^source/inspector/' },
    ),
    forbid(
      'no package that is not declared',
      { path: '^(source|node-core|proto)/' },
      { dependencyTypes: ['npm-no-pkg', 'npm-unknown', 'undetermined'] },
    ),
    forbid('every import resolves', {}, { couldNotResolve: true, pathNot: '^native:' }),
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    skipAnalysisNotInRules: true,
    tsPreCompilationDeps: true,
    webpackConfig: { fileName: 'scripts/import-resolution.cjs' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.json'],
      conditionNames: ['import', 'node', 'types', 'default'],
      exportsFields: ['exports'],
    },
  },
};
