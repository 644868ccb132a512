import type {
  ChangesPage,
  ChangesRequest,
  LoggedChange,
  LoggedRevision,
  LogHistory,
} from '../../../../node-core/offline/history/log-history.js';
import { isInRange, type TrueChange, type Truth } from '../truth.js';
import { compareKeyValues, counters, quote } from './key-values.js';

export interface ChangesVerdict {
  readonly failures: readonly string[];
  readonly revisions: readonly LoggedRevision[];
  readonly holes: ChangesPage['holes'];
  /** The changes of the truth that the history gave. */
  readonly found: ReadonlySet<TrueChange>;
}

/**
 * Compares all pages of a request with the truth.
 * @param baseRevision after it, nothing may be missing or unknown
 */
export async function judgeChanges(
  history: LogHistory,
  truth: Truth,
  request: ChangesRequest,
  baseRevision: number,
): Promise<ChangesVerdict> {
  const pages = await readPages(history, request);
  const revisions = pages.flatMap((page) => page.revisions);
  const holes = pages.flatMap((page) => page.holes);
  const failures = revisions
    .filter(
      ({ revision }, at) =>
        revision <= (revisions[at - 1]?.revision ?? request.fromRevision - 1) ||
        revision > request.toRevision,
    )
    .map(({ revision }) => `revision ${revision} is out of order, or was not asked for`);
  const byRevision = new Map(revisions.map((logged) => [logged.revision, logged]));
  const found = new Set<TrueChange>();
  for (let revision = request.fromRevision; revision <= request.toRevision; revision += 1) {
    const real = truth.changesAt(revision).filter(({ kv }) => isInRange(kv.key, request));
    const logged = byRevision.get(revision);
    const isExact = revision > baseRevision;
    const { wrong, missing } = match(logged?.changes ?? [], real, request.values, isExact);
    const isMarked =
      logged?.isComplete === false ||
      holes.some((hole) => hole.fromRevision <= revision && revision <= hole.toRevision);
    const texts = [
      ...wrong,
      ...(isMarked ? [] : missing.map(({ kv }) => `${quote(kv.key)} is missing without a mark`)),
      ...(isMarked && isExact ? ['it is marked as unknown, although it follows a base'] : []),
    ];
    failures.push(
      ...texts.map((text) => `revision ${revision} (entry ${logged?.index ?? 'unknown'}): ${text}`),
    );
    for (const change of real.filter((each) => !missing.includes(each))) {
      found.add(change);
    }
  }
  return { failures, revisions, holes, found };
}

async function readPages(history: LogHistory, request: ChangesRequest): Promise<readonly ChangesPage[]> {
  const page = await history.changes(request);
  const { nextRevision } = page;
  if (nextRevision !== undefined && nextRevision <= request.fromRevision) {
    throw new Error(`the page after revision ${request.fromRevision} begins at ${nextRevision}`);
  }
  return nextRevision === undefined
    ? [page]
    : [page, ...(await readPages(history, { ...request, fromRevision: nextRevision }))];
}

/** The logged changes must be some of the real ones, in their order. */
function match(
  logged: readonly LoggedChange[],
  real: readonly TrueChange[],
  values: ChangesRequest['values'],
  isExact: boolean,
): { readonly wrong: readonly string[]; readonly missing: readonly TrueChange[] } {
  const rest = [...real];
  const missing: TrueChange[] = [];
  const wrong = logged.flatMap((said) => {
    const name = `${said.isDeletion ? 'the deletion' : 'the put'} of ${quote(said.kv.key)}`;
    const at = rest.findIndex(
      ({ isDeletion, kv }) => isDeletion === said.isDeletion && Buffer.compare(kv.key, said.kv.key) === 0,
    );
    const passed = rest.splice(0, at + 1);
    const change = passed.pop();
    missing.push(...passed);
    return change === undefined
      ? [`${name} did not happen`]
      : compareChanges(said, change, values, isExact).map((text) => `${name} has ${text}`);
  });
  return { wrong, missing: [...missing, ...rest] };
}

function compareChanges(
  { kv, previous }: LoggedChange,
  real: TrueChange,
  values: ChangesRequest['values'],
  isExact: boolean,
): readonly string[] {
  const optional = isExact ? [] : counters;
  const wrong = compareKeyValues(kv, real.kv, { hasValue: values !== 'none', optional });
  if (previous === 'unknown') {
    return isExact ? [...wrong, 'no previous state, although it follows a base'] : wrong;
  }
  if (previous === 'absent' || real.previous === undefined) {
    const isRight = previous === 'absent' && real.previous === undefined;
    return isRight
      ? wrong
      : [...wrong, `a previous key that is wrongly ${previous === 'absent' ? 'absent' : 'there'}`];
  }
  const before = compareKeyValues(previous, real.previous, {
    hasValue: values === 'both',
    optional: isExact || values === 'both' ? optional : [...optional, 'lease'],
  });
  return [...wrong, ...before.map((text) => `a previous state with ${text}`)];
}
