import type { Command, FlagSpec, Invocation } from '../shared/command.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { findAction } from '../shared/find-action.js';
import { keyringFlags } from '../shared/keyring-flags.js';
import { momentFlags } from '../shared/moment-flags.js';
import { managedFieldsFlag } from '../shared/output/stored-value.js';
import { pastBackupsFlag } from '../shared/past.js';
import { ignoreFlag, triageExitCodes } from '../shared/triage-exit-codes.js';
import { registryFlag } from './open-objects.js';
import { addPastActions, pastFlags, shortJson } from './past/flags.js';

const getFlags: readonly FlagSpec[] = [
  {
    name: 'all-namespaces',
    actions: ['get', 'describe', 'watch'],
    short: 'A',
    type: 'boolean',
    description: 'show objects of all namespaces',
  },
  {
    name: 'selector',
    actions: ['get', 'describe', 'watch'],
    short: 'l',
    type: 'string',
    placeholder: 'LABELS',
    description: 'only objects with these labels, such as app=web,tier!=back',
  },
  {
    name: 'field-selector',
    actions: ['get', 'watch'],
    type: 'string',
    placeholder: 'FIELDS',
    description: 'only objects with these fields, such as spec.nodeName=node-a',
  },
  {
    name: 'types',
    type: 'string',
    placeholder: 'TYPE[,TYPE]',
    isRepeatable: true,
    description: 'only events of these types: Normal or Warning',
  },
  {
    name: 'unhealthy',
    actions: ['get', 'watch'],
    type: 'boolean',
    description:
      'only objects with problems: pods that crash or are pending, nodes that are not ready, missing replicas',
  },
  {
    name: 'output',
    short: 'o',
    type: 'string',
    placeholder: 'FORM',
    description:
      'output format: wide, yaml, json, name, jsonpath=TEMPLATE or custom-columns=TITLE:PATH,…; triage takes json or table; storage and watch take json',
    actionDescriptions: {
      get: 'output format: wide, yaml, json, name, jsonpath=TEMPLATE or custom-columns=TITLE:PATH,…; for go-template, use kubectl with kube serve',
      triage: 'output format: json or table',
      storage: 'json prints JSON',
      watch: 'json prints one JSON object per line',
    },
    actions: ['get', 'triage', 'storage', 'watch'],
  },
  {
    name: 'watch',
    short: 'w',
    type: 'boolean',
    description:
      'after the list, follow the changes and print each changed object; for the other actions, -w json means -o json',
    actionDescriptions: {
      get: 'after the list, follow the changes and print each changed object',
      triage: shortJson,
      storage: shortJson,
      watch: shortJson,
    },
    actions: ['get', 'triage', 'storage', 'watch'],
  },
  {
    name: 'sort-by',
    type: 'string',
    placeholder: 'PATH',
    description: 'sort by a field, such as .metadata.creationTimestamp',
  },
  { name: 'show-labels', type: 'boolean', description: 'add a column with all labels' },
  {
    name: 'label-columns',
    short: 'L',
    type: 'string',
    placeholder: 'LABEL[,LABEL]',
    isRepeatable: true,
    description: 'add a column for each of these labels',
  },
  { name: 'show-kind', type: 'boolean', description: 'put the kind before each name' },
  {
    name: 'ignore-not-found',
    type: 'boolean',
    description: 'print nothing and succeed if an object does not exist',
  },
  { name: 'no-headers', type: 'boolean', description: 'omit the column headers' },
  managedFieldsFlag,
  {
    name: 'yes',
    type: 'boolean',
    description: 'accept the cost of a very large read without asking',
    actions: ['get', 'storage'],
  },
].map((flag): FlagSpec => ({ actions: ['get'], ...flag }) as FlagSpec);

const watchFlags: readonly FlagSpec[] = [
  {
    name: 'exclude',
    type: 'string',
    placeholder: 'TEXT[,TEXT]',
    isRepeatable: true,
    actions: ['watch'],
    description: 'leave out the objects whose NAMESPACE/NAME contains this text',
  },
  {
    name: 'log',
    type: 'boolean',
    actions: ['watch'],
    description:
      'print one line for each change of pods and workloads, as for other kinds; --rev starts this log in the past',
  },
  {
    name: 'once',
    type: 'boolean',
    actions: ['watch'],
    description: 'print the view by workload once, and exit',
  },
  {
    name: 'max-events',
    type: 'string',
    placeholder: 'N',
    actions: ['watch'],
    description: 'exit after N lines of the change log',
  },
];

const logsFlags: readonly FlagSpec[] = (
  [
    {
      name: 'follow',
      short: 'f',
      type: 'boolean',
      description: 'keep printing new lines, also after a restart or a rollout',
    },
    { name: 'previous', short: 'p', type: 'boolean', description: 'print the run before the last restart' },
    {
      name: 'container',
      short: 'c',
      type: 'string',
      placeholder: 'NAME',
      description: 'only this container (default: all, each line after the name of its container)',
    },
    {
      name: 'tail',
      type: 'string',
      placeholder: 'N',
      description: 'begin with the last N lines (default: all)',
    },
  ] as const
).map((flag) => ({ ...flag, actions: ['logs'] }));

