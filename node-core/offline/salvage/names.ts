import { crc32 } from 'node:zlib';
import { KeyNames } from './key-names.js';

/** Numbers leases in the order of their first use. 0 stands for no lease. */
class LeaseNames {
  readonly #leases = [0n];
  readonly #ids = new Map([[0n, 0]]);

  idOf(lease: bigint): number {
    let id = this.#ids.get(lease);
    if (id === undefined) {
      id = this.#leases.push(lease) - 1;
      this.#ids.set(lease, id);
    }
    return id;
  }

  at(id: number): bigint {
    return this.#leases[id] ?? 0n;
  }
}

/** The keys and leases that any file of a salvage mentions, with ids by which tables of numbers refer to them. */
export interface Names {
  readonly keys: KeyNames;
  readonly leases: LeaseNames;
}

export const createNames = (): Names => ({ keys: new KeyNames(), leases: new LeaseNames() });

export const checksumOf = (value: Uint8Array): number => (value.length === 0 ? 0 : crc32(value));

/** Identifies a put by the ids of its key and its lease, and the checksum of its value. */
export const fingerprint = (key: number, checksum: number, lease: number): number =>
  key * 2 ** 32 + ((checksum ^ Math.imul(lease, 0x9e37_79b1)) >>> 0);
