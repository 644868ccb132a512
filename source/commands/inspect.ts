/** The default command, which starts the inspector. */

import type { FileContents } from '../../node-core/offline/file-contents.js';
import type { EtcdClient } from '../client/api.js';
import { createLazyClient } from '../client/lazy-client.js';
import { userHome } from '../files/user-home.js';
import { loadSettings, saveSettings, settingsPath } from '../inspector/config/settings-file.js';
import { createClusters } from './cluster/clusters.js';
import { inspectFlags } from './inspect-flags.js';
import type { Command, Invocation } from './shared/command.js';
import { type ConnectionTarget, findCluster, openClient } from './shared/connection.js';
import { write } from './shared/output/write.js';

/** Delay of work that the first frame does not need. */
const deferredWorkMs = 1_000;

/** `etcdscope` without a command: opens the inspector. */
export const inspectCommand: Command = {
  name: '',
  summary: 'open the inspector',
  operands: '',
  minOperands: 0,
  maxOperands: 0,
  connects: true,
  flags: inspectFlags,
  examples: [
    { line: 'etcdscope', does: "on a master: find this host's etcd and its certificates" },
    { line: 'etcdscope --endpoints 127.0.0.1:2379', does: 'inspect this endpoint' },
    {
      line: 'etcdscope --endpoints https://10.0.0.1:2379 --cacert ca.crt --cert client.crt --key client.key',
      does: 'connect over TLS with a client certificate',
    },
    { line: 'etcdscope local --demo', does: 'try it out on a demo cluster' },
  ],
  run: findAndInspect,
};

async function findAndInspect(invocation: Invocation): Promise<number> {
  return inspectTarget(await findCluster(invocation), invocation);
}

/**
 * Opens the inspector on a cluster or a file, and closes it at the end. The client's code is loaded on first
 * use, so that the first frame does not wait for it.
 */
export async function inspectTarget(target: ConnectionTarget, invocation: Invocation): Promise<number> {
  const client = createLazyClient(target.options, () => openClient(target.options), invocation.io.now);
  try {
    return await inspectCluster(client, invocation, target);
  } finally {
    client.close();
    await target.close?.();
  }
}

/** Ink is loaded only when the inspector runs. */
export const loadInspector = () => import('../inspector/app/run.js');

const dumbTerminalText =
  'The inspector cannot draw on this terminal (TERM=dumb), so here is the status. etcdscope tree, get, watch and triage work here, too.\n';

/**
 * Opens the inspector on a terminal. Into a pipe, and on a terminal that cannot draw, it prints the status of a cluster
 * or the contents of a file.
 */
export async function inspectCluster(
  client: EtcdClient,
  invocation: Invocation,
  target: ConnectionTarget,
): Promise<number> {
  const { stdin, stdout } = process;
  const isTerminal = stdin.isTTY && stdout.isTTY;
  const isDumb = invocation.io.env['TERM'] === 'dumb';
  if (!isTerminal || isDumb) {
    if (isTerminal) {
      await write(invocation.io.stderr, dumbTerminalText);
    }
    if (target.file !== undefined) {
      const { showContents } = await import('./local/show-contents.js');
      return showContents(target.contextName, target.file, invocation);
    }
    const { showStatus: status } = await import('./cluster/status.js');
    return status(client, invocation, target.readHost);
  }
  setTimeout(() => void finishStart(), deferredWorkMs).unref();
  const { runInspector } = await loadInspector();
  const file = settingsPath(invocation.io.env, userHome());
  const kept = await loadSettings(file);
  return runInspector({
    client,
    contextName: target.contextName,
    source: target.source,
    commandFlags: target.commandFlags,
    notes: target.notes,
    readHost: target.readHost,
    registryRoot: target.registryRoot,
    ownMembers: target.ownMembers,
    file: target.file && (await describeFile(client, target.file, invocation.io.now())),
    clusters: createClusters(target, invocation.flags, invocation.io),
    writable: invocation.flags.has('write'),
    stdin,
    stdout,
    stderr: process.stderr,
    environment: invocation.io.env,
    settingsStore: { file, ...kept, save: (settings) => saveSettings(file, settings) },
  });
}

/** Reads how old the data of a file is. */
async function describeFile(client: EtcdClient, contents: FileContents, nowMs: number) {
  const { readNewestMoment } = await import('../cluster/newest-moment.js');
  const { firstRevision, writtenMs, members, damage } = contents;
  const newest = await readNewestMoment(client, nowMs);
  return { newest, firstRevision, writtenMs, members, isDamaged: damage !== undefined };
}

/**
 * Bounds the heap. Then it loads the parts of the program that show values and run tasks, so that no key press
 * waits for them, and the inspector works on when an upgrade replaces its files.
 */
async function finishStart(): Promise<void> {
  try {
    const { boundHeap } = await import('../heap-bounds.js');
    boundHeap();
    await import('../documents/document.js');
    await import('../inspector/actions/effects/run.js');
  } catch {
    // The program's files were replaced while it runs: it works on, but uses more memory.
  }
}