/** `kube logs` reads etcd only to find the pods of a workload. */
const describeForLogs = (flag: FlagSpec): FlagSpec => ({
  ...flag,
  actionDescriptions: { logs: `only for a workload, which is read from etcd: ${flag.description}` },
});

const ofObjects = 'the namespace of the objects (default "default")';

const stateActions = ['get', 'describe', 'triage', 'storage', 'serve'];

const backupActions = [...stateActions, 'watch', 'history', 'diff', 'rollback', 'undelete'];

/** A file or a past time does not change. A revision can be the start of a log. */
const adaptToWatch = (flag: FlagSpec): FlagSpec =>
  flag.name === 'rev'
    ? {
        ...flag,
        actions: [...stateActions, 'watch'],
        actionDescriptions: {
          triage: 'with --at: judge this revision, if no clock shows the revision of that time',
          watch: 'print the change log from this revision on',
        },
      }
    : { ...flag, actions: stateActions };

const serveFlags: readonly FlagSpec[] = [
  {
    name: 'port',
    type: 'string',
    placeholder: 'PORT',
    actions: ['serve'],
    description: 'port on 127.0.0.1 to listen on (default: a free port)',
  },
  {
    name: 'kubeconfig',
    type: 'string',
    placeholder: 'FILE',
    actions: ['serve'],
    description: 'write the kubeconfig to this new file, which is deleted when the command exits',
  },
];

