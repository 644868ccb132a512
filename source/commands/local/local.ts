import path from 'node:path';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { safeText } from '../../base/text/safe-text.js';
import { createEtcdClient } from '../../etcd/client/client.js';
import { systemEnvironment } from '../../etcd/client/environment.js';
import { localConnection } from '../../etcd/connect/options.js';
import type { LocalCluster } from '../../local/cluster/cluster.js';
import { controlCluster } from '../../local/cluster/control.js';
import { startLocalCluster } from '../../local/cluster/start.js';
import { fillDemo, hasRoomForDemo, runDemo } from '../../local/demo/run.js';
import { inspectCluster } from '../inspect.js';
import { type Command, type Invocation, UsageError } from '../shared/command.js';
import { commandFlagsOf } from '../shared/command-flags.js';
import { createHistoryOpener } from '../shared/history/opener.js';
import { createKeyringOpener } from '../shared/keyring.js';

export const localCommand: Command = {
  name: 'local',
  isOpenEnded: () => true,
  summary: 'start a local etcd cluster, and open the inspector on it',
  operands: '',
  connects: false,
  flags: [
    {
      name: 'demo',
      type: 'boolean',
      description:
        'fill the cluster with simulated Kubernetes data: a rollout, a crashing pod and one finding',
    },
    {
      name: 'data-dir',
      type: 'string',
      placeholder: 'DIR',
      description: 'keep the data in DIR; by default the data is deleted when the inspector exits',
    },
    {
      name: 'members',
      type: 'string',
      placeholder: 'N',
      description: 'run 1, 3 or 5 members, each in its own process; more than one member is experimental',
    },
    { name: 'read-only', type: 'boolean', description: 'open the inspector read-only, and forbid :write' },
  ],
  examples: {
    'etcdscope local --demo': 'try everything on a throwaway cluster',
    'etcdscope local --members 3': 'practise an outage: lose the leader, the quorum or the network',
    'etcdscope local --data-dir ./dev.etcd': 'run an etcd for development that keeps its data',
  },
  run: runLocal,
};

/** Larger clusters only cost more: five members survive the loss of two. */
const possibleCounts: readonly string[] = ['1', '3', '5'];

async function runLocal(invocation: Invocation): Promise<number> {
  const { flags } = invocation;
  const wanted = String(flags.get('members') ?? '1');
  if (!possibleCounts.includes(wanted)) {
    throw new UsageError(`--members ${wanted} is not possible: choose ${possibleCounts.join(', ')}`);
  }
  const kept = flags.get('data-dir');
  const directory = typeof kept === 'string' ? await makeDataDirectory(kept) : undefined;
  const cluster = await startLocalCluster({ count: Number(wanted), directory });
  try {
    return await inspectLocal(cluster, invocation);
  } finally {
    await cluster.close();
  }
}

async function makeDataDirectory(directory: string): Promise<string> {
  const absolute = path.resolve(directory);
  try {
    await makeDirectory(absolute);
  } catch (error) {
    const reason = errorMessage(error);
    throw new ExpectedError(`--data-dir ${absolute} cannot be created: ${reason}`, { cause: error });
  }
  return absolute;
}

const drillNote = 'Press 4, then D for drills, such as losing the leader.';
const demoNote = 'Try it: p follows the rollout of shop/web, 5 explains the finding.';

async function inspectLocal(cluster: LocalCluster, invocation: Invocation): Promise<number> {
  const { flags, io } = invocation;
  const endpoints = cluster.clientUrls.join();
  // The clients also use members that are added later, because a drill may kill the first member.
  const options = { ...localConnection(...cluster.clientUrls), otherMembers: [] };
  const client = createEtcdClient(options, systemEnvironment);
  // The demo and the drills have their own client, because the inspector closes its client when it switches to another
  // cluster.
  const ownClient = createEtcdClient(options, systemEnvironment);
  const ended = new AbortController();
  try {
    const isDemo = flags.has('demo');
    if (isDemo && !(await hasRoomForDemo(ownClient))) {
      throw new ExpectedError(
        `${safeText(String(flags.get('data-dir')))} has other data, and --demo would write into it: leave out --demo, or choose another --data-dir`,
      );
    }
    const life = isDemo
      ? runDemo(ownClient, await fillDemo(ownClient, io.now), ended.signal)
      : Promise.resolve();
    const writable = !flags.has('read-only');
    const target = {
      contextName: 'local',
      source: isDemo ? 'local demo' : 'local',
      options,
      commandFlags: commandFlagsOf({
        flags: new Map([['endpoints', endpoints]]),
        shell: io.env,
        env: {},
        defaults: undefined,
      }),
      openKeyring: createKeyringOpener(invocation),
      openHistory: createHistoryOpener({ kind: 'own', dataDirectories: cluster.dataDirectories }, invocation),
      notes: [...(writable && cluster.members.length > 1 ? [drillNote] : []), ...(isDemo ? [demoNote] : [])],
      ...(writable ? { ownMembers: controlCluster(cluster, ownClient) } : {}),
    };
    const inspectorFlags = new Map([...flags].filter(([name]) => name === 'read-only'));
    const code = await inspectCluster(client, { ...invocation, flags: inspectorFlags }, target);
    ended.abort();
    await life;
    const obituary = cluster.obituary();
    if (obituary !== undefined) {
      throw new ExpectedError(obituary);
    }
    return code;
  } finally {
    ended.abort();
    client.close();
    ownClient.close();
  }
}
