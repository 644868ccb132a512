/**
 * Plays a generated history of changes, undos and other clients' writes against a model. The model knows no revisions:
 * each write leaves a new mark on its key, and an undo puts the old mark back wherever it still finds its change's mark.
 */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type SeededRandom, seededRandom } from '../seeded-random.js';
import { findUndo, type UndoStage } from './stage.js';

/** The object's identity is the mark. */
interface Cell {
  readonly value: string | undefined;
}

/** Writes that are undone together or not at all. An undefined value is a deletion. */
type Unit = readonly (readonly [key: string, value: string | undefined])[];

interface Change {
  readonly undo: string;
  readonly units: readonly (readonly { key: string; before: Cell; after: Cell }[])[];
}

const names = ['1', '2', '3'];
const values = ['x', 'y'];

class History {
  readonly transcript: string[] = [];
  readonly #stage: UndoStage;
  readonly #random: SeededRandom;
  readonly #root: string;
  readonly #keys: readonly string[];
  readonly #cells = new Map<string, Cell>();
  readonly #changes: Change[] = [];

  constructor(stage: UndoStage, seed: number) {
    this.#stage = stage;
    this.#random = seededRandom(seed);
    this.#root = `/${seed}/`;
    this.#keys = names.flatMap((name) => [`${this.#root}a/${name}`, `${this.#root}b/${name}`]);
  }

  async play(steps: number): Promise<void> {
    for (const key of this.#keys.filter(() => this.#random.chance(70))) {
      await this.#write(key, this.#random.pick(values));
    }
    for (let step = 0; step < steps || this.#changes.length > 0; step += 1) {
      const isUndo = step >= steps || (this.#changes.length > 0 && this.#random.chance(25));
      await (isUndo ? this.#undo() : this.#change());
      const expected = this.#keys.map((key) => [key, this.#read(key)]).filter(([, value]) => value);
      assert.deepEqual(await this.#stage.read(this.#root), Object.fromEntries(expected));
      if (this.#random.chance(30)) {
        await this.#interfere();
      }
    }
  }

  #read(key: string): string | undefined {
    return this.#cells.get(key)?.value;
  }

  async #write(key: string, value: string | undefined): Promise<void> {
    this.transcript.push(`another client: ${key} = ${value}`);
    await (value === undefined ? this.#stage.remove(key) : this.#stage.put(key, value));
    this.#cells.set(key, { value });
  }

  /** Most of these changes leave the content as it is. */
  async #interfere(): Promise<void> {
    const recent =
      this.#changes
        .at(-1)
        ?.units.flat()
        .map(({ key }) => key) ?? [];
    const key = this.#random.pick([...this.#keys, ...recent, ...recent, ...recent]);
    const value = this.#read(key);
    const sequences =
      value === undefined
        ? [['x'], ['x', undefined], ['y', undefined]]
        : [[value], [value], [undefined], ['z'], [undefined, value], ['z', value]];
    for (const each of this.#random.pick<readonly (string | undefined)[]>(sequences)) {
      await this.#write(key, each);
    }
  }

  async #chooseChange(): Promise<readonly [line: string, units: readonly Unit[]]> {
    const [random, key, value] = [this.#random, this.#random.pick(this.#keys), this.#random.pick(values)];
    const [from, to] = random
      .pick([
        ['a/', 'b/'],
        ['b/', 'a/'],
      ])
      .map((name) => this.#root + name);
    const sources = names.filter((name) => this.#read(from + name) !== undefined);
    const copy = (name: string) => [to + name, this.#read(from + name)] as const;
    const dropSame = (writes: Unit) =>
      writes.filter(([each, wanted]) => this.#read(each) !== wanted).map((write) => [write]);
    switch (random.pick(['put', 'put', 'del', 'del --prefix', 'cp', 'mv', 'import'])) {
      case 'put':
        return [`put ${key} ${value}`, dropSame([[key, value]])];
      case 'del':
        return [`del ${key}`, dropSame([[key, undefined]])];
      case 'del --prefix':
        return [`del ${from} --prefix`, sources.map((name) => [[from + name, undefined]])];
      case 'cp':
        return [`cp ${from} ${to} --prefix --overwrite`, dropSame(sources.map(copy))];
      case 'mv':
        return [
          `mv ${from} ${to} --prefix --overwrite`,
          sources.map((name) => [[from + name, undefined], copy(name)]),
        ];
      default: {
        const writes = names.map((name) => [from + name, random.pick(values)] as const);
        const kvs = writes.map(([each, wanted]) => ({ key: btoa(each), value: btoa(wanted) }));
        const file = join(this.#stage.directory, `${this.transcript.length}.json`);
        await writeFile(file, JSON.stringify({ header: { revision: 1 }, count: kvs.length, kvs }));
        return [`import ${file}`, dropSame(writes)];
      }
    }
  }

  async #change(): Promise<void> {
    const [line, writes] = await this.#chooseChange();
    if (writes.length === 0) {
      return;
    }
    const said = await this.#stage.run(`${line} --yes`);
    this.transcript.push(line);
    const units = writes.map((unit) =>
      unit.map(([key, value]) => ({
        key,
        before: this.#cells.get(key) ?? { value: undefined },
        after: { value },
      })),
    );
    for (const { key, after } of units.flat()) {
      this.#cells.set(key, after);
    }
    this.#changes.push({ undo: findUndo(said) ?? assert.fail(said), units });
  }

  async #undo(): Promise<void> {
    const { undo, units } = this.#changes.at(-1) ?? assert.fail();
    const atPrompt = async () => (this.#random.chance(40) ? this.#interfere() : undefined);
    this.transcript.push(undo);
    this.transcript.push(await this.#stage.run(undo, { atPrompt }));
    this.#changes.pop();
    const intact = units.filter((unit) => unit.every(({ key, after }) => this.#cells.get(key) === after));
    for (const { key, before } of intact.flat()) {
      this.#cells.set(key, before);
    }
  }
}

export async function playHistory(stage: UndoStage, seed: number, steps: number): Promise<void> {
  const history = new History(stage, seed);
  await history.play(steps).catch((cause: unknown) => {
    throw new Error(`TEST_SEED=${seed}: ${cause}\n${history.transcript.join('\n')}`, { cause });
  });
}
