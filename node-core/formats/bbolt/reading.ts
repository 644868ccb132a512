/** A part of a file. */
export interface FilePart {
  readonly offset: number;
  readonly length: number;
  /** True for a single page. Other pages near it are often needed next. */
  readonly isPage: boolean;
}

/**
 * Work that reads a file in steps: it yields the part that it needs next, and gets the bytes, fewer at the
 * end of the file. The same code can thus read synchronously or asynchronously.
 */
export type PageReading<T> = Generator<FilePart, T, Uint8Array>;
