/**
 * Lets two hosts that create a cluster at the same time see each other. Each run first holds its member's peer port,
 * and then asks the peer ports of the other members, so at least one of two runs sees the other. etcd needs that port
 * to start, so a repair releases it, and sends its claim to the other peer ports until its etcd responds.
 */

import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { safeText } from '../../base/text/safe-text.js';
import { readPeerCluster, readPeerTls } from '../../etcd/client/peer-port.js';
import { parseEndpointUrl } from '../../etcd/connect/endpoint.js';
import { sharesUrl } from '../../etcd/connect/members/member-urls.js';
import type { KnownMember } from '../../etcd/distributions/known-members.js';
import type { HostFiles } from '../../host/host-files.js';
import { isLoopbackUrl } from '../../host/network/address-syntax.js';
import { scaleTimeout } from '../../host/probe-budget.js';
import { RescueError } from './errors.js';
import type { LocalMember } from './local-member.js';

/**
 * A claim is this text, the result of `nameClaimant` and a line feed. Other versions of etcdscope read it, too. It is
 * sent without TLS, so an etcd that receives it may log a rejected connection.
 */
const claimPrefix = 'etcdscope creates a cluster on ';
const claimLengthMax = 4_096;

const responseTimeoutMs = 1_500;
const sendEveryMs = 250;
/** Many times `sendEveryMs`, because the sender's host is busy starting its control plane. */
const listenMs = 3_000;

/** Names need not be unique. A run must recognize its own claim, because its host may be listed under another URL too. */
export const nameClaimant = ({ name, peerUrls }: LocalMember): string =>
  safeText(`${name} (${peerUrls.join()})`);

export const describeRival = (label: string): string =>
  `etcdscope is creating a new cluster on ${label}, and there must never be two: let that run end, and join its cluster. If it has stopped too, run the command again on one host only`;

interface ClaimResponse {
  readonly claimant?: string;
  /** True if the connection was accepted, and nothing came in time. A run on a stalled host looks like that, and so does etcd. */
  readonly isSilent?: boolean;
}

/** Ends the connection. */
function receiveClaim(socket: Socket): Promise<ClaimResponse> {
  return new Promise((resolve) => {
    let text = '';
    let isLate = false;
    socket.setEncoding('utf8').setTimeout(scaleTimeout(responseTimeoutMs));
    socket.on('data', (chunk) => {
      text += chunk;
      if (text.includes('\n') || text.length > claimLengthMax) {
        socket.destroy();
      }
    });
    // On a busy host the claim may have arrived while this process waited for the CPU.
    socket.on('timeout', () =>
      setImmediate(() => {
        isLate = !socket.connecting;
        socket.destroy();
      }),
    );
    socket.on('error', () => undefined);
    socket.on('close', () => {
      const [line = ''] = text.slice(0, claimLengthMax).split('\n');
      resolve(
        line.startsWith(claimPrefix)
          ? { claimant: safeText(line.slice(claimPrefix.length)) }
          : { isSilent: isLate && claimPrefix.startsWith(text) },
      );
    });
  });
}

/** Asks who holds this peer port. A closed port or a host that is off has no claimant. Sends nothing, unless `own` is given. */
export async function readClaim(url: string, own = ''): Promise<ClaimResponse> {
  const address = parseEndpointUrl(url);
  if (address === undefined) {
    return {};
  }
  const socket = connect(address);
  socket.write(own);
  return receiveClaim(socket);
}

export class ClusterClaim {
  readonly #claimant: string;
  readonly #text: string;
  readonly #listenUrls: readonly string[];
  readonly #otherUrls: readonly string[];
  readonly #servers: Server[] = [];
  #listenedAtMs = 0;
  #rival: string | undefined;

  /** @param otherUrls the peer URLs of the members on other hosts. Without any, the claim does nothing */
  constructor(claimant: string, listenUrls: readonly string[], otherUrls: readonly string[]) {
    this.#claimant = claimant;
    this.#text = `${claimPrefix}${claimant}\n`;
    this.#listenUrls = otherUrls.length === 0 ? [] : listenUrls;
    this.#otherUrls = otherUrls;
  }

