import type { Socket } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import { CallCredentials, ChannelCredentials, credentials } from '@grpc/grpc-js';
import { connectVerified } from '../../../node-core/shared/trust/handshake.js';
import type { EndpointAddress } from './endpoint-address.js';
import { handshakeOptions, type SecureConnection } from './secure-connection.js';

type OnCertificate = (certificate: PeerCertificate) => void;

/** Chooses plain text or TLS by the scheme of the endpoint. */
export function channelCredentials(
  address: EndpointAddress,
  secure: SecureConnection,
  onCertificate: OnCertificate,
): ChannelCredentials {
  return address.secure
    ? new HandshakeCredentials(address, secure, onCertificate)
    : credentials.createInsecure();
}

/**
 * grpc-js's own TLS credentials send the host as server name even when it is an IP address, for which
 * Node prints a deprecation warning over the screen; so the handshake is done here.
 */
class HandshakeCredentials extends ChannelCredentials {
  readonly #address: EndpointAddress;
  readonly #secure: SecureConnection;
  readonly #onCertificate: OnCertificate;

  constructor(address: EndpointAddress, secure: SecureConnection, onCertificate: OnCertificate) {
    super();
    this.#address = address;
    this.#secure = secure;
    this.#onCertificate = onCertificate;
  }

  _isSecure(): boolean {
    return true;
  }

  _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  _createSecureConnector(): ReturnType<ChannelCredentials['_createSecureConnector']> {
    return {
      connect: async (socket) => ({ socket: await this.#handshake(socket), secure: true }),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => {},
    };
  }

  #handshake(socket: Socket): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const secured = connectVerified({ ...handshakeOptions(this.#secure, this.#address), socket });
      // This comes before the verification, which may consume the chain.
      secured.prependOnceListener('secureConnect', () => this.#onCertificate(secured.getPeerCertificate()));
      secured.once('verified', () => resolve(secured));
      secured.on('error', reject);
    });
  }
}
