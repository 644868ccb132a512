import type { RangeRequest } from '../../../proto/generated/etcdserverpb.js';
import type { KvApi } from '../../etcd/client/api.js';
import type { Services } from './services.js';

export interface PreviewPorts extends Pick<Services, 'after' | 'signal'> {
  /** Reads as much of the WAL as a request needs. */
  readonly range: KvApi['range'];
  /** Called with true before the tree gets its first partial response, and with false when it should list again. */
  onChange(isPreview: boolean): void;
}

/**
 * The WAL reader responds to one call at a time, so older entries are read once the tree has asked nothing
 * for this long.
 */
const quietMs = 150;

/**
 * The first listings of a moment from the WAL. Keys that have ended with a lease since then may need an hour
 * more of the WAL, so the tree is shown without them, and listed again when those entries are read.
 */
export class TreePreview {
  readonly revision: number;
  readonly #ports: PreviewPorts;
  readonly #ending = new AbortController();
  #stage: 'listing' | 'completing' | 'over' = 'listing';
  #firstPartial: Partial<RangeRequest> | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(revision: number, ports: PreviewPorts) {
    this.revision = revision;
    this.#ports = ports;
  }

  get isOver(): boolean {
    return this.#stage === 'over';
  }

  notePartial(request: Partial<RangeRequest>): void {
    if (request.revision === this.revision && this.#firstPartial === undefined) {
      this.#firstPartial = request;
      this.#ports.onChange(true);
      this.noteResponse();
    }
  }

  noteResponse(): void {
    const request = this.#firstPartial;
    if (request !== undefined && this.#stage === 'listing') {
      this.#cancelTimer?.();
      this.#cancelTimer = this.#ports.after(quietMs, () => void this.#complete(request));
    }
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#ending.abort();
  }

  /** If the read fails, so does the next listing, which says why. */
  async #complete(request: Partial<RangeRequest>): Promise<void> {
    this.#stage = 'completing';
    const signal = AbortSignal.any([this.#ports.signal, this.#ending.signal]);
    await this.#ports.range(request, { signal }).catch(() => undefined);
    this.#stage = 'over';
    if (!signal.aborted) {
      this.#ports.onChange(false);
    }
  }
}
