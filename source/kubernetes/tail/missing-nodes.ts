/** Proves that the node of a waiting pod does not exist. Nodes are large, so the tail counts their keys and reads none. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { secondMs } from '../../base/text/quantities.js';
import { builtInKinds } from '../objects/built-in-kinds.js';
import type { ObjectSource } from '../objects/object-source.js';
import type { TailModel } from './tail-model.js';

const nodeKind = builtInKinds.find(({ kind }) => kind === 'Node');

/** The time between two checks. A kubelet usually reports a new pod sooner. */
const checkMs = 2 * secondMs;

/** The requests of one check. The pods of further nodes only say that they wait. */
const nodesMax = 20;

interface MissingNodesOptions {
  readonly source: Pick<ObjectSource, 'count'>;
  readonly signal: AbortSignal;
  nowMs(): number;
  sleep(delayMs: number): Promise<void>;
  onChange(): void;
}

export class MissingNodes {
  readonly #options: MissingNodesOptions;
  #model: TailModel | undefined;
  #isFollowing = false;

  constructor(options: MissingNodesOptions) {
    this.#options = options;
  }

  /** Sets `missingNodes` of a model of the present. */
  async check(model: TailModel): Promise<void> {
    const found = await this.#findMissing(this.#listSuspects(model)).catch((error: unknown) => {
      // A failed or refused request proves nothing.
      if (error instanceof ExpectedError) {
        return new Set<string>();
      }
      throw error;
    });
    if (found.symmetricDifference(model.missingNodes).size > 0) {
      model.missingNodes = found;
      this.#options.onChange();
    }
  }

  /** Repeats the check as long as a pod waits for its kubelet, because its node may join or be deleted. */
  follow(model: TailModel | undefined): void {
    this.#model = model;
    if (!this.#isFollowing && model?.unreportedPods.size) {
      this.#isFollowing = true;
      this.#repeat().catch((error: unknown) => this.#options.signal.aborted || Promise.reject(error));
    }
  }

  async #repeat(): Promise<void> {
    const { signal, sleep } = this.#options;
    while (this.#model?.unreportedPods.size || this.#model?.missingNodes.size) {
      await sleep(checkMs);
      signal.throwIfAborted();
      await this.check(this.#model);
    }
    this.#isFollowing = false;
  }

  #listSuspects({ unreportedPods }: TailModel): readonly string[] {
    const latestMs = this.#options.nowMs() - checkMs;
    const nodes = new Set<string>();
    for (const { node, sinceMs = 0 } of unreportedPods) {
      if (sinceMs <= latestMs && nodes.add(node).size === nodesMax) {
        break;
      }
    }
    return [...nodes];
  }

  async #findMissing(names: readonly string[]): Promise<ReadonlySet<string>> {
    const { source, signal } = this.#options;
    if (nodeKind === undefined) {
      return new Set();
    }
    const counts = await Promise.all(names.map((name) => source.count({ kind: nodeKind, name }, signal)));
    const missing = names.filter((_, at) => counts[at] === 0);
    // If this etcd has no node at all, the API server may store them in another etcd.
    return new Set(missing.length > 0 && (await source.count({ kind: nodeKind }, signal)) > 0 ? missing : []);
  }
}
