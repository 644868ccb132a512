import { makeDirectory } from '../../../node-core/shared/make-directory.js';
import { localUrl, type MemberOptions, type MemberProcess, spawnMember } from './member-process.js';
import type { ProcessState } from './own-members.js';

/** A member of a local cluster. Its process can end and start again on the same data and ports. */
export class LocalMember {
  #options: Omit<MemberOptions, 'quotaBytes'>;
  readonly #onChange: () => void;
  #process: MemberProcess | undefined;
  #state: ProcessState = 'stopped';
  #exitReason = '';
  #cutUrls: readonly string[] = [];
  #isClosed = false;

  constructor(options: Omit<MemberOptions, 'quotaBytes'>, onChange: () => void) {
    this.#options = options;
    this.#onChange = onChange;
  }

  get name(): string {
    return this.#options.name;
  }

  get clientUrl(): string {
    return localUrl(this.#options.clientPort);
  }

  get dataDirectory(): string {
    return this.#options.dataDirectory;
  }

  get state(): ProcessState {
    return this.#state;
  }

  /** Says how the process ended, if nobody asked for that. */
  get obituary(): string | undefined {
    return this.#state === 'ended' ? `the local member ${this.name} ${this.#exitReason}` : undefined;
  }

  /** @throws MemberStartError, unless the member was stopped meanwhile */
  async start(quotaBytes?: number): Promise<void> {
    if (this.#state === 'stopping' || this.#state === 'killed') {
      await this.#process?.ended;
    }
    await makeDirectory(this.#options.dataDirectory);
    if (this.#process !== undefined || this.#isClosed) {
      return;
    }
    const started = spawnMember({ ...this.#options, quotaBytes });
    this.#process = started;
    this.#setState('starting');
    started.cutNetwork(this.#cutUrls);
    void started.ended.then((how) => this.#noteEnd(how));
    try {
      await started.ready;
    } catch (error) {
      if (this.#state === 'stopped' || this.#state === 'killed') {
        return;
      }
      throw error;
    }
    if (this.#state === 'starting') {
      this.#setState('running');
    }
  }

  async stop(): Promise<void> {
    if (this.#process !== undefined) {
      this.#setState('stopping');
      await this.#process.stop();
    }
  }

  async restart(quotaBytes?: number): Promise<void> {
    await this.stop();
    await this.start(quotaBytes);
  }

  /** A member that was started alone opens its peer port only after a restart. */
  async openPeerPort(): Promise<void> {
    if (this.#options.peers === undefined) {
      this.#options = { ...this.#options, peers: [this.#options] };
      await this.restart();
    }
  }

  /** Lets the member run again, whatever was done to its process. */
  async bringBack(): Promise<void> {
    await this.resume();
    await this.start();
  }

  /** Stops the member permanently. */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#process !== undefined) {
      this.#setState('stopping');
      await this.#process.leave();
    }
  }

  async kill(): Promise<void> {
    if (this.#process !== undefined) {
      this.#setState('killed');
      await this.#process.kill();
    }
  }

  async pause(): Promise<void> {
    if (this.#state === 'running') {
      await this.#process?.pause();
      this.#setState('paused');
    }
  }

  async resume(): Promise<void> {
    if (this.#state === 'paused') {
      this.#process?.resume();
      this.#setState('running');
    }
  }

  /** Cuts the network to these peer URLs only, also for later processes. */
  cutNetwork(peerUrls: readonly string[]): void {
    this.#cutUrls = peerUrls;
    this.#process?.cutNetwork(peerUrls);
  }

  #noteEnd(how: string): void {
    this.#process = undefined;
    this.#exitReason = how;
    const asked = { stopping: 'stopped', killed: 'killed' } as const;
    this.#setState(this.#state === 'stopping' || this.#state === 'killed' ? asked[this.#state] : 'ended');
  }

  #setState(state: ProcessState): void {
    this.#state = state;
    this.#onChange();
  }
}
