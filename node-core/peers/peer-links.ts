import type { ClientRequest } from 'node:http';
import { ExpectedError } from '../shared/expected-error.js';

/**
 * The connections that this member opens to others. They can be cut by peer URL, to try out a broken network. Two
 * members are apart when each of them cuts the other.
 */
export class PeerLinks {
  readonly #requests = new Map<ClientRequest, string>();
  #cutUrls: ReadonlySet<string> = new Set();

  /** Breaks the connections to these URLs, and refuses new connections. All other URLs can be reached again. */
  cut(urls: readonly string[]): void {
    this.#cutUrls = new Set(urls);
    for (const [request, url] of this.#requests) {
      this.#breakIfCut(request, url);
    }
  }

  /** Follows a request until it ends. */
  add(request: ClientRequest, url: string): void {
    this.#requests.set(request, url);
    request.once('close', () => this.#requests.delete(request));
    this.#breakIfCut(request, url);
  }

  #breakIfCut(request: ClientRequest, url: string): void {
    if (this.#cutUrls.has(url)) {
      request.destroy(new ExpectedError(`the network to ${url} is cut`));
    }
  }
}
