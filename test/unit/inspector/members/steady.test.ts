/** The pace of the probes while a healthy cluster takes writes, and nobody presses a key. */

import assert from 'node:assert/strict';
import type { CallOptions } from '../../../../source/etcd/client/api.js';
import { EtcdError } from '../../../../source/etcd/client/errors.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import type { FakeCluster } from '../../../support/inspector/fake-cluster.js';
import { type Screen, startMs, withScreen } from '../../../support/inspector/harness.js';
import { troubledCluster } from '../../../support/inspector/troubled-cluster.js';
import { test } from '../../../support/untimed-test.js';

/** A probe waits this long for the read that might replace it. */
const stepMs = 50;

/** An idle inspector on a cluster that gets at least one write a second. */
class Session {
  isWritten = true;
  readonly #screen: Screen;
  readonly #client: FakeClient;

  constructor(screen: Screen, client: FakeClient) {
    [this.#screen, this.#client] = [screen, client];
  }

  get probes(): number {
    return this.#screen.inspector.runtime.getState().members.evidence?.history.probes ?? 0;
  }

  async run(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= 1_000) {
      await this.#screen.advance(Math.min(leftMs, 1_000));
      if (this.isWritten) {
        this.#client.write('/counter', `${leftMs}`, this.#screen.clock.nowMs());
      }
    }
  }

  async countProbes(ms: number): Promise<number> {
    const before = this.probes;
    await this.run(ms);
    return this.probes - before;
  }

  /** Returns the time until the top line matches. Infinite after 12 s. */
  async timeUntil(pattern: RegExp): Promise<number> {
    for (let ms = 0; ms < 12_000; ms += stepMs) {
      if (pattern.test(this.#screen.lines[0] ?? '')) {
        return ms;
      }
      await this.run(stepMs);
    }
    return Infinity;
  }

  /** Fails a request after its timeout, as a frozen member does. */
  hang(options: CallOptions | undefined): Promise<never> {
    return new Promise((_, reject) => {
      const error = new EtcdError('timeout', 'The member did not respond in time.', 'deadline exceeded');
      this.#screen.clock.after(options?.timeoutMs ?? 5_000, () => reject(error));
    });
  }

  freeze(name: string): void {
    const endpoint = demoCluster.members.find((member) => member.name === name)?.endpoint;
    const { status } = this.#client.maintenance;
    this.#client.maintenance.status = (options) =>
      options?.endpoint === endpoint ? this.hang(options) : status(options);
  }

  /** Freezes both followers. The leader still serves its status and serializable reads. */
  loseQuorum(): void {
    this.isWritten = false;
    this.freeze('m1');
    this.freeze('m3');
    const { range } = this.#client.kv;
    this.#client.kv.range = (request, options) =>
      request.serializable === true ? range(request, options) : this.hang(options);
  }
}

/** `use` begins right after a probe. */
async function withSession(
  use: (session: Session, screen: Screen, client: FakeClient) => Promise<void>,
  cluster: FakeCluster = demoCluster,
): Promise<void> {
  const client = new FakeClient(cluster).up();
  await withScreen({ client, columns: 120 }, async (screen) => {
    const session = new Session(screen, client);
    await session.run(22_000);
    while ((await session.countProbes(1_000)) === 0) {}
    await use(session, screen, client);
  });
}

test('a healthy cluster that takes writes is probed every six seconds, and every two again after a key', () =>
  withSession(async (session, screen) => {
    assert.equal(await session.countProbes(18_000), 3);
    assert.doesNotMatch(screen.frame, /stale/u);
    await screen.press('home');
    assert.equal(await session.countProbes(6_000), 3);
  }));

test('a cluster with a problem is probed every two seconds', () =>
  withSession(
    async (session) => assert.equal(await session.countProbes(6_000), 3),
    troubledCluster(startMs),
  ));

test('the probes resume when the writes stop', () =>
  withSession(async (session) => {
    await session.run(1_500);
    session.isWritten = false;
    // The first read still finds the last writes.
    assert.equal(await session.countProbes(2_500), 1);
    assert.equal(await session.countProbes(4_000), 2);
  }));

test('a new term is probed at once', () =>
  withSession(async (session, _, { store }) => {
    const header = store.header.bind(store);
    store.header = (id) => ({ ...header(id), raftTerm: demoCluster.term + 1 });
    assert.equal(await session.countProbes(2_000), 1);
  }));

test('a request for a refresh is not skipped, even if it comes during the read', () =>
  withSession(async (session, { inspector }, { kv }) => {
    const { range } = kv;
    kv.range = (request, options) => {
      kv.range = range;
      inspector.runtime.dispatch({ to: 'members', event: { type: 'refresh-members' } });
      return range(request, options);
    };
    assert.equal(await session.countProbes(3_000), 1);
  }));

for (const afterMs of [0, 3_900]) {
  test(`a quorum that is lost ${afterMs} ms after a probe shows within 50 ms of its time on a screen in use`, async () => {
    const timesMs: number[] = [];
    for (const isUsed of [false, true]) {
      await withSession(async (session, screen) => {
        if (isUsed) {
          await screen.press('home');
        }
        await session.run(afterMs);
        session.loseQuorum();
        timesMs.push(await session.timeUntil(/quorum/u));
      });
    }
    const [idleMs = Infinity, usedMs = 0] = timesMs;
    assert.ok(usedMs <= 6_000 && idleMs <= usedMs + stepMs, `${idleMs} ms when idle, ${usedMs} ms in use`);
  });
}

test('a follower that freezes right after a probe shows within ten seconds', () =>
  withSession(async (session) => {
    session.freeze('m3');
    await session.run(6_000);
    const ms = 6_000 + (await session.timeUntil(/m3/u));
    assert.ok(ms <= 10_000, `${ms} ms`);
  }));
