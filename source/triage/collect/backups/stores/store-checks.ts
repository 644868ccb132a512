import { explainError } from '../../../../base/errors/explain-error.js';
import { duration, hexId, minuteMs } from '../../../../base/text/quantities.js';
import { formatS3Url, type S3Location } from '../../../../etcd/s3/location.js';
import { observe } from '../../../../host/observe.js';
import { collectGaps } from '../../../../host/probe-budget.js';
import { findValue } from '../../../../host/probe-result.js';
import type { StoreEvidence } from '../../../evidence/backups/stores.js';
import type { ClusterEvidence } from '../../../evidence/cluster/evidence.js';
import { findRespondingMembers } from '../../../evidence/cluster/responding-members.js';
import { findHostEtcd, findLocal } from '../../../evidence/host/own-member.js';
import type { LocalEvidence } from '../local-evidence.js';
import { type KnownStore, listKnownStores, nameStore } from './known-stores.js';
import type { StorePorts, StoreRequest } from './read-store.js';
import { StoreMemory } from './store-memory.js';

interface StoreCheckOptions extends StorePorts {
  readonly local: LocalEvidence;
  /** A store that the operator has named for this run. */
  readonly named?: S3Location | undefined;
  /** The time after which a store counts as unreachable. */
  readonly budgetMs?: number;
}

const defaultBudgetMs = 30_000;
/** The age at which a store is asked again. Requests cost money, and few clusters are saved more often. */
const resultAgeMaxMs = 15 * minuteMs;
/** The age at which a store is asked again after a failure. The files are read again at this age, too. */
const retryAgeMs = minuteMs;
/** The age at which a store is asked again when the operator refreshes, or when a connection flaps. */
const refreshAgeMs = 10_000;

interface StartOptions {
  /** True if the operator wants a fresh result. */
  readonly isNow?: boolean;
  /** Called when `evidence` has a store's response, or its failure. */
  readonly onResult?: () => void;
}

interface Check {
  readonly evidence: StoreEvidence;
  /** Undefined if it was not asked. */
  readonly askedAtMs?: number;
}

const describeUnasked = ({ name, uploader, isMain }: KnownStore, kind: 'unmatched' | 'not-asked'): Check => ({
  evidence: { name, uploader, isMain, state: { kind }, contents: undefined },
});

const findAgeMax = ({ evidence }: Check, isNow: boolean): number =>
  isNow ? refreshAgeMs : 'reason' in evidence.state ? retryAgeMs : resultAgeMaxMs;

/** Compares the name, because the error's module is loaded only on hosts that upload. */
const toFailure = (error: unknown): StoreEvidence['state'] =>
  error instanceof Error && error.name === 'NoUploadError'
    ? { kind: 'unusable', reason: error.message }
    : { kind: 'failed', reason: explainError(error), isLate: false };

/**
 * Asks the stores of a cluster in the background, because etcd's verdict must not depend on S3. It keeps their last
 * results, so that a warning does not end because a store is down.
 */
export class StoreChecks {
  readonly #options: StoreCheckOptions;
  readonly #memory: StoreMemory;
  readonly #running = new Set<Promise<void>>();
  #checks = new Map<string, Check>();
  #onResult: StartOptions['onResult'];
  #listedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: StoreCheckOptions) {
    this.#options = options;
    this.#memory = new StoreMemory(options.environment);
  }

  get evidence(): readonly StoreEvidence[] {
    return [...this.#checks.values()].map(({ evidence }) => evidence);
  }

  /** Reads which stores there are, and begins to ask the stores that are due. It waits for none, and never rejects. */
  async start(evidence: ClusterEvidence, { isNow = false, onResult }: StartOptions = {}): Promise<void> {
    if (isNow || evidence.probedAtMs - this.#listedAtMs >= retryAgeMs) {
      this.#onResult = onResult;
      this.#listedAtMs = evidence.probedAtMs;
      await observe('listing the stores', this.#startDue(evidence, isNow), this.#options.budgetMs);
    }
  }

  /** Waits until each store has responded, or its budget has ended. */
  async finish(): Promise<void> {
    await Promise.all(this.#running);
  }

  async #startDue(evidence: ClusterEvidence, isNow: boolean): Promise<void> {
    const { environment, local, named, nowMs } = this.#options;
    const [known, choice] = await Promise.all([local.findKnown(evidence), this.#memory.readChoice()]);
    const { isReplaced, isEarlier, ...owner } = await local.findBackupOwner(evidence, known);
    const id = owner.cluster.clusterId;
    const clusterId = id === undefined ? undefined : hexId(id);
    const namedUrl = named && nameStore(formatS3Url(named));
    const urls = [namedUrl, known?.store];
    const etcd = findHostEtcd(evidence);
    const stores = await listKnownStores({ environment, etcd, urls, clusterId });
    const unmatched =
      etcd === undefined && choice === 'on'
        ? await listKnownStores({ environment, etcd: findLocal(evidence)?.etcd, urls: [], clusterId })
        : [];
    const hasEtcd = findRespondingMembers(evidence).length > 0;
    const before = this.#checks;
    this.#checks = new Map(unmatched.map((store) => [store.name, describeUnasked(store, 'unmatched')]));
    for (const store of stores) {
      const { name, uploader, isMain, contents, isGiven } = store;
      const request = { clusterId, owner, isReplaced, isEarlier, etcd, hasEtcd, isNamed: name === namedUrl };
      const check = before.get(name);
      if (name !== namedUrl && (choice ?? (isGiven ? 'on' : 'off')) === 'off') {
        this.#checks.set(name, describeUnasked(store, 'not-asked'));
      } else if (check?.askedAtMs === undefined) {
        this.#ask(store, { name, uploader, isMain, state: { kind: 'pending' }, contents }, request);
      } else if (nowMs() - check.askedAtMs >= findAgeMax(check, isNow)) {
        this.#ask(store, check.evidence, request);
      } else {
        this.#checks.set(name, check);
      }
    }
  }

  #ask(store: KnownStore, meanwhile: StoreEvidence, request: StoreRequest): void {
    const check = { evidence: meanwhile, askedAtMs: this.#options.nowMs() };
    this.#checks.set(store.name, check);
    const running = this.#read(store, request).then((result) => {
      this.#running.delete(running);
      if (this.#checks.get(store.name) === check) {
        this.#checks.set(store.name, { ...check, evidence: { ...meanwhile, ...result } });
        this.#onResult?.();
      }
    });
    this.#running.add(running);
  }

  async #read(store: KnownStore, request: StoreRequest): Promise<Partial<StoreEvidence>> {
    const { budgetMs = defaultBudgetMs } = this.#options;
    const ended = new AbortController();
    const signal = AbortSignal.any([this.#options.signal, ended.signal]);
    const reading = import('./read-store.js')
      .then(({ readStore }) => readStore(store, request, { ...this.#options, signal }))
      .catch(toFailure);
    // The timer decides, because a lookup in DNS does not end with the signal.
    const late = {
      kind: 'failed',
      reason: `it was not read in ${duration(budgetMs)}`,
      isLate: true,
    } as const;
    // The budget is not scaled, because a repeated examination already passes a larger one.
    const { value } = await collectGaps(() => observe('reading the store', reading, budgetMs), 1);
    const result = findValue(value) ?? late;
    ended.abort();
    if ('kind' in result) {
      return { state: result };
    }
    await observe('saving the result', this.#memory.saveContents(store.name, result));
    return { state: { kind: 'read' }, contents: result };
  }
}
