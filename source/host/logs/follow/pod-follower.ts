/** Reads the logs of a pod on this host, as `kubectl logs` would if the API server worked. */

import { safeText } from '../../../base/text/safe-text.js';
import type { HostFiles } from '../../host-files.js';
import { findPodDirectory, type LoggedPod } from '../pod-log.js';
import { ContainerFollower, type FollowedLine, listRunFiles, unlessGone } from './container-follower.js';

/** Time between two reads of a log that is at its end, in milliseconds. */
export const pollMs = 250;

export interface PodLogRequest {
  /** The directory of all pods' logs. */
  readonly root: string;
  readonly pod: LoggedPod;
  /** All containers if missing. */
  readonly container?: string | undefined;
  /**
   * Only `latest` continues with each restart. `ended` is the previous run, or the latest run if the kubelet has removed
   * the previous one: it keeps one dead container, and in a CrashLoopBackOff that is the latest.
   */
  readonly run: 'latest' | 'previous' | 'ended';
  /** The number of lines of each container to begin with; all if missing. */
  readonly tail?: number | undefined;
}

export interface PodLine extends FollowedLine {
  readonly container: string;
}

/** Follows the containers of a pod, including those that start later. Rejects with the errors of `node:fs`. */
export class PodFollower {
  /** True once the kubelet has removed the pod's logs. */
  isGone = false;
  /** True if the latest run of a container stands in for its ended run. */
  isLatestInstead = false;
  readonly #openHost: () => HostFiles;
  readonly #request: PodLogRequest;
  /** The container whose turn is next comes first. */
  readonly #followers = new Map<string, ContainerFollower>();
  #directory: string | undefined;
  /** The directory before this one. Its pod may still write while it terminates. */
  #left: { readonly directory: string; readonly files: string } | undefined;

  constructor(openHost: () => HostFiles, request: PodLogRequest) {
    this.#openHost = openHost;
    this.#request = request;
  }

  /** Undefined until the pod's files are found. */
  get directory(): string | undefined {
    return this.#directory;
  }

  get containers(): readonly string[] {
    return [...this.#followers.keys()];
  }

  /** Finds the pod's files. Returns false if this host has none. */
  async open(): Promise<boolean> {
    const { root, pod, tail } = this.#request;
    this.#directory = await findPodDirectory(this.#openHost(), root, pod);
    await this.#addContainers(tail);
    return this.#directory !== undefined;
  }

  /** Returns the next block of one container, which may have no lines. Undefined if nothing more is written yet. */
  async read(): Promise<readonly PodLine[] | undefined> {
    for (const [container, follower] of [...this.#followers]) {
      const lines = await follower.read();
      if (lines !== undefined) {
        this.#followers.delete(container);
        this.#followers.set(container, follower);
        return lines.map((line) => ({ ...line, container }));
      }
    }
    return undefined;
  }

  /** Reads at most `blocksMax` blocks, because a container may write faster than it is read. Returns the last lines. */
  async readLast(linesMax: number, blocksMax = 16): Promise<readonly PodLine[]> {
    let lines: readonly PodLine[] = [];
    for (let blocks = 0; blocks < blocksMax; blocks += 1) {
      const block = await this.read();
      if (block === undefined) {
        break;
      }
      lines = lines.concat(block).slice(-linesMax);
    }
    return lines;
  }

  /** Looks for new containers, and for a new pod of this name. Returns the lines that end the old pod. */
  async refresh(): Promise<readonly PodLine[]> {
    const { root, pod } = this.#request;
    const old = this.#directory;
    const newest = await findPodDirectory(this.#openHost(), root, pod);
    this.isGone = newest === undefined;
    const lines: PodLine[] = [];
    if (old !== undefined && newest !== undefined && newest !== old && !(await this.#wasRead(newest))) {
      const late = await this.read();
      if (late !== undefined) {
        return late;
      }
      const remark = { text: 'a new pod of this name started', atMs: undefined, isRemark: true };
      lines.push(...this.flush(), { ...remark, container: '' });
      await this.close();
      this.#left = { directory: old, files: await this.#identifyFiles(old) };
      this.#directory = newest;
    }
    await this.#addContainers(undefined);
    return lines;
  }

  /** Returns the lines that have no end, after the last read. */
  flush(): readonly PodLine[] {
    return [...this.#followers].flatMap(([container, follower]) =>
      follower.flush().map((line) => ({ ...line, container })),
    );
  }

  async close(): Promise<void> {
    await Promise.all([...this.#followers.values()].map((follower) => follower.close()));
    this.#followers.clear();
  }

  /** A reverted manifest brings a static pod back to its old directory, with a new file. */
  async #wasRead(directory: string): Promise<boolean> {
    return this.#left?.directory === directory && this.#left.files === (await this.#identifyFiles(directory));
  }

  async #identifyFiles(directory: string): Promise<string> {
    const host = this.#openHost();
    const names = await listContainers(host, directory);
    const files = await Promise.all(names.map((name) => listRunFiles(host, `${directory}/${name}`)));
    return files.map((each) => `${each.at(-1)?.restarts}:${each.at(-1)?.inode}`).join();
  }

  async #addContainers(tail: number | undefined): Promise<void> {
    const { container, run } = this.#request;
    const host = this.#openHost();
    const names = this.#directory === undefined ? [] : await listContainers(host, this.#directory);
    for (const name of names.filter((each) => each === (container ?? each) && !this.#followers.has(each))) {
      const directory = `${this.#directory}/${name}`;
      const runs = [...new Set((await listRunFiles(host, directory)).map(({ restarts }) => restarts))];
      const isInstead = run === 'ended' && runs.length === 1 && runs[0] !== 0;
      this.isLatestInstead ||= isInstead;
      const restarts = runs.at(run === 'latest' || isInstead ? -1 : -2);
      if (restarts !== undefined) {
        const follower = new ContainerFollower(this.#openHost, directory, restarts, run !== 'latest');
        this.#followers.set(name, follower);
        await (tail === undefined ? undefined : follower.seekTail(tail));
      }
    }
  }
}

export const listContainers = async (host: HostFiles, directory: string): Promise<readonly string[]> =>
  (await unlessGone(host.list(directory))) ?? [];

/** Escapes a line of a log. Tabs stay, and colours are removed, because their escapes would bury the text. */
export const safeLogText = (text: string): string =>
  text
    .replaceAll(/\x1b\[[\d;]*m/gu, '')
    .split('\t')
    .map((part) => safeText(part))
    .join('\t');
