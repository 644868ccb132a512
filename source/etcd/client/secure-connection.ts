import { isIP } from 'node:net';
import type { SecureContext } from 'node:tls';
import { errorMessage } from '../../../node-core/shared/error-message.js';
import { loadTls } from '../../../node-core/shared/lazy-builtins.js';
import { alignWithGo } from '../../../node-core/shared/trust/context-options.js';
import type { VerifiedOptions } from '../../../node-core/shared/trust/handshake.js';
import { readSystemAuthorities } from '../../base/files/system-authorities.js';
import type { ConnectOptions, TlsOptions } from '../connect/options.js';
import type { EndpointAddress } from './endpoint-address.js';
import { EtcdError } from './errors.js';

/** The TLS settings of every handshake with the cluster: for calls, the probe and the certificate check. */
export interface SecureConnection {
  readonly context: SecureContext;
  /** The CA file. Undefined if the system's authorities are trusted. */
  readonly ca: Buffer | undefined;
  /** The client certificate, with its intermediate CAs. */
  readonly certificate?: Buffer | undefined;
  readonly serverName: string | undefined;
  readonly skipVerify: boolean;
  /** Reads the certificate files again, and uses them if they have changed and are usable. */
  renew(): Promise<void>;
}

/**
 * Checks given certificates at once. Without any, the system's authorities are read at the first use, because
 * that takes 40 ms and a connection without TLS does not need them.
 * @throws EtcdError `tls` when the certificates cannot be used.
 */
export function createSecureConnection(
  tls: TlsOptions | undefined,
  reread?: ConnectOptions['rereadTls'],
): SecureConnection {
  let taken = tls;
  let made = tls === undefined ? undefined : secureContext(tls);
  return {
    get context() {
      made ??= secureContext(undefined);
      return made;
    },
    get ca() {
      return taken?.ca;
    },
    get certificate() {
      return taken?.certificate;
    },
    serverName: tls?.serverName,
    skipVerify: tls?.skipVerify === true,
    renew: async () => {
      const found = await reread?.();
      if (taken === undefined) {
        made = undefined;
      }
      if (found === undefined || isSame(found, taken)) {
        return;
      }
      made = secureContext(found);
      taken = found;
    },
  };
}

function isSame(one: TlsOptions, other: TlsOptions | undefined): boolean {
  const names = ['ca', 'certificate', 'key'] as const;
  const text = (tls: TlsOptions | undefined) => names.map((name) => tls?.[name]?.toString('latin1') ?? '');
  return text(one).join() === text(other).join();
}

function secureContext(tls: TlsOptions | undefined): SecureContext {
  try {
    return loadTls().createSecureContext({
      ...alignWithGo({ ca: tls?.ca, cert: tls?.certificate, key: tls?.key }),
      ca: tls?.ca ?? [...readSystemAuthorities()],
      minVersion: 'TLSv1.2',
    });
  } catch (error) {
    const detail = errorMessage(error);
    throw new EtcdError(
      'tls',
      `The TLS certificates cannot be used (${detail}): check the CA, certificate and key files.`,
      detail,
    );
  }
}

/**
 * Options of `connectVerified` without the socket. An IP address gets no server name indication, because RFC 6066
 * forbids it and Node prints a warning. The certificate is still checked against the address.
 */
export function handshakeOptions(secure: SecureConnection, address: EndpointAddress): VerifiedOptions {
  const name = address.via?.serverName ?? secure.serverName ?? address.host;
  return {
    expectedName: name,
    ca: secure.ca,
    secureContext: secure.context,
    ALPNProtocols: ['h2'],
    rejectUnauthorized: !secure.skipVerify,
    ...(isIP(name) === 0 ? { servername: name } : {}),
  };
}
