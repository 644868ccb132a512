import type { KubeMap } from './tree.js';

/** The fields of an object that a reader needs; all others are skipped, which saves most of the time of decoding. */
export interface FieldSelection {
  /** undefined for a field that is wanted whole. */
  readonly fields: ReadonlyMap<string, FieldSelection | undefined>;
  /** More fields that only a few objects need. These objects are decoded twice. */
  readonly more?: MoreFields | undefined;
  /**
   * True to check also the bytes after the last wanted field of each message, for a reader who looks for damaged objects.
   * That takes longer: a node ends with a list of all its images.
   */
  readonly checksRest?: boolean;
}

export interface MoreFields {
  readonly selection: FieldSelection;
  /** @param object with the fields of the first selection */
  isNeeded(object: KubeMap): boolean;
}

/** The last step of a path to a map, for a reader of all its keys. Values may then be empty. */
export const onlyKeys = '<keys>';

/**
 * Selects by paths, such as `status.containerStatuses.ready`. Lists do not count as a step of a path. A step into a map
 * selects the entries whose keys begin with it: `metadata.labels.app` also has the label `app.kubernetes.io/name`.
 */
export function selectFields(paths: readonly string[]): FieldSelection {
  const fields = new Map<string, FieldSelection | undefined>();
  const inner = new Map<string, string[]>();
  for (const path of paths) {
    const dot = path.indexOf('.');
    const name = dot < 0 ? path : path.slice(0, dot);
    if (dot < 0) {
      fields.set(name, undefined);
    } else {
      inner.set(name, [...(inner.get(name) ?? []), path.slice(dot + 1)]);
    }
  }
  for (const [name, rest] of inner) {
    if (!fields.has(name)) {
      fields.set(name, selectFields(rest));
    }
  }
  return { fields };
}

/** All fields of both; undefined where either wants everything. */
export function mergeSelections(
  one: FieldSelection | undefined,
  other: FieldSelection | undefined,
): FieldSelection | undefined {
  if (one === undefined || other === undefined) {
    return undefined;
  }
  const fields = new Map(one.fields);
  for (const [name, selection] of other.fields) {
    fields.set(name, fields.has(name) ? mergeSelections(fields.get(name), selection) : selection);
  }
  const checksRest = one.checksRest === true || other.checksRest === true;
  return { fields, more: mergeMore(one.more, other.more), checksRest };
}

function mergeMore(one: MoreFields | undefined, other: MoreFields | undefined): MoreFields | undefined {
  if (one === undefined || other === undefined) {
    return one ?? other;
  }
  return {
    selection: mergeSelections(one.selection, other.selection) ?? one.selection,
    isNeeded: (object) => one.isNeeded(object) || other.isNeeded(object),
  };
}

/** Cached, because a plan of each message belongs to its selection. */
const allFields = new WeakMap<FieldSelection, FieldSelection | undefined>();

/** The selection with the fields that only a few objects need. */
export function allFieldsOf(selection: FieldSelection): FieldSelection | undefined {
  if (!allFields.has(selection)) {
    allFields.set(selection, mergeSelections({ ...selection, more: undefined }, selection.more?.selection));
  }
  return allFields.get(selection);
}
