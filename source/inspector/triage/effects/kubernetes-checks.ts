import type { Event } from '../../../../proto/generated/mvccpb.js';
import { fromBytes } from '../../../base/bytes/byte-string.js';
import { explainError } from '../../../base/errors/explain-error.js';
import { safeText } from '../../../base/text/safe-text.js';
import type { WritersCheck } from '../../../keyspace/history/timeline/timeline.js';
import { registrySign } from '../../../kubernetes/codec/registry-children.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { findObjectsRoot } from '../../../kubernetes/objects/find-root.js';
import type { HistoryGap } from '../../../kubernetes/objects/history-gap.js';
import { Informer } from '../../../kubernetes/objects/informer.js';
import type { ClusterEvidence } from '../../../triage/evidence/cluster/evidence.js';
import { isSilent } from '../../../triage/evidence/cluster/responding-members.js';
import type { KubernetesCheck } from '../../../triage/result/kubernetes-check.js';
import { changeFeed } from '../../effects/change-feed.js';
import { perSession } from '../../effects/per-session.js';
import type { Services } from '../../effects/services.js';
import { createSleep } from '../../effects/sleep.js';
import type { FollowedKubernetes } from './followed-kubernetes.js';

/** The pause after a check that failed. A user who may not read the registry fails each time. */
const retryMs = 60_000;
/** A master without objects is in trouble, so its host is examined often. */
const masterAgeMaxMs = 3_000;

const findNoObjects = (): Promise<undefined> => Promise.resolve(undefined);

/** Finds out whether an API server keeps its objects in this etcd, and has them followed if so. */
class KubernetesChecks {
  readonly #services: Services;
  readonly #signs: readonly string[];
  #report: (check: KubernetesCheck) => void = () => {};
  #etcd: ClusterEvidence | undefined;
  #ignored: readonly string[] = [];
  #followed: FollowedKubernetes | undefined;
  /** Set if the last search found no objects or failed. Repeats its result for the examination of this host. */
  #replaySearch: (() => Promise<undefined>) | undefined;
  #askHostAtMs = 0;
  /** Ends the search, the following, or the wait for a Kubernetes. */
  #ending = new AbortController();
  /** Undefined for a file. */
  #informer: Informer | undefined;
  /** True from a gap until the informer searches again. */
  #isBackingOff = false;
  #searchAtMs = 0;
  #isFound = false;
  #isAskingHost = false;
  #writers: WritersCheck | undefined;

  constructor(services: Services) {
    this.#services = services;
    this.#signs = likelyRoots(services.registryRoot).map(registrySign);
  }

  /** Takes the evidence of a probe. Probes set the pace, so that Kubernetes needs no timer of its own. */
  follow(etcd: ClusterEvidence, ignored: readonly string[], report: (check: KubernetesCheck) => void): void {
    const wasSilent = this.#isEtcdSilent();
    [this.#etcd, this.#ignored, this.#report] = [etcd, ignored, report];
    if (this.#isEtcdSilent()) {
      void this.#askHost(etcd);
    } else if (this.#followed !== undefined) {
      this.#followed.update(etcd, wasSilent);
    } else if (!this.#isBackingOff && (wasSilent || this.#services.nowMs() >= this.#searchAtMs)) {
      this.#start(etcd);
    } else if (this.#replaySearch !== undefined && this.#services.nowMs() >= this.#askHostAtMs) {
      void this.#askHost(etcd);
    }
  }

  checkAgain(): void {
    if (this.#etcd !== undefined) {
      void (this.#isEtcdSilent() ? this.#askHost(this.#etcd) : this.#start(this.#etcd));
    }
  }

  /** Records what the WAL has shown, once the user has asked for the past. */
  noteWriters(writers: WritersCheck): void {
    this.#writers = writers;
    this.#followed?.judgeAgain();
  }

  #isEtcdSilent(): boolean {
    return this.#etcd !== undefined && this.#services.isFile !== true && isSilent(this.#etcd);
  }

  #start(etcd: ClusterEvidence): void {
    const services = this.#services;
    this.#ending.abort();
    this.#ending = new AbortController();
    const signal = AbortSignal.any([this.#ending.signal, services.signal]);
    if (services.isFile === true) {
      void this.#search(etcd, signal);
      return;
    }
    this.#informer = new Informer({
      ...{ source: services.client, feed: changeFeed(services), signal },
      // Each kind is read at a revision of its own. Kubernetes may also have come or gone with a gap.
      list: (round) => this.#search(this.#etcd ?? etcd, round).then(() => 0),
      onEvents: ({ events }) => this.#takeEvents(events),
      onGap: (gap) => this.#dropVerdict(gap),
      nowMs: () => services.nowMs(),
      sleep: createSleep(services),
    });
    void this.#informer.run();
  }

