import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { readFlags } from '../../../node-core/shared/bounded-read.js';
import { errorCode } from '../../../node-core/shared/disk-error.js';
import { loadCrypto } from '../../../node-core/shared/lazy-builtins.js';
import { sweepBuffers } from '../../base/heap-bounds.js';
import type { ByteSource } from '../../base/text/json-reader.js';
import { CheckFailure } from '../plans/effects/batch-checks.js';

/** A smaller file stays in memory. */
export const largeFileBytesMin = 32_000_000;
const blockBytes = 1_000_000;

/**
 * A JSON file that is read again in blocks whenever its bytes are needed. Each block must have the hash of its first
 * reading, so a run writes only what its plan has shown.
 */
export class LargeFile implements ByteSource {
  readonly length: number;
  readonly #path: string;
  readonly #hashes: string[] = [];

  private constructor(path: string, length: number) {
    this.#path = path;
    this.length = length;
  }

  /** Returns undefined unless the path names a large regular file with an object in UTF-8. The caller reads any other file whole. */
  static async open(path: string, bytesMax: number, signal?: AbortSignal): Promise<LargeFile | undefined> {
    try {
      const stats = statSync(path);
      if (!stats.isFile() || stats.size < largeFileBytesMin || stats.size > bytesMax) {
        return undefined;
      }
      const file = new LargeFile(path, stats.size);
      const [first, second] = file.#readBlock(0);
      const decoder = new TextDecoder('utf-8', { fatal: true });
      await file.verify(signal, (block) => decoder.decode(block, { stream: true }));
      decoder.decode();
      return first === '{'.charCodeAt(0) && second !== 0 ? file : undefined;
    } catch {
      signal?.throwIfAborted();
      return undefined;
    }
  }

  /** Reads all blocks. @throws CheckFailure if the file has changed */
  async verify(signal: AbortSignal | undefined, visit?: (block: Buffer) => void): Promise<void> {
    for (let index = 0; index * blockBytes < this.length; index += 1) {
      const block = this.#readBlock(index);
      visit?.(block);
      await nextTurn();
      signal?.throwIfAborted();
    }
  }

  /** @throws CheckFailure if the file has changed */
  readAround(offset: number): { readonly start: number; readonly bytes: Buffer } {
    const index = Math.floor(offset / blockBytes);
    return { start: index * blockBytes, bytes: this.#readBlock(index) };
  }

  #readBlock(index: number): Buffer {
    sweepBuffers(blockBytes);
    const block = this.#tryRead(index * blockBytes);
    const hash = block && loadCrypto().hash('sha256', block);
    if (block === undefined || hash === undefined || hash !== (this.#hashes[index] ?? hash)) {
      throw new CheckFailure('the file was changed or removed after it was first read');
    }
    this.#hashes[index] = hash;
    return block;
  }

  /** No descriptor stays open, because nothing ends a plan that the operator abandons. */
  #tryRead(start: number): Buffer | undefined {
    let descriptor: number | undefined;
    try {
      descriptor = openSync(this.#path, readFlags);
      const block = Buffer.allocUnsafe(Math.min(blockBytes, this.length - start));
      const isWhole = readSync(descriptor, block, { position: start }) === block.length;
      return isWhole && fstatSync(descriptor).size === this.length ? block : undefined;
    } catch (error) {
      if (errorCode(error) === undefined) {
        throw error;
      }
      return undefined;
    } finally {
      if (descriptor !== undefined) {
        closeSync(descriptor);
      }
    }
  }
}
