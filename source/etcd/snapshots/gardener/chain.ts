import { formatNumber } from '../../../base/text/quantities.js';
import { compareParts, type PartName } from './part-name.js';

/** A full snapshot with the deltas up to the next full snapshot, in order. */
export interface Chain<Part extends PartName> {
  readonly full: Part;
  readonly deltas: readonly Part[];
}

/** @returns the chains, the newest first, and the deltas that have no full snapshot before them */
export function groupChains<Part extends PartName>(
  parts: readonly Part[],
): { readonly chains: readonly Chain<Part>[]; readonly orphans: readonly Part[] } {
  const chains: { full: Part; deltas: Part[] }[] = [];
  const orphans: Part[] = [];
  for (const part of parts.toSorted(compareParts)) {
    if (part.isFull) {
      chains.push({ full: part, deltas: [] });
    } else {
      (chains.at(-1)?.deltas ?? orphans).push(part);
    }
  }
  return { chains: chains.toReversed(), orphans };
}

/** The part of a chain that can be merged. */
export interface Route<Part> {
  /** The first delta of a step continues the steps before it. It also has all revisions of the others in its step. */
  readonly steps: readonly (readonly [Part, ...Part[]])[];
  /** Naming this part opens these steps. */
  readonly last: Part;
  readonly revision: number;
  /** A clause that says why later revisions cannot be reached. */
  readonly broken: string | undefined;
}

/**
 * Follows the deltas by their names, up to a gap. They may overlap, as they do after a change of leader.
 * @param damage clauses about the deltas that cannot be used
 * @param fullRevision the revision that the full snapshot really has, if it was read
 */
export function findRoute<Part extends PartName>(
  { full, deltas }: Chain<Part>,
  damage: ReadonlyMap<Part, string>,
  fullRevision = full.lastRevision,
): Route<Part> {
  const steps: [Part, ...Part[]][] = [];
  const ahead: Part[] = [];
  let revision = fullRevision;
  for (const delta of deltas.filter((each) => !damage.has(each))) {
    if (delta.firstRevision > revision + 1) {
      ahead.push(delta);
    } else {
      steps.push([delta, ...ahead.splice(0)]);
      revision = Math.max(revision, delta.lastRevision);
    }
  }
  const [next] = deltas
    .filter(({ lastRevision }) => lastRevision > revision)
    .toSorted((a, b) => a.firstRevision - b.firstRevision);
  const broken =
    next && (next.firstRevision > revision + 1 ? describeGap(revision + 1, next) : damage.get(next));
  return { steps, last: steps.at(-1)?.[0] ?? full, revision, broken };
}

function describeGap(from: number, { name, firstRevision }: PartName): string {
  return firstRevision === from + 1
    ? `revision ${formatNumber(from)} is missing before ${name}`
    : `revisions ${formatNumber(from)} to ${formatNumber(firstRevision - 1)} are missing before ${name}`;
}
