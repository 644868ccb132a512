import { CorruptDatabaseError } from './errors.js';
import type { Meta } from './format.js';
import type { Page } from './page.js';
import { requireInFile } from './pages.js';

/** The pages of a tree that are equally far from its root, in key order. */
export class Level {
  readonly ids: Float64Array;
  readonly #parents: readonly Page[];
  /** The place of each page's parent, and the element there that leads to the page. */
  readonly #parentOf: Uint32Array;
  readonly #elementOf: Uint16Array;

  private constructor(parents: readonly Page[], count: number) {
    this.#parents = parents;
    this.ids = new Float64Array(count);
    this.#parentOf = new Uint32Array(count);
    this.#elementOf = new Uint16Array(count);
  }

  static ofRoot(id: number): Level {
    const level = new Level([], 1);
    level.ids[0] = id;
    return level;
  }

  /** @param parents all pages of the level above, in key order */
  static below(parents: readonly Page[], { highWater }: Meta): Level {
    const count = parents.reduce((sum, parent) => sum + parent.count, 0);
    if (count < parents.length || count > highWater) {
      throw new CorruptDatabaseError(parents[0]?.id ?? 0, `there are ${count} pages on the level below it`);
    }
    const level = new Level(parents, count);
    let place = 0;
    for (const [at, parent] of parents.entries()) {
      for (let element = 0; element < parent.count; element += 1) {
        level.ids[place] = parent.child(element);
        level.#parentOf[place] = at;
        level.#elementOf[place] = element;
        place += 1;
      }
    }
    return level;
  }

  /**
   * Checks that the keys of a page are between two keys of the level above, which also shows that these two are in order.
   * @throws CorruptDatabaseError
   */
  requireOrder(page: Page, place: number): void {
    const parent = this.#parents[this.#parentOf[place] ?? 0];
    const element = this.#elementOf[place] ?? 0;
    if (parent === undefined) {
      return;
    }
    const isEmpty = page.count === 0;
    if (!isEmpty && parent.compareKey(element, page, 0) > 0) {
      throw new CorruptDatabaseError(page.id, 'its first key belongs on the previous page');
    }
    const next = place + 1 < this.ids.length ? this.#parents[this.#parentOf[place + 1] ?? 0] : undefined;
    const last = isEmpty ? parent : page;
    const lastIndex = isEmpty ? element : page.count - 1;
    if (next !== undefined && last.compareKey(lastIndex, next, this.#elementOf[place + 1] ?? 0) >= 0) {
      throw new CorruptDatabaseError(page.id, 'its last key belongs on the next page');
    }
  }
}

/** Returns for each page of the file its place in the level plus 1, or 0 if it is not in the level. */
function placePages(ids: Float64Array, meta: Meta): Int32Array {
  const places = new Int32Array(meta.highWater);
  for (let place = 0; place < ids.length; place += 1) {
    const id = ids[place] ?? 0;
    requireInFile(meta, id);
    if (places[id] !== 0) {
      throw new CorruptDatabaseError(id, 'it is in the tree twice');
    }
    places[id] = place + 1;
  }
  return places;
}

/** Returns the places of a level's pages in the order of the file. */
export function orderPages(ids: Float64Array, meta: Meta): Int32Array {
  const places = placePages(ids, meta);
  const order = new Int32Array(ids.length);
  for (let id = 0, length = 0; length < order.length; id += 1) {
    const place = (places[id] ?? 0) - 1;
    order[length] = place;
    length += Number(place >= 0);
  }
  return order;
}
