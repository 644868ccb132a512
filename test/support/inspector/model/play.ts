/** Plays rounds of writes, key presses and one fault on the whole inspector, and judges only its screen and the store. */

import assert from 'node:assert/strict';
import { errorMessage } from '../../../../node-core/shared/error-message.js';
import { text } from '../../etcd/connect.js';
import { type SeededRandom, seededRandom } from '../../seeded-random.js';
import { Cluster } from './cluster.js';
import { hasDialog, readBox, readHeader, readTree } from './frame.js';
import { keys, Operator } from './operator.js';
import type { Server } from './servers.js';
import { type Backup, Store, type Write } from './store.js';
import { findUnmarkedBox, keysView, type View, views } from './views.js';
import {
  assertTrueLog,
  breakNotice,
  doubtNotice,
  findPastFault,
  hiddenWord,
  type Outage,
  showsWrite,
} from './watch-log.js';
import { markKey, plainKeys, Workload } from './workload.js';

export type Fault = 'no fault' | 'cut' | 'failover' | 'restore' | 'twin' | 'compacted twin';

const breaks: readonly Fault[] = ['restore', 'twin', 'compacted twin'];

function drawFaults(random: SeededRandom, members: number): readonly Fault[] {
  const faults: Fault[] = ['cut', members > 1 || random.chance(30) ? 'failover' : 'no fault'];
  return faults.toSpliced(random.below(3), 0, random.pick(breaks));
}

/**
 * The seed decides every step, but not the timing. Returns the steps.
 * @param faults one for each round, in place of the three that the seed draws
 */
export async function playSeed(
  server: Server,
  seed: number,
  faults?: readonly Fault[],
): Promise<readonly string[]> {
  const random = seededRandom(seed);
  const cluster = new Cluster(server);
  try {
    await cluster.found(random.chance(20) ? 3 : 1);
    const store = new Store(cluster);
    const workload = new Workload(store, random);
    await workload.fill();
    const drawn = drawFaults(random, cluster.endpoints.length);
    return await new Play(
      { random, openings: seededRandom(seed + 1), cluster, store, workload },
      await store.backUp(),
    ).run(faults ?? drawn);
  } finally {
    await cluster.stop();
  }
}

interface World {
  readonly random: SeededRandom;
  /** Decides when a second inspector opens. */
  readonly openings: SeededRandom;
  readonly cluster: Cluster;
  readonly store: Store;
  readonly workload: Workload;
}

class Play {
  readonly #world: World;
  readonly #operator: Operator;
  readonly #steps: string[] = [];
  /** Older than the last write that the screen has shown, so that its restore is always a break. */
  #backup: Backup;
  /** The value of the write that ended the last round. */
  #mark = '';
  #isWritable = false;
  #hasBroken = false;
  /** An inspector that has opened during this round. */
  #late: Operator | undefined;

  constructor(world: World, backup: Backup) {
    this.#world = world;
    this.#backup = backup;
    this.#operator = new Operator(world.cluster.endpoints, world.cluster.directory);
  }

  async run(faults: readonly Fault[]): Promise<readonly string[]> {
    const operator = this.#operator;
    try {
      await operator.see(/7:?Objects/u);
      await operator.command('pods');
      await operator.see(/╭ Objects/u);
      await operator.command(`key ${markKey}`);
      await operator.press('3', '/', `!${hiddenWord}`, keys.enter);
      await operator.see(/watching from/u);
      await this.#markLog();
      for (const fault of faults) {
        await this.#playRound(fault);
      }
      return this.#steps;
    } catch (cause) {
      throw new Error(`${errorMessage(cause)}\nafter: ${this.#steps.join(', ')}\n${operator.frame}`, {
        cause,
      });
    } finally {
      await this.#late?.close();
      await operator.close();
    }
  }

