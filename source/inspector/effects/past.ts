import type { Gaps, LogProgress } from '../../../node-core/offline/history/log-history.js';
import { debugLog } from '../../base/debug/debug-log.js';
import { GapTally } from '../../keyspace/history/log/gap-tally.js';
import { describeOrigin, findExtent } from '../../keyspace/history/log/history-extent.js';
import { type LogTicks, openLogTicks } from '../../keyspace/history/log/log-clock.js';
import {
  createPastClient,
  type PastClient,
  type PastOptions,
} from '../../keyspace/history/log/past-client.js';
import type { LoggedMoment, LogOrigin } from '../../keyspace/history/moment.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { createDecryptingClient } from '../../kubernetes/encryption/decrypting-client.js';
import { perSession } from './per-session.js';
import type { Services } from './services.js';
import { Ticker } from './ticker.js';
import { TreePreview } from './tree-preview.js';

export interface SessionPastListener {
  onProgress(progress: LogProgress | undefined): void;
  onMoment(moment: LoggedMoment): void;
  onPreview(isPreview: boolean): void;
}

const reportMs = 150;
const namedKeysMax = 5;

/** The past of one session. The WAL is opened only for the moment that is shown, and for readers that ask for it. */
export class SessionPast {
  /** The client of all panes. A revision that a pane of the present has pinned does not open the WAL. */
  readonly shownClient: PastClient;
  listener: SessionPastListener | undefined;
  readonly #services: Services;
  readonly #probes: PastClient;
  readonly #previews: PastClient;
  readonly #momentTicker: Ticker;
  readonly #progressTicker: Ticker;
  #progress: LogProgress | undefined;
  #preview: TreePreview | undefined;
  #shown:
    | {
        readonly revision: number;
        readonly gaps: GapTally;
        fresh: GapTally;
        origin?: Promise<LogOrigin | undefined>;
      }
    | undefined;

  constructor(services: Services) {
    this.#services = services;
    this.#momentTicker = new Ticker(services, reportMs, () => void this.#reportMoment());
    this.#progressTicker = new Ticker(services, reportMs, () => this.listener?.onProgress(this.#progress));
    this.#probes = this.createClient();
    const ofShown: PastOptions = {
      isWanted: (revision) => revision === this.#shown?.revision,
      onResponse: () => this.#momentTicker.schedule(),
      onGaps: (gaps) => this.#addGaps(gaps),
    };
    this.shownClient = this.createClient(ofShown);
    this.#previews = this.createClient({
      ...ofShown,
      onResponse: () => {
        this.#momentTicker.schedule();
        this.#preview?.noteResponse();
      },
      onPartialRange: (request) => this.#preview?.notePartial(request),
    });
  }

  /**
   * The client of the tree's listings. Their first responses may be a preview, and the listener is notified
   * of that.
   */
  get treeClient(): PastClient {
    return this.#preview?.isOver === false ? this.#previews : this.shownClient;
  }

  showRevision(revision: number | undefined): void {
    this.#momentTicker.stop();
    this.#shown =
      revision === undefined ? undefined : { revision, gaps: new GapTally(), fresh: new GapTally() };
    if (revision !== this.#preview?.revision) {
      this.#preview?.stop();
      this.#preview = revision === undefined ? undefined : this.#startPreview(revision);
    }
  }

  #startPreview(revision: number): TreePreview {
    return new TreePreview(revision, {
      after: (delayMs, run) => this.#services.after(delayMs, run),
      signal: this.#services.signal,
      range: this.#probes.kv.range,
      onChange: (isPreview) => this.listener?.onPreview(isPreview),
    });
  }

  /** Creates a client that reads any revision, with stored values. The top line shows its progress. */
  createClient(options: PastOptions = {}): PastClient {
    const { client, openHistory } = this.#services;
    return createPastClient(client, openHistory, {
      onProgress: (progress) => {
        this.#progress = progress;
        this.#progressTicker.schedule();
      },
      openTicks: (signal) => this.#openTicks(signal),
      ...options,
    });
  }

  /** Undefined if this client has not needed the WAL, or the WAL cannot be read any more. */
  async findOrigin({ past: { reach } }: PastClient): Promise<LogOrigin | undefined> {
    if (reach === undefined) {
      return undefined;
    }
    const { signal, isFile = false } = this.#services;
    try {
      const extent = await findExtent(this.#probes.past, () => this.#openTicks(signal), signal);
      return describeOrigin(extent, isFile, this.#services.nowMs());
    } catch (error) {
      debugLog?.error('error', error);
      return undefined;
    }
  }

  #openTicks(signal: AbortSignal | undefined): Promise<LogTicks> {
    const { openKeyring, registryRoot } = this.#services;
    const client = createDecryptingClient(this.#probes, openKeyring);
    return openLogTicks({ client, past: this.#probes.past, roots: likelyRoots(registryRoot), signal });
  }

  /** Only a response that adds to the known gaps is reported, so that a notice is about what was just read. */
  #addGaps(gaps: Gaps): void {
    const shown = this.#shown;
    const known = shown?.gaps.isEmpty === false ? shown.gaps.keyCount : -1;
    shown?.gaps.add(gaps);
    if (shown !== undefined && shown.gaps.keyCount > known) {
      shown.fresh.add(gaps);
    }
  }

  async #reportMoment(): Promise<void> {
    const shown = this.#shown;
    if (shown === undefined) {
      return;
    }
    const reader = this.shownClient.past.reach === undefined ? this.#previews : this.shownClient;
    shown.origin ??= this.findOrigin(reader);
    const origin = await shown.origin;
    const newGaps = shown.fresh.describe(namedKeysMax);
    shown.fresh = new GapTally();
    this.listener?.onMoment({ revision: shown.revision, hasGaps: !shown.gaps.isEmpty, newGaps, origin });
  }
}

export const getSessionPast = perSession((services) => new SessionPast(services));
