/** Decides which tests a commit runs first. It needs no record of earlier runs, so each machine makes the same choice. */
import { hash } from 'node:crypto';

/** Returns a number below 2^31 that depends only on the commit and the name. */
export function drawNumber(commit: string, name: string): number {
  return hash('sha256', `${commit} ${name}`, 'buffer').readUInt32BE() >>> 1;
}

interface Rotating {
  readonly name: string;
  /** True if one of the latest commits has edited it. */
  readonly isEdited: boolean;
}

/** Puts the edited items first. In both groups, each order is as likely as any other. */
export function rotate<Item extends Rotating>(items: readonly Item[], commit: string): Item[] {
  return items
    .map((item) => ({ item, rank: drawNumber(commit, item.name) }))
    .sort((one, other) => Number(other.item.isEdited) - Number(one.item.isEdited) || one.rank - other.rank)
    .map(({ item }) => item);
}