  #dropVerdict({ kind }: HistoryGap): void {
    [this.#followed, this.#replaySearch, this.#isBackingOff] = [undefined, undefined, true];
    this.#writers = kind === 'broken' ? undefined : this.#writers;
    if (this.#isFound && !this.#isEtcdSilent()) {
      this.#report({ kind: 'reading', dropsVerdict: true });
    }
  }

  /** Reports its own failure, after which a probe starts the next search. */
  async #search(etcd: ClusterEvidence, round: AbortSignal): Promise<void> {
    const { client, registryRoot } = this.#services;
    [this.#followed, this.#replaySearch, this.#isBackingOff] = [undefined, undefined, false];
    this.#searchAtMs = Infinity;
    const failed = new AbortController();
    const signal = AbortSignal.any([round, failed.signal]);
    const report = (check: KubernetesCheck): void => {
      if (!signal.aborted && !this.#isEtcdSilent()) {
        this.#report(check);
      }
    };
    // A master is examined without objects, too.
    const endSearch = (check: KubernetesCheck, replay: () => Promise<undefined>): void => {
      if (etcd.host?.isSource === true && !signal.aborted) {
        [this.#replaySearch, this.#askHostAtMs] = [replay, 0];
        void this.#askHost(this.#etcd ?? etcd);
      } else {
        report(check);
      }
    };
    const fail = (error: unknown): void => {
      if (!signal.aborted) {
        endSearch(this.#describeFailure(error), () => Promise.reject(error));
        failed.abort();
        [this.#followed, this.#searchAtMs] = [undefined, this.#services.nowMs() + retryMs];
      }
    };
    try {
      const root = await findObjectsRoot(client, likelyRoots(registryRoot), signal);
      signal.throwIfAborted();
      this.#isFound = root !== undefined;
      if (root === undefined) {
        endSearch({ kind: 'absent' }, findNoObjects);
        return;
      }
      report({ kind: 'reading' });
      const { FollowedKubernetes } = await import('./followed-kubernetes.js');
      signal.throwIfAborted();
      const owner = {
        signal,
        ignored: this.#ignored,
        report,
        fail,
        getCutSinceMs: () => this.#informer?.cutSinceMs,
        getWriters: () => this.#writers,
      };
      this.#followed = new FollowedKubernetes(this.#services, root, this.#etcd ?? etcd, owner);
      await this.#followed.begin();
    } catch (error) {
      fail(error);
    }
  }

  #describeFailure(error: unknown): KubernetesCheck {
    return { kind: 'failed', message: safeText(explainError(error)), isFound: this.#isFound };
  }

  #takeEvents(events: readonly Event[]): void {
    if (this.#isFound) {
      this.#followed?.takeEvents(events);
      return;
    }
    // An API server may be started on this etcd later.
    const isSign = (key: string): boolean => this.#signs.some((sign) => key.startsWith(sign));
    if (events.some(({ kv }) => kv?.version === 1 && isSign(fromBytes(kv.key)))) {
      this.#searchAtMs = 0;
    }
  }

  async #askHost(etcd: ClusterEvidence): Promise<void> {
    if (this.#isAskingHost) {
      return;
    }
    this.#isAskingHost = true;
    const [wasSilent, replay] = [this.#isEtcdSilent(), this.#replaySearch];
    const ports = { openObjects: replay ?? findNoObjects, isExpected: this.#isFound };
    const check = await import('./host-ports.js')
      .then(({ checkWithoutObjects }) => checkWithoutObjects(this.#services, etcd, ports, this.#ignored))
      .catch((error: unknown) => this.#describeFailure(error));
    this.#isAskingHost = false;
    const isCurrent = wasSilent === this.#isEtcdSilent() && replay === this.#replaySearch;
    if (!this.#services.signal.aborted && isCurrent) {
      this.#askHostAtMs = this.#services.nowMs() + (check.kind === 'judged' ? masterAgeMaxMs : retryMs);
      this.#report(check);
    }
  }
}

export const getKubernetesChecks = perSession((services) => new KubernetesChecks(services));