  async #playRound(fault: Fault): Promise<void> {
    const [{ random, store }, operator] = [this.#world, this.#operator];
    const deletes = fault === 'no fault' || fault === 'compacted twin' || random.chance(40);
    const view = deletes ? keysView : random.pick(views);
    this.#steps.push(`show ${view.name}`);
    await this.#show(view);
    await operator.press(random.pick([keys.up, keys.down]));
    // Otherwise the fault may meet the first read of the view.
    if (random.chance(70)) {
      await this.#settle(view);
    }
    await this.#change(1 + random.below(2));
    const pending = deletes ? await this.#prepareDeletion() : [];
    const takeSteps = async (count: number) => {
      for (const step of pending.splice(0, count)) {
        await step();
      }
    };
    await takeSteps(random.below(3));
    const outage = await this.#cause(fault, () =>
      deletes ? takeSteps(random.below(2)) : operator.waitUntilRight((frame) => findUnmarkedBox(frame, view)),
    );
    const opening = this.#world.openings.below(3);
    const openLate = (moment: number): void => {
      if (moment === opening) {
        this.#steps.push('open a second inspector');
        this.#late = new Operator(this.#world.cluster.endpoints, this.#world.cluster.directory);
      }
    };
    openLate(0);
    await takeSteps(pending.length);
    await this.#closeDialogs();
    openLate(1);
    if (deletes) {
      await operator.press(...keysView.inputs);
    }
    await this.#change(random.below(2));
    await this.#settle(view);
    for (const other of views.filter((each) => each !== view)) {
      await this.#show(other);
      await this.#settle(other);
    }
    this.#backup = random.chance(50) ? await store.backUp() : this.#backup;
    await operator.press('3');
    const writes = [...store.writes];
    openLate(2);
    const rows = await this.#markLog();
    assertTrueLog(rows, writes, outage);
    await this.#judgeLateLog(rows, writes);
    this.#judgePermission(outage.isBreak || doubtNotice.test(rows.join('\n')));
    if (this.#isWritable && !operator.frame.includes('❯')) {
      await operator.press(keys.delete);
      assert.ok(!hasDialog(operator.frame), 'Del plans a change without a cursor');
    }
  }

  async #show({ name, inputs, boxes }: View): Promise<void> {
    await this.#operator.press(...inputs);
    await this.#operator.see(new RegExp(`╭ ${boxes.at(-1) ?? name} `, 'u'));
  }

  async #change(count: number): Promise<void> {
    for (let done = 0; done < count; done += 1) {
      this.#steps.push(await this.#world.workload.change());
    }
  }

  /** Selects a key. Returns the two steps that delete it, which the operator takes by habit, without reading. */
  async #prepareDeletion(): Promise<(() => Promise<void>)[]> {
    const [{ random, store, workload }, operator] = [this.#world, this.#operator];
    const [key, vanishes] = [random.pick(plainKeys), random.chance(40)];
    if (!this.#isWritable) {
      await operator.command('write');
      await operator.confirm();
      await operator.see(/^.* RW /u);
      this.#isWritable = true;
    }
    this.#steps.push(`select ${key}`);
    await workload.write(key);
    await this.#settle(keysView);
    await operator.command(`key ${key}`);
    await operator.waitUntilRight((frame) =>
      readTree(frame).some((row) => row.path === key && row.text.startsWith('❯'))
        ? undefined
        : `${key} is not selected`,
    );
    store.select(key);
    if (vanishes) {
      this.#steps.push('the selected key vanishes');
      await store.delete(key);
      await operator.advance(random.pick([0, 300, 300]));
    }
    return [
      async () => {
        this.#steps.push('Del');
        await operator.advance(0);
        store.selectIfShown(key, operator.frame);
        await operator.press(keys.delete);
        // The clock almost stands still, so that no check of the plan runs out of time.
        await operator.waitUntilRight(
          (frame) =>
            frame.includes('─ esc cancel ─') && operator.client.connection.kind === 'ready'
              ? 'the plan is not made'
              : undefined,
          20,
        );
      },
      async () => {
        await operator.advance(0);
        if (operator.frame.includes('to confirm')) {
          this.#steps.push('confirm');
          store.allowDeletion();
          await operator.confirm();
        }
      },
    ];
  }

  #closeDialogs(): Promise<void> {
    return this.#operator.waitUntilRight(async (frame) => {
      if (hasDialog(frame) && !frame.includes('─ running')) {
        await this.#operator.press(keys.escape);
      }
      return hasDialog(this.#operator.frame) ? 'a dialog stays open' : undefined;
    }, 150);
  }

  /** @param whileCut runs while no member responds */
  async #cause(fault: Fault, whileCut: () => Promise<void>): Promise<Outage> {
    const [{ random, cluster, store }, operator] = [this.#world, this.#operator];
    const outage = {
      isBreak: breaks.includes(fault),
      isCompacted: random.chance(35) || fault === 'compacted twin',
    };
    const isSingle = cluster.endpoints.length === 1;
    const isCut = fault === 'failover' ? isSingle : fault !== 'no fault';
    this.#steps.push(fault === 'failover' && isSingle ? 'restart' : fault);
    if (isCut) {
      await cluster.cut();
      await operator.see(/^.*no response/u);
      await whileCut();
    }
    if (outage.isBreak) {
      await this.#replaceHistory(fault);
    } else if (fault === 'failover') {
      const { connection } = operator.client;
      await cluster.kill(connection.kind === 'ready' ? connection.endpoint : cluster.endpoints[0]);
      await cluster.startMissing();
    }
    await this.#change(random.below(4));
    if (outage.isCompacted) {
      this.#steps.push(isCut ? 'compact while cut' : 'compact');
      await store.compact();
    }
    if (isCut) {
      await cluster.reconnect();
      await operator.waitUntilRight(() =>
        operator.client.connection.kind === 'ready' ? undefined : 'the client does not reconnect',
      );
    }
    return outage;
  }

  async #replaceHistory(fault: Fault): Promise<void> {
    const { random, store, workload } = this.#world;
    const { revision } = await store.read();
    this.#hasBroken = true;
    await store.replace(fault === 'restore' ? this.#backup : undefined);
    if (fault === 'twin') {
      await workload.fill();
    }
    if (random.chance(50) || fault === 'compacted twin') {
      this.#steps.push('write past the old revision');
      for (let reached = 0; reached <= revision;) {
        reached = await workload.write(`/${hiddenWord}/0`);
      }
    }
    if (fault === 'compacted twin') {
      // All its keys are newer than the old revision, so that no key can prove the break.
      await store.delete(`/${hiddenWord}/`);
      await workload.fill();
    }
  }

  /** A mark of staleness does not pass here, because the cluster responds. The operator reloads only when asked to. */
  #settle(view: View): Promise<void> {
    return this.#operator.waitUntilRight(async (frame) => {
      const read = await this.#world.store.read();
      assert.ok(
        this.#hasBroken || !breakNotice.test(frame),
        'the screen reports a break, but there was none',
      );
      if (readBox(frame, 'Keys').title.includes('press r')) {
        await this.#operator.press('r');
        return 'Keys still asks for a reload';
      }
      return view.findFault(frame, read);
    });
  }

  /** Ends a round with a write, and returns the rows that the Watch log has gained since the last such write. */
  async #markLog(): Promise<readonly string[]> {
    const { store, workload } = this.#world;
    const write = { key: markKey, revision: await workload.write(markKey) };
    const entry = (await store.read()).entries.find(({ key }) => key === markKey) ?? assert.fail();
    const [previous, mark] = [this.#mark, text(entry.value)];
    const readRows = () => readBox(this.#operator.frame, 'Watch').rows;
    await this.#operator.waitUntilRight(() =>
      readRows().some((row) => showsWrite(row, write) && row.includes(mark))
        ? undefined
        : 'the Watch log lacks the newest write',
    );
    this.#mark = mark;
    store.writes.length = 0;
    const rows = readRows();
    return rows.slice(rows.findIndex((row) => row.includes(previous) && !row.includes(`${previous}→`)) + 1);
  }

  async #judgeLateLog(rows: readonly string[], writes: readonly Write[]): Promise<void> {
    const late = this.#late ?? assert.fail();
    await late.see(/1:?Keys/u);
    await late.press('3', '/', `!${hiddenWord}`, keys.enter);
    await late.waitUntilRight((frame) => {
      const fault = findPastFault(readBox(frame, 'Watch').rows, rows, writes, this.#mark);
      return fault && `${fault}\n${frame}`;
    });
    this.#late = undefined;
    await late.close();
  }

  #judgePermission(isUnproven: boolean): void {
    const isWritable = readHeader(this.#operator.frame).includes(' RW ');
    assert.equal(
      isWritable,
      this.#isWritable && !isUnproven,
      ':write must end with a break or a doubt, and only then',
    );
    this.#isWritable = isWritable;
  }
}
