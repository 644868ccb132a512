import { readStoredValue } from '../../../server/apply/stored-value.js';
import { decodeKeyValue } from '../../../storage/mvcc/key-value-decoding.js';
import { column } from '../database/change-rows.js';
import type { StoredState } from '../database/stored-state.js';
import { type Extent, readExtent } from '../files.js';

/** The known or guessed state of a key at one point of the WAL. */
export interface KeyVersion {
  /** True if its presence, value and lease are facts. */
  readonly isCertain: boolean;
  /** True if `modRevision` is a fact, too. Otherwise it is an estimate. */
  readonly hasRevision: boolean;
  /** True if `createRevision` and `version` are facts, too. */
  readonly hasVersion: boolean;
  readonly modRevision: number;
  /** `modRevision` is probably at least this. */
  readonly lowestRevision: number;
  readonly createRevision: number;
  /** 0 if the key does not exist. */
  readonly version: number;
  /** Id in `Names`. */
  readonly lease: number;
  readonly checksum: number;
  /** Set if this is a stored change. `value` is then all of it. */
  readonly row?: number;
  /** Undefined if the value is lost. */
  readonly value: (Extent & { readonly isKeyValue?: true }) | undefined;
}

export function absentVersion(isCertain: boolean, modRevision = 0, lowestRevision = 0): KeyVersion {
  return {
    isCertain,
    hasRevision: true,
    hasVersion: true,
    modRevision,
    lowestRevision,
    createRevision: 0,
    version: 0,
    lease: 0,
    checksum: 0,
    value: undefined,
  };
}

export function storedVersion(
  { file, rows }: Pick<StoredState, 'file' | 'rows'>,
  row: number,
  isCertain: boolean,
): KeyVersion {
  const length = rows.get(row, column.length);
  const modRevision = rows.get(row, column.main);
  return {
    isCertain,
    hasRevision: true,
    hasVersion: true,
    modRevision,
    lowestRevision: modRevision,
    createRevision: rows.get(row, column.createRevision),
    version: rows.get(row, column.version),
    lease: rows.get(row, column.lease),
    checksum: rows.get(row, column.checksum),
    row,
    value: length < 0 ? undefined : { file, offset: rows.get(row, column.offset), length, isKeyValue: true },
  };
}

export const exists = ({ version }: KeyVersion): boolean => version > 0;

/** Returns false if the WAL and a stored change differ in a number that the WAL is certain of. */
export const hasSameNumbers = (logged: KeyVersion, stored: KeyVersion): boolean =>
  !exists(logged) ||
  ((!logged.hasRevision || logged.modRevision === stored.modRevision) &&
    (!logged.hasVersion ||
      (logged.version === stored.version && logged.createRevision === stored.createRevision)));

export const hasSameContents = (one: KeyVersion, other: KeyVersion): boolean =>
  exists(one) === exists(other) && one.checksum === other.checksum && one.lease === other.lease;

export function readValue({ value }: Pick<KeyVersion, 'value'>): Uint8Array {
  const bytes = value === undefined ? new Uint8Array(0) : readExtent(value);
  return value?.isKeyValue === true ? readStoredValue(decodeKeyValue(bytes)) : bytes;
}
