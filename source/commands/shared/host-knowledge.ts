/** Lets a connection fall back on what this host's data directory and earlier runs know about the cluster. */

import { setMemoryScope } from '../../etcd/connect/members/memory-scope.js';
import { type ConnectOptions, type UserCredentials, usesVerifiedTls } from '../../etcd/connect/options.js';
import type { Resolved } from '../../etcd/connect/resolve-connection.js';
import type { HostEtcd } from '../../etcd/distributions/installation.js';
import type { KnownMembers } from '../../etcd/distributions/known-members.js';
import { type HostFiles, openHost } from '../../host/host-files.js';
import { setProbeRoutes } from '../../host/network/local-routes.js';
import { observe } from '../../host/observe.js';
import { collectGaps, describeGaps } from '../../host/probe-budget.js';
import type { ReadHost } from '../../triage/probe.js';
import type { CommandIo } from './command.js';
import { writeHint } from './output/hint.js';
import { withProgress } from './progress.js';
import { acceptsConnections } from './reachability.js';

type HostIo = Pick<CommandIo, 'env' | 'now'>;

const journalGap = { probe: 'reading the journal of repair', hides: 'host' } as const;

export function addHostKnowledge(
  { readHost, ownMember, findOwnMember, sqlStore, localRoutes }: Resolved,
  options: ConnectOptions,
  io: HostIo,
): { readonly options: ConnectOptions; readonly readHost: ReadHost } {
  const findMember = ownMember === undefined ? findOwnMember : async () => ownMember;
  const routed = { ...options, localRoutes };
  setProbeRoutes(localRoutes);
  setMemoryScope(ownMember === undefined ? [] : [ownMember]);
  return {
    options: { ...routed, readKnownMembers: findMember && createMemberReader(findMember, routed, io) },
    async readHost(host = openHost(io.env)) {
      // A run with two connections probes the peer ports of the cluster whose host it examines.
      setProbeRoutes(localRoutes);
      const { createHostProbes, readSqlStore } = await import('../../triage/probe.js');
      const { readUnfinishedRepair } = await import('../../actions/repair/unfinished.js');
      const ports = { acceptsConnections, isSwapInterrupted };
      const found = await readHost(host);
      const installations = found.members ?? (found.etcd === undefined ? [] : [found.etcd]);
      setMemoryScope(installations);
      return {
        ...found,
        installations,
        sqlStore: await readSqlStore(host, sqlStore, options.endpoints),
        repair: await observe(
          journalGap,
          readUnfinishedRepair(io.env, found.members ?? (found.etcd === undefined ? [] : [found.etcd])),
        ),
        ...createHostProbes(host, { ...ports, environment: io.env, options, nowMs: io.now }),
      };
    },
  };
}

const isSwapInterrupted = async (host: HostFiles, etcd: HostEtcd): Promise<boolean> =>
  (await import('../../actions/rescue/local-member.js')).isHostSwapInterrupted(host, etcd);

/**
 * A member that listens has started, and only its certificates can keep every client out. Late checks are repeated,
 * because the command ends without a diagnosis if they find nothing.
 */
export async function hasStartFault(
  etcd: HostEtcd | undefined,
  isListening: boolean,
  io: CommandIo,
): Promise<boolean> {
  const { examineConfiguration, isOfCertificate } = await import('../../triage/probe-host.js');
  const { closeGaps } = await import('../../host/close-gaps.js');
  const check = async (): Promise<boolean> => {
    const { causes } = await examineConfiguration(openHost(io.env), etcd, { nowMs: io.now() });
    return causes.some((cause) => !isListening || isOfCertificate(cause));
  };
  const last = await withProgress(io, ({ onProgress }) =>
    closeGaps({
      // The first attempt keeps the caller's timeouts.
      diagnose: (scale) => collectGaps(check, scale === 1 ? undefined : scale),
      listGaps: ({ value: isFound, gaps }) => (isFound || io.signal.aborted ? [] : gaps),
      report: onProgress,
      nowMs: io.now,
    }),
  );
  if (!last.value && last.gaps.length > 0 && etcd !== undefined) {
    await writeHint(io, `etcdscope: this host's etcd was only partly checked: ${describeGaps(last.gaps)}\n`);
  }
  return last.value;
}

/** Without verified TLS, a guessed address could be any server, which must not get a password. */
const canGuessMembers = ({ user, endpoints, tls }: ConnectOptions): boolean =>
  user === undefined || endpoints.every((url) => usesVerifiedTls(url, { tls }));

/** Sets the user of options that `addHostKnowledge` has returned. */
export function withUser(options: ConnectOptions, user: UserCredentials): ConnectOptions {
  const next = { ...options, user };
  return canGuessMembers(next) === canGuessMembers(options) ? next : { ...next, readKnownMembers: undefined };
}

const knownMembersAgeMaxMs = 60_000;

/** The client and each probe of the cluster ask for the members, and share one reading of the files. */
function createMemberReader(
  findMember: () => Promise<HostEtcd | undefined>,
  options: ConnectOptions,
  io: HostIo,
): () => Promise<KnownMembers | undefined> {
  const canGuess = canGuessMembers(options);
  const read = async () => {
    const etcd = await findMember();
    if (etcd === undefined) {
      return undefined;
    }
    const { readKnownMembers } = await import('../../etcd/connect/members/read-members.js');
    const { localRoutes } = options;
    return readKnownMembers({ host: openHost(io.env), etcd, environment: io.env, canGuess, localRoutes });
  };
  let latest: { readonly atMs: number; readonly members: Promise<KnownMembers | undefined> } | undefined;
  return () => {
    if (latest === undefined || io.now() - latest.atMs > knownMembersAgeMaxMs) {
      latest = { atMs: io.now(), members: read() };
    }
    return latest.members;
  };
}
