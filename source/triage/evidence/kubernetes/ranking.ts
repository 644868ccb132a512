/** Keeps the first few items of an order, without sorting all of them. */
export class Ranking<Item> {
  readonly items: Item[] = [];
  readonly #max: number;
  readonly #compare: (one: Item, other: Item) => number;

  constructor(max: number, compare: (one: Item, other: Item) => number) {
    this.#max = max;
    this.#compare = compare;
  }

  /** Equal items stay in the order in which they were added. */
  add(item: Item): void {
    const last = this.items[this.#max - 1];
    if (last === undefined || this.#compare(item, last) < 0) {
      const place = this.items.findLastIndex((each) => this.#compare(each, item) <= 0) + 1;
      this.items.splice(place, 0, item);
      this.items.splice(this.#max);
    }
  }
}
