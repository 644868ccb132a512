/** Lets a connection fall back on what this host's data directory and earlier runs know about the cluster. */

import type { ReadHost } from '../../cluster/host-report.js';
import { machineHostFiles } from '../../connect/discovery/host-files.js';
import type { ConnectOptions } from '../../connect/options.js';
import type { Resolved } from '../../connect/resolve-connection.js';
import type { HostEtcd } from '../../installation/installation.js';
import type { KnownMembers } from '../../installation/known-members.js';
import { readDiskFree } from '../../local-evidence/data-disk.js';
import { waitAtMost } from '../../local-evidence/wait-at-most.js';
import type { Answer } from '../../triage/evidence.js';
import type { CommandIo } from './command.js';
import { acceptsConnections } from './reachability.js';

type HostIo = Pick<CommandIo, 'env' | 'now'>;

export function addHostKnowledge(
  { readHost, ownMember }: Resolved,
  options: ConnectOptions,
  io: HostIo,
): { readonly options: ConnectOptions; readonly readHost: ReadHost } {
  return {
    options: { ...options, readKnownMembers: ownMember && createMemberReader(ownMember, options, io) },
    readHost: async () => ({
      ...(await readHost()),
      readDiskFree: (directory) => readDiskFree(openHost(io), directory),
      findFormerMembers: async (etcd, listedUrls) =>
        (await loadFormerMembers()).findFormerMembers(openHost(io), etcd, listedUrls),
      readMembersBeforeRescue: async (etcd) =>
        (await loadFormerMembers()).readMembersBeforeRescue(openHost(io), etcd),
      examine: async (etcd) => ({
        stored:
          (await findInterruptedSwap(io, etcd)) ??
          (await (await loadHostKnowledge()).readHostData(openHost(io), etcd)),
        isListening: etcd.clientUrls[0] !== undefined && (await acceptsConnections(etcd.clientUrls[0])),
      }),
    }),
  };
}

export const openHost = ({ env }: HostIo) => machineHostFiles(env['ETCDSCOPE_ROOT'] || '/');

/** The readers of etcd's files are loaded only when this host's member does not serve. */
const loadHostKnowledge = () => import('../../local-evidence/known-members.js');
const loadFormerMembers = () => import('../../local-evidence/former-members.js');

/** The files are then a mix of the old data and the new, and must not be taken for either. */
async function findInterruptedSwap(io: HostIo, etcd: HostEtcd): Promise<Answer<never> | undefined> {
  const { isHostSwapInterrupted } = await import('../../rescue/local-member.js');
  const message = `a swap of ${etcd.dataDirectory} was interrupted: finish it with the same command, etcdscope rescue or rejoin`;
  return (await waitAtMost(isHostSwapInterrupted(openHost(io), etcd), false))
    ? { known: false, why: { reason: 'failed', message } }
    : undefined;
}

const knownMembersAgeMaxMs = 60_000;

/** The client and each probe of the cluster ask for the members, and share one reading of the files. */
function createMemberReader(
  etcd: HostEtcd,
  { user, endpoints }: ConnectOptions,
  io: HostIo,
): () => Promise<KnownMembers> {
  const canGuess = user === undefined || endpoints.every((url) => url.startsWith('https:'));
  const read = async () =>
    (await loadHostKnowledge()).readKnownMembers({ host: openHost(io), etcd, environment: io.env, canGuess });
  let latest: { readonly atMs: number; readonly members: Promise<KnownMembers> } | undefined;
  return () => {
    if (latest === undefined || io.now() - latest.atMs > knownMembersAgeMaxMs) {
      latest = { atMs: io.now(), members: read() };
    }
    return latest.members;
  };
}
