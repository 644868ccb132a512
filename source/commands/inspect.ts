import type { EtcdClient } from '../etcd/client/api.js';
import { createLazyClient } from '../etcd/client/lazy-client.js';
import { inspectFlags } from './inspect-flags.js';
import { canDraw, isTerminal, loadInspector, runOnTerminal } from './run-on-terminal.js';
import type { Command, Invocation } from './shared/command.js';
import {
  type ConnectionTarget,
  findCluster,
  findGivenFile,
  openClient,
  openFile,
} from './shared/connection.js';
import { writeHint } from './shared/output/hint.js';

/** `etcdscope` without a command: opens the inspector. */
export const inspectCommand: Command = {
  name: '',
  isOpenEnded: () => true,
  summary: 'open the inspector',
  operands: '',
  flags: inspectFlags,
  examples: {
    etcdscope: "on a control-plane node: find this host's etcd and its certificates",
    'etcdscope --endpoints 127.0.0.1:2379': 'inspect this endpoint',
    'etcdscope --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key':
      'connect over TLS with a client certificate',
    'etcdscope local --demo': 'try it out on a demo cluster',
  },
  run: findAndInspect,
};

async function findAndInspect(invocation: Invocation): Promise<number> {
  const file = findGivenFile(invocation);
  if (file !== undefined) {
    return inspectPath(file, invocation);
  }
  const isDiagnosis = canDraw(invocation.io);
  const target = await findCluster({ ...invocation, isDiagnosis }, isDiagnosis ? loadInspector : undefined);
  return inspectTarget(target, invocation);
}

/** Opens the inspector on a snapshot or a data directory. Without a terminal that can draw, it prints the contents. */
export async function inspectPath(path: string, invocation: Invocation): Promise<number> {
  if (!canDraw(invocation.io)) {
    return inspectTarget(await openFile(path, invocation), invocation);
  }
  const { inspectFile } = await import('./local/inspect-file.js');
  return inspectFile(path, invocation);
}

/**
 * Calls `inspectCluster`, and closes the target at the end. The client's code is loaded on first use, so that the first
 * frame does not wait for it.
 */
async function inspectTarget(target: ConnectionTarget, invocation: Invocation): Promise<number> {
  const client = createLazyClient(target.options, () => openClient(target.options), invocation.io.now);
  try {
    return await inspectCluster(client, invocation, target);
  } finally {
    client.close();
    await target.close?.();
  }
}

const dumbTerminalText =
  'The inspector cannot draw on this terminal (TERM=dumb), so here is the status. The commands tree, get, watch and triage work here, too.\n';

/**
 * Opens the inspector on a cluster. Into a pipe, and on a terminal that cannot draw, it prints the status of a cluster
 * or the contents of a file. `inspectFile` opens the inspector on a file.
 */
export async function inspectCluster(
  client: EtcdClient,
  invocation: Invocation,
  { file, ...target }: ConnectionTarget,
): Promise<number> {
  if (canDraw(invocation.io)) {
    return runOnTerminal(client, invocation, target);
  }
  if (isTerminal(invocation.io)) {
    await writeHint(invocation.io, dumbTerminalText);
  }
  if (file !== undefined) {
    const { showContents } = await import('./local/show-contents.js');
    return showContents(target.contextName, file, invocation);
  }
  const { showStatus: status } = await import('./cluster/status.js');
  return status(client, invocation, target.readHost);
}
