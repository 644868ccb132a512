import type { ByteString } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { sleep } from '../../../base/sleep.js';
import { mergeSelections, selectFields } from '../../../kubernetes/codec/field-selection.js';
import { textAt } from '../../../kubernetes/codec/tree.js';
import { UnreadableTally } from '../../../kubernetes/codec/unreadable-tally.js';
import type { HistoryGap } from '../../../kubernetes/objects/history-gap.js';
import { Informer, type ObjectUpdate } from '../../../kubernetes/objects/informer.js';
import type { ObjectRange, ObjectSource, StoredObject } from '../../../kubernetes/objects/object-source.js';
import type { Selector } from '../../../kubernetes/objects/selectors.js';
import { isSelected, readObject } from '../read-objects.js';

export interface SelectedPod {
  readonly name: string;
  readonly uid: string;
  /** Empty until the pod is scheduled. */
  readonly node: string;
}

const podFields = selectFields(['metadata.uid', 'spec.nodeName']);

/** The pods that a selector matches. A watch keeps them current, so that no log waits for etcd. */
export class SelectedPods {
  readonly unchecked = new UnreadableTally();
  /** The reason why new pods are not found at present. */
  problem: string | undefined;
  readonly #source: ObjectSource;
  readonly #range: ObjectRange;
  readonly #selector: Selector;
  #pods = new Map<ByteString, SelectedPod>();
  readonly #gaps: HistoryGap[] = [];

  constructor(source: ObjectSource, range: ObjectRange, selector: Selector) {
    this.#source = source;
    this.#range = range;
    this.#selector = selector;
  }

  get all(): readonly SelectedPod[] {
    return [...this.#pods.values()];
  }

  /** Returns the gaps since the last call. */
  takeGaps(): readonly HistoryGap[] {
    return this.#gaps.splice(0);
  }

  /** Returns the revision of the pods. */
  async read(signal: AbortSignal): Promise<number> {
    const pods = new Map<ByteString, SelectedPod>();
    let listed = 0;
    for await (const { objects, revision } of this.#source.readPages(this.#range, { signal })) {
      listed = revision;
      for (const stored of objects) {
        this.#update(pods, stored);
      }
    }
    this.#pods = pods;
    return listed;
  }

  /** Settles with the first read, and continues until the signal is aborted. A later failure ends up in `problem`. */
  follow(signal: AbortSignal, nowMs: () => number): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    new Informer({
      sleep,
      ...{ source: this.#source, ranges: [this.#range], signal, nowMs },
      list: (round) => this.read(round),
      onUpdate: (update) => this.#apply(update),
      onGap: (gap) => this.#gaps.push(gap),
      onState: (state) => {
        this.problem = state.kind === 'cut' ? `${state.error.message} Retrying …` : undefined;
        if (state.kind === 'live') {
          resolve();
        }
      },
    })
      .run()
      .then(resolve, (error: unknown) => {
        this.problem = explainError(error);
        reject(error);
      });
    return promise;
  }

  #apply(update: ObjectUpdate): void {
    for (const change of update.kind === 'changes' ? update.changes : []) {
      if (change.kind === 'deleted') {
        this.#pods.delete(change.key);
      } else {
        this.#update(this.#pods, change.object);
      }
    }
  }

  #update(pods: Map<ByteString, SelectedPod>, stored: StoredObject): void {
    const read = readObject(this.#range.kind, stored, mergeSelections(podFields, this.#selector.selection));
    const pod = read.object?.tree;
    if (isSelected(read, [this.#selector], this.unchecked)) {
      const [uid, node] = [textAt(pod, 'metadata', 'uid'), textAt(pod, 'spec', 'nodeName')];
      pods.set(stored.key, { name: stored.name, uid, node });
    } else {
      pods.delete(stored.key);
    }
  }
}
