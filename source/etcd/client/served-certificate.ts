import { connect as connectTcp } from 'node:net';
import { connect as connectTls, type PeerCertificate } from 'node:tls';
import { readFields } from '../../../node-core/shared/trust/fields.js';
import type { Endpoint, ServedCertificate } from './api.js';
import { dialOptions } from './endpoint-address.js';
import type { ProbeOptions } from './probe.js';
import { sanitizeText } from './sanitize-text.js';
import { handshakeOptions } from './secure-connection.js';

/** etcd reads its certificate file for each handshake, so an older handshake may show a replaced certificate. */
const handshakeAgeMaxMs = 1_000;

/** Spares the first probe of a cluster a second handshake with each member. */
export class RecentHandshakes {
  readonly #latest = new Map<Endpoint, { readonly certificate: PeerCertificate; readonly atMs: number }>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  add(endpoint: Endpoint, certificate: PeerCertificate): void {
    this.#latest.set(endpoint, { certificate, atMs: this.#nowMs() });
  }

  /** Returns the certificate of a connection that has just been opened, once. */
  takeCertificate(endpoint: Endpoint): ServedCertificate | undefined {
    const latest = this.#latest.get(endpoint);
    this.#latest.delete(endpoint);
    const isRecent = latest !== undefined && Math.abs(this.#nowMs() - latest.atMs) < handshakeAgeMaxMs;
    return isRecent ? toServedCertificate(latest.certificate) : undefined;
  }
}

/** Connects and reads the server's certificate, valid or not. undefined when the handshake fails. */
export function readServedCertificate(
  options: ProbeOptions,
  signal: AbortSignal | undefined,
): Promise<ServedCertificate | undefined> {
  return new Promise((resolve) => {
    const { address, boundMs, environment } = options;
    const socket = connectTcp(dialOptions(address));
    const secured = connectTls({
      ...handshakeOptions(options.secure, address),
      rejectUnauthorized: false,
      socket,
    });
    const finish = (certificate: ServedCertificate | undefined) => {
      stopTimer();
      signal?.removeEventListener('abort', giveUp);
      socket.destroy();
      resolve(certificate);
    };
    const giveUp = () => finish(undefined);
    const stopTimer = environment.after(boundMs, giveUp);
    signal?.addEventListener('abort', giveUp, { once: true });
    socket.on('error', giveUp);
    secured.on('error', giveUp);
    secured.once('secureConnect', () => finish(toServedCertificate(secured.getPeerCertificate())));
  });
}

export function toServedCertificate(certificate: PeerCertificate): ServedCertificate {
  return {
    subject: distinguishedName(certificate.subject),
    issuer: distinguishedName(certificate.issuer),
    issuerKey: readFields(certificate)?.issuerKey || undefined,
    validFromMs: Date.parse(certificate.valid_from),
    validToMs: Date.parse(certificate.valid_to),
  };
}

/** `CN=m1,O=etcd`: the parts in the order of the certificate. */
function distinguishedName(name: object = {}): string {
  return Object.entries(name)
    .map(([part, value]) => `${part}=${sanitizeText(String(value))}`)
    .join(',');
}