  /** True if the other hosts cannot see this run, for example because the peer URL is not an address of this host. */
  get isHidden(): boolean {
    return this.#listenUrls.length > 0 && this.#servers.length === 0;
  }

  /** Takes the peer port, and asks the other members. Call `release` also after a failure. @throws RescueError */
  async hold(): Promise<void> {
    await Promise.all(this.#listenUrls.map((url) => this.#listen(url)));
    this.#listenedAtMs = performance.now();
    // The first rival ends this run, so that the rival's last check finds the port free.
    await Promise.all(this.#otherUrls.map((url) => this.#ask(url)));
  }

  async #ask(url: string): Promise<void> {
    const { claimant, isSilent } = await readClaim(url);
    this.#refuseRival(claimant);
    // A stalled run finds this claim when it continues, and gives way unless it has passed its last check.
    if (isSilent) {
      void readClaim(url, this.#text);
    }
  }

  async #listen(url: string): Promise<void> {
    const address = parseEndpointUrl(url);
    if (address === undefined) {
      return;
    }
    const server = createServer((socket) => {
      socket.unref().write(this.#text);
      void receiveClaim(socket).then(({ claimant }) => {
        this.#rival ??= claimant;
      });
    });
    server.on('error', () => undefined);
    // For etcd, 0.0.0.0 means all addresses of both families.
    server.listen({ port: address.port, ...(address.host !== '0.0.0.0' && { host: address.host }) });
    await once(server, 'listening').then(
      () => this.#servers.push(server),
      () => undefined,
    );
  }

  /** Waits for the claim of a host whose etcd is about to start. Probe the members afterwards. @throws RescueError */
  async listen(signal: AbortSignal): Promise<void> {
    if (this.#servers.length > 0) {
      await pause(Math.max(sendEveryMs, this.#listenedAtMs + listenMs - performance.now()), undefined, {
        signal,
      });
    }
    this.#refuseRival(this.#rival);
  }

  #refuseRival(claimant: string | undefined): void {
    if (claimant !== undefined && claimant !== this.#claimant) {
      throw new RescueError(describeRival(claimant));
    }
  }

  /** Sends the claim to the other members until `isStarted` holds or `end` is aborted. Never rejects. */
  async send(isStarted: () => Promise<boolean>, end: AbortSignal): Promise<void> {
    const sendOnce = (): void => {
      for (const url of this.#otherUrls) {
        void readClaim(url, this.#text);
      }
    };
    sendOnce();
    const timer = setInterval(sendOnce, sendEveryMs);
    try {
      while (this.#otherUrls.length > 0 && !(await isStarted())) {
        await pause(sendEveryMs, undefined, { signal: end });
      }
    } catch {
      // The repair has ended.
    } finally {
      clearInterval(timer);
    }
  }

  release(): void {
    for (const server of this.#servers.splice(0)) {
      server.close();
    }
  }
}

export function createClaim(member: LocalMember, known: readonly KnownMember[]): ClusterClaim {
  const { peerUrls, etcd } = member;
  const otherUrls = known
    .filter((each) => !sharesUrl(each.peerUrls, peerUrls))
    .flatMap((each) => each.peerUrls.filter((url) => !isLoopbackUrl(url)));
  const listenUrls = etcd?.settings?.get('listen-peer-urls')?.split(',') ?? peerUrls;
  return new ClusterClaim(nameClaimant(member), listenUrls, otherUrls);
}

/** True once the probe of another rescue would find this member's cluster. */
export async function isClusterVisible(
  { peerUrls: [url = ''], etcd }: LocalMember,
  host: HostFiles,
): Promise<boolean> {
  const options = { tls: await readPeerTls(host, etcd), timeoutMs: responseTimeoutMs };
  return (await readPeerCluster(url, options)) !== undefined;
}
