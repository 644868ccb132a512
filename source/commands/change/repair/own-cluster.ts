/** Keeps a repair on this host and its own cluster. */

import { readlinkSync } from 'node:fs';
import { Readable } from 'node:stream';
import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import { hasOtherRoot } from '../../../actions/repair/choose-remedy.js';
import { findNamedMember } from '../../../actions/rescue/named-member.js';
import { userHome } from '../../../base/files/user-home.js';
import { safeText } from '../../../base/text/safe-text.js';
import { contextsPath, readContexts } from '../../../etcd/connect/contexts/contexts-file.js';
import { hasGivenEndpoints } from '../../../etcd/connect/parse-connection.js';
import { keyOf } from '../../../etcd/distributions/installation.js';
import { distributionOf } from '../../../etcd/distributions/registry.js';
import { openHost } from '../../../host/host-files.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { reopenTunnel } from '../../../triage/advise.js';
import { findSilentEndpoints } from '../../../triage/evidence/cluster/silent-endpoints.js';
import { findHostEtcd, findViewByKey } from '../../../triage/evidence/host/own-member.js';
import { probeCluster } from '../../../triage/probe.js';
import { createPasswordPrompt } from '../../shared/ask-password.js';
import type { CommandIo, Invocation } from '../../shared/command.js';
import { parseTextFlag } from '../../shared/command.js';
import { type ConnectionRequest, withClient } from '../../shared/connection.js';
import { connectionFlags } from '../../shared/connection-flags.js';

const clusterFlags: readonly string[] = ['endpoints', 'context', 'discovery-srv', 'discovery-srv-name'];

async function namesCluster({ flags, io: { env } }: Invocation): Promise<boolean> {
  return (
    [...flags].some(([name]) => clusterFlags.includes(name)) ||
    hasGivenEndpoints(flags, env) ||
    Boolean(env['ETCDCTL_DISCOVERY_SRV']) ||
    (await readContexts(contextsPath(env, userHome()))).current !== undefined
  );
}

/** A local cluster that a command without flags may not find. */
export interface Selection {
  /** The key of one of its members. */
  readonly key?: string | undefined;
  /** The data directory of the member that `--data-dir` names. */
  readonly dataDirectory?: string | undefined;
  /** Set if endpoints have chosen the cluster, so that printed commands need them too. */
  readonly commandFlags?: CommandFlags;
}

/** @throws ExpectedError if the flags, a variable or the context in use name no member of this host */
export async function selectOwnCluster(invocation: ConnectionRequest): Promise<Selection> {
  const directory = parseTextFlag(invocation.flags, 'data-dir');
  const named =
    directory === undefined ? undefined : await findNamedMember(openHost(invocation.io.env), directory);
  if (directory !== undefined && named === undefined) {
    throw new ExpectedError(
      `no unit or container of this host has the data directory ${safeText(directory)}, so nothing was done`,
    );
  }
  const ofFlag = { key: named?.key, dataDirectory: named?.etcd.dataDirectory };
  if (!(await namesCluster(invocation))) {
    return ofFlag;
  }
  const { io } = invocation;
  return withClient(
    { ...invocation, isDiagnosis: true },
    async (client, { readHost, contextName, commandFlags }) => {
      const probe = await probeCluster({ client, readHost, nowMs: io.now, signal: io.signal });
      const etcd = findHostEtcd(probe);
      if (etcd?.isChosenByEndpoint && distributionOf(etcd.installation).isManaged) {
        throw new ExpectedError(
          `repair works only on the etcd that it finds without endpoints, which may not be ${contextName}, so nothing was done: triage and recover print the steps for these endpoints`,
        );
      }
      const silent = findSilentEndpoints(probe);
      if (silent?.isLikelyTunnel) {
        throw new ExpectedError(
          `${silent.title}, so nothing was done: ${reopenTunnel}. repair works only on this host’s own member, and never through a tunnel`,
        );
      }
      if (etcd === undefined || (named !== undefined && !findViewByKey(probe, keyOf(named.etcd)))) {
        throw new ExpectedError(
          `nothing shows that ${contextName} is the cluster of this host, so nothing was done: run repair on a member’s host, without --endpoints, ETCDCTL_ENDPOINTS, ETCDCTL_DISCOVERY_SRV or a context`,
        );
      }
      return etcd.isChosenByEndpoint ? { ...ofFlag, key: named?.key ?? keyOf(etcd), commandFlags } : ofFlag;
    },
  );
}

/**
 * Returns the request with which a repair connects again and again. This host's files choose the endpoints, because
 * they change during a repair. It prints no notes, and asks for a password only once.
 */
export function createOwnRequest({ flags, io, name = '', rest }: Invocation): ConnectionRequest {
  const { ETCDCTL_ENDPOINTS: _, ETCDCTL_DISCOVERY_SRV: _domain, ...env } = io.env;
  const isKept = (flag: string): boolean =>
    // The plan of `rescue` lists the keys.
    flag === 'list-keys' ||
    (connectionFlags.some((each) => each.name === flag) && !clusterFlags.includes(flag));
  const { stdout, stderr, signal, now, screen } = io;
  return {
    name,
    operands: [],
    rest,
    flags: new Map([...[...flags].filter(([flag]) => isKept(flag)), ['write-out', 'json']]),
    io: { stdin: Readable.from([]), stdout, stderr, env, signal, now, screen },
    isDiagnosis: true,
    startsMember: true,
    ignoresCurrentContext: true,
    askPassword: createPasswordPrompt(io),
  };
}

/** Says why the commands of this process would fail, or would not reach the host whose files it reads. */
export function findProcessObstacle({ env }: CommandIo): string | undefined {
  if (hasOtherRoot(env)) {
    return 'ETCDSCOPE_ROOT is set, but the commands would run on this machine: run the repair on the host itself';
  }
  if (process.geteuid?.() !== 0) {
    return 'only root may repair this host: run the command with sudo';
  }
  return readNetwork('self') === (readNetwork('1') ?? readNetwork('self'))
    ? undefined
    : 'this process is not in the network namespace of the host: run the repair on the host itself';
}

function readNetwork(pid: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined;
  }
}
