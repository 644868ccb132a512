import { type Access, BlockCache, pageWithin } from './block-cache.js';
import type { Meta } from './format.js';
import type { Page } from './page.js';
import { readNewestMeta, readTreePage } from './pages.js';
import type { ReadAt } from './read-at.js';
import type { FilePart, PageReading } from './reading.js';

/** Reads the pages of a file, according to its newest valid meta page. */
export class PageSource {
  readonly meta: Meta;
  readonly source: ReadAt;
  readonly #blocks: BlockCache<Promise<Uint8Array>>;

  private constructor(source: ReadAt, meta: Meta, access?: Access) {
    this.source = source;
    this.#blocks = new BlockCache((offset, length) => source.read(offset, length), access);
    this.meta = meta;
  }

  /** @throws CorruptDatabaseError */
  static async open(source: ReadAt, access?: Access): Promise<PageSource> {
    const meta = await finish(readNewestMeta(source.size), ({ offset, length }) =>
      source.read(offset, length),
    );
    return new PageSource(source, meta, access);
  }

  /** Reads a leaf or branch page. @throws CorruptDatabaseError */
  readTreePage(id: number): Promise<Page> {
    return this.run(readTreePage(this.meta, id));
  }

  run<T>(reading: PageReading<T>): Promise<T> {
    return finish(reading, (part) =>
      part.isPage ? this.#readPage(part) : this.source.read(part.offset, part.length),
    );
  }

  async #readPage(part: FilePart): Promise<Uint8Array> {
    try {
      return pageWithin(await this.#blocks.find(part.offset), part);
    } catch (error) {
      this.#blocks.forget(part.offset);
      throw error;
    }
  }
}

async function finish<T>(reading: PageReading<T>, read: (part: FilePart) => Promise<Uint8Array>): Promise<T> {
  let step = reading.next();
  while (step.done !== true) {
    step = reading.next(await read(step.value));
  }
  return step.value;
}