const command: Command = {
  name: 'kube',
  isOpenEnded: ({ operands: [action = ''], flags }) =>
    ['watch', 'logs', 'serve'].includes(action) ? !flags.has('once') : flags.has('watch'),
  summary: 'Kubernetes objects and their history, without an API server',
  operands:
    'get KIND [NAME...] | describe KIND [NAME...] | watch [KIND] [NAME...] | logs POD|KIND/NAME | history KIND/NAME | diff KIND/NAME | rollback KIND/NAME | undelete [KIND/NAME] | triage | storage | serve',
  actionSummaries: {
    get: 'list objects, or print them as YAML or JSON, as kubectl get does',
    describe: 'describe objects, with their conditions and events',
    watch:
      'follow pods by workload, with rollouts and why pods fail or wait; other kinds are shown as a change log',
    logs: 'print or follow the logs of a pod on this host, also while etcd is down, or of the pods of a workload',
    history: 'list the changes of an object, with their times; also of a deleted object',
    diff: 'show the last change of an object, or compare two moments',
    rollback: 'print an earlier state of an object, for kubectl replace',
    undelete: 'print a deleted object or namespace, for kubectl apply; without a name, list recent deletions',
    triage: "diagnose the control plane from etcd and this host's files",
    storage: 'show how each kind is stored: sizes, API versions and encryption keys',
    serve: 'serve the objects as a read-only Kubernetes API, for kubectl, k9s and helm',
  },
  isListing: ([action]) => ['get', 'describe', 'watch', 'logs', 'history'].includes(action ?? ''),
  flags: (
    [
      {
        name: 'namespace',
        short: 'n',
        type: 'string',
        placeholder: 'NAMESPACE',
        description: 'the namespace of the objects (default "default"; watch follows all namespaces)',
        actionDescriptions: {
          watch: 'follow only this namespace (default: all)',
          get: ofObjects,
          describe: ofObjects,
          logs: 'the namespace of the pod or workload (default "default")',
        },
        actions: ['get', 'describe', 'watch', 'logs'],
      },
      ...getFlags,
      ...watchFlags,
      ...logsFlags,
      ...serveFlags,
      {
        name: 'show-secrets',
        type: 'boolean',
        actions: ['get', 'describe', 'watch', 'serve'],
        description: 'show Secrets, private keys and the credentials in rows, which are masked by default',
      },
      {
        name: 'all',
        type: 'boolean',
        description: 'also list the checks that passed, one line each',
        actions: ['triage'],
      },
      { ...ignoreFlag, actions: ['triage'] },
      {
        name: 'since',
        type: 'string',
        placeholder: 'TIME',
        description:
          "also check who bypassed the API server since this time or revision, such as 6h; this reads the member's WAL",
        actionDescriptions: {
          watch:
            'first print the changes since this time or revision, such as 20m or 03:00, with estimated times',
        },
        actions: ['triage', 'watch'],
      },
      {
        ...pastBackupsFlag,
        actions: backupActions,
        actionDescriptions: {
          storage:
            'also check which encryption keys these backups need; the directory of snapshot save --dir is found automatically',
        },
      },
      adaptToWatch(fileFlag),
      { ...identityFlag, actions: backupActions },
      ...keyringFlags.map(describeForLogs),
      ...momentFlags.map(adaptToWatch),
      describeForLogs(registryFlag),
      ...pastFlags,
    ] satisfies FlagSpec[]
  ).map(addPastActions),
  exitCodes: [
    ...triageExitCodes.map((each) => ({ ...each, action: 'triage' })),
    { code: 2, action: 'storage', meaning: 'not all objects were read' },
    {
      code: 2,
      action: 'get',
      meaning:
        'a selector or the output needs values that cannot be read, or that are not in the write-ahead log',
    },
    {
      code: 2,
      action: 'watch',
      meaning: 'with --once or --since: not all objects or past changes were read',
    },
    { code: 2, action: 'describe', meaning: 'an object or an event cannot be read' },
    { code: 1, action: 'diff', meaning: 'there are differences' },
    { code: 2, action: 'diff', meaning: 'the comparison failed' },
  ],
  examples: {
    'etcdscope kube get pods -A -o wide': 'list all pods, with their nodes',
    'etcdscope kube get pods -A --unhealthy': 'list the pods that have problems',
    'etcdscope kube get deploy,svc -n shop -l app=web': 'list the deployments and services of one app',
    "etcdscope kube get svc web -n shop -o jsonpath='{.spec.clusterIP}'": 'print one field, for a script',
    'etcdscope kube describe pod web-1 -n shop': 'describe a pod: its containers, conditions and events',
    'etcdscope kube watch pods': 'follow the pods of all namespaces, troubled workloads first',
    'etcdscope kube watch pods --unhealthy --since 1h':
      'show which pods failed in the last hour, and keep following',
    'etcdscope kube watch deploy/web -n shop': 'follow the rollout of one Deployment',
    'etcdscope kube watch pods -n shop -l app=web --log': 'print one line for each change of these pods',
    'etcdscope kube watch nodes -o json': 'print the changes of nodes, one JSON object per line',
    'etcdscope kube logs kube-apiserver-cp1 -n kube-system -f --tail 20': "follow the API server's log",
    'etcdscope kube logs web-1 -n shop --previous': 'see why a container restarted',
    'etcdscope kube logs deploy/web -n shop -f': 'follow the pods of a Deployment that run on this host',
    'etcdscope kube get events -A --types Warning': 'list the warnings of all namespaces',
    'etcdscope kube get helm -A': 'list the Helm releases, with their status and chart',
    'etcdscope kube get network':
      'list the pools, blocks, subnets and nodes that Calico, flannel and Cilium store directly in etcd',
    'etcdscope kube get nodes --at 10m': 'list the nodes as they were ten minutes ago',
    'etcdscope kube history deploy/web -n shop': 'see what changed in a Deployment, when, and who changed it',
    'etcdscope kube diff cm/settings -n shop': 'show the last change of a ConfigMap',
    'etcdscope kube diff deploy web -n shop --from 2h': 'show what changed in the last two hours',
    'etcdscope kube rollback cm/settings -n shop | kubectl replace -f -':
      'undo the last change of a ConfigMap',
    'etcdscope kube rollback deploy/web -n shop --at 10:30': 'print a Deployment as it was at 10:30',
    'etcdscope kube undelete': 'list the recent deletions, with the command that restores each',
    'etcdscope kube undelete node/cp1 | kubectl apply -f -': 'recreate a deleted Node',
    'etcdscope kube undelete ns/shop --save shop.yaml': 'save a deleted namespace and all its objects',
    'etcdscope kube serve': 'let kubectl and k9s read from etcd, without the API server',
    'etcdscope kube triage': 'diagnose Kubernetes, even if its API server is down',
    'etcdscope kube storage':
      'see whether all Secrets are encrypted, and which objects a newer Kubernetes cannot read',
    'etcdscope kube storage --backups /var/backups/etcd': 'see whether an old encryption key can be removed',
  },
  run: runKube,
};

export const kubeCommand = withConsistency(command, {
  actions: ['get', 'describe', 'watch', 'history', 'diff', 'rollback', 'undelete', 'storage'],
  isExempt: ({ operands: [action], flags }) =>
    (action === 'watch' && !flags.has('once')) || (action === 'get' && flags.has('watch')),
});

type RunAction = (invocation: Invocation, operands: readonly string[]) => Promise<number>;

const actions: ReadonlyMap<string, () => Promise<RunAction>> = new Map([
  ['get', async () => (await import('./get.js')).runGet],
  ['describe', async () => (await import('./describe.js')).runDescribe],
  ['watch', async () => (await import('./watch/run.js')).runKubeWatch],
  ['logs', async () => (await import('./logs/run.js')).runLogs],
  ['history', async () => (await import('./past/history.js')).runKubeHistory],
  ['diff', async () => (await import('./past/diff.js')).runKubeDiff],
  ['rollback', async () => (await import('./past/rollback.js')).runRollback],
  ['undelete', async () => (await import('./past/undelete.js')).runKubeUndelete],
  ['serve', async () => (await import('./serve.js')).runServe],
  ['storage', async () => (await import('./storage/run.js')).runKubeStorage],
  ['triage', async () => (await import('./triage.js')).runKubeTriage],
]);

async function runKube(invocation: Invocation): Promise<number> {
  const run = await findAction(kubeCommand, actions, invocation)();
  return run(invocation, invocation.operands.slice(1));
}
