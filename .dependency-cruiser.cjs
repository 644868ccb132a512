/** Imports go one way; ARCHITECTURE.md has the map. */

const notIn = (...folders) => `^(?!${folders.map((folder) => `${folder}/`).join('|')})`;

/** A folder of node-core and what it may import from node-core. */
const serverLayers = {
  raft: [],
  ports: [],
  checksum: [],
  schema: ['bbolt'],
  bbolt: ['ports'],
  wal: ['ports', 'checksum'],
  backend: ['ports', 'schema'],
  lease: ['backend', 'schema', 'ports'],
  mvcc: ['backend', 'schema', 'lease', 'ports', 'checksum'],
  watch: ['mvcc', 'schema', 'ports'],
  snapshot: ['backend', 'bbolt', 'schema', 'ports'],
  membership: ['backend', 'schema', 'ports'],
  auth: ['backend', 'schema', 'ports'],
  peers: ['membership', 'ports'],
  alarm: ['backend', 'ports'],
  import: ['backend', 'bbolt', 'membership', 'schema', 'wal', 'ports'],
  server: [
    'import',
    'peers',
    'raft',
    'wal',
    'mvcc',
    'lease',
    'watch',
    'backend',
    'schema',
    'snapshot',
    'membership',
    'alarm',
    'auth',
    'checksum',
    'ports',
  ],
  restore: ['server', 'wal', 'bbolt', 'schema', 'membership', 'mvcc', 'checksum', 'ports'],
  offline: [
    'import',
    'restore',
    'checksum',
    'server',
    'rpc',
    'http',
    'backend',
    'bbolt',
    'wal',
    'mvcc',
    'membership',
    'auth',
    'snapshot',
    'schema',
    'ports',
  ],
  'take-over': [
    'offline',
    'import',
    'restore',
    'server',
    'backend',
    'bbolt',
    'wal',
    'membership',
    'auth',
    'schema',
    'checksum',
    'ports',
  ],
  http: ['server', 'auth', 'ports'],
  http2: ['ports'],
  rpc: ['server', 'mvcc', 'watch', 'lease', 'auth', 'ports', 'http', 'http2'],
  gateway: ['rpc', 'http', 'ports'],
  config: ['auth', 'ports'],
};

/** A folder of source, below the terminal program and the commands, and what it may import from source. */
const sharedLayers = {
  bytes: [],
  presentation: [],
  installation: ['presentation'],
  files: [],
  metrics: [],
  kube: ['bytes', 'presentation'],
  connect: ['files', 'installation', 'presentation'],
  archive: ['files', 'presentation'],
  client: ['bytes', 'connect'],
  tree: ['bytes'],
  search: ['bytes', 'tree', 'kube', 'presentation'],
  history: ['bytes', 'tree', 'search', 'kube', 'presentation'],
  documents: ['bytes', 'kube', 'presentation'],
  objects: ['bytes', 'client', 'tree', 'search', 'kube'],
  'kube-api': ['bytes', 'client', 'kube', 'objects'],
  changes: ['bytes', 'client', 'kube', 'history', 'presentation'],
  triage: ['presentation', 'installation', 'metrics'],
  'control-plane': [
    'bytes',
    'client',
    'connect',
    'files',
    'installation',
    'kube',
    'objects',
    'presentation',
    'triage',
  ],
  'local-evidence': ['archive', 'connect', 'files', 'installation', 'presentation', 'triage'],
  maintenance: ['archive', 'client', 'files', 'metrics', 'triage', 'presentation', 'installation'],
  cluster: [
    'bytes',
    'client',
    'tree',
    'search',
    'kube',
    'history',
    'triage',
    'maintenance',
    'metrics',
    'presentation',
    'installation',
  ],
  editing: ['bytes', 'client', 'tree', 'kube', 'history', 'cluster', 'triage', 'maintenance', 'presentation'],
  copying: [
    'bytes',
    'client',
    'tree',
    'search',
    'kube',
    'history',
    'triage',
    'cluster',
    'maintenance',
    'presentation',
  ],
  undelete: [
    'bytes',
    'client',
    'tree',
    'search',
    'kube',
    'history',
    'objects',
    'cluster',
    'maintenance',
    'presentation',
  ],
};

/** The domains of the terminal program: state and reducers at the root of each, and `effects/` and `view/`. */
const domains = '(keys|value|watch|members|triage|actions|objects|contexts|time|undelete)';

const inspectorRules = [
  {
    name: 'domains of the inspector do not import each other',
    severity: 'error',
    from: { path: `^source/inspector/${domains}/[^/]+\\.ts$|^source/inspector/${domains}/view/` },
    to: { path: `^source/inspector/${domains}/`, pathNot: '^source/inspector/($1|$2)/' },
  },
  {
    name: 'a view reads state and runs no effects',
    severity: 'error',
    from: { path: '^source/inspector/[^/]+/view/' },
    to: { path: '/effects/' },
  },
  {
    name: 'commands import nothing of the inspector but what starts it',
    severity: 'error',
    from: {
      path: '^source/commands/',
      pathNot:
        '^source/commands/(run-on-terminal|cluster/clusters|local/file-reading|program/manual/command)\\.ts$',
    },
    to: { path: '^source/inspector/' },
  },
];

const layerRules = (root, layers) =>
  Object.entries(layers).map(([folder, allowed]) => ({
    name: `${root}/${folder} imports only what is below it`,
    severity: 'error',
    from: { path: `^${root}/${folder}/` },
    to: { path: `^${root}/`, pathNot: `^${root}/(${[folder, ...allowed].join('|')})/` },
  }));

module.exports = {
  forbidden: [
    { name: 'no cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'the server never imports the inspector',
      severity: 'error',
      from: { path: '^node-core/' },
      to: { path: '^source/' },
    },
    {
      name: 'the inspector runs servers as processes: it imports file formats and what makes a directory; the node command the entry, open the server of files, snapshot restore the restorer',
      severity: 'error',
      from: {
        path: '^source/',
        pathNot: '^source/(commands/local/(newest-directory|node|open)|archive/restore-snapshot)\\.ts$',
      },
      to: {
        path: '^node-core/',
        pathNot:
          '^node-core/((bbolt|checksum|schema|wal)/|ports/(duration|make-directory|shell-word|text-file)\\.ts$|membership/member-json\\.ts$|config/self-signed\\.ts$|offline/file-contents\\.ts$)',
      },
    },
    {
      name: 'pure folders do no I/O',
      severity: 'error',
      from: {
        path:
          '^source/(presentation|metrics|triage|tree|kube|history|search|documents|objects|control-plane/rules)/|^node-core/(raft|schema)/|' +
          `^source/inspector/(state|ui|keymap|${domains}/view)/|^source/inspector/${domains}/[^/]+\\.ts$`,
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'only composition may know Ink',
      severity: 'error',
      from: { path: `${notIn('source/inspector/app', 'source/inspector/components')}(source|node-core)/` },
      to: { path: '^node_modules/(ink|react)/' },
    },
    {
      name: 'no package that is not declared',
      severity: 'error',
      from: { path: '^(source|node-core|proto)/' },
      to: { dependencyTypes: ['npm-no-pkg', 'npm-unknown', 'undetermined'] },
    },
    { name: 'every import resolves', severity: 'error', from: {}, to: { couldNotResolve: true } },
    ...layerRules('node-core', serverLayers),
    ...layerRules('source', sharedLayers),
    ...inspectorRules,
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.json'],
      conditionNames: ['import', 'node', 'types', 'default'],
      exportsFields: ['exports'],
    },
  },
};
