/** The observations of a real broken host, as plain data. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { ReadableTypes } from '../../../source/kubernetes/objects/versions/readable-types.js';
import type { Observations } from '../../../source/triage/evidence/observations.js';

export interface Recording {
  readonly observations: Observations;
  /** The manifests and their copies, by path. Keys are not recorded. */
  readonly files: Readonly<Record<string, string>>;
}

/** `outages`: the named outages of real masters. `states`: what the game day and the disagreements have met. */
type Collection = 'outages' | 'states';

const locate = (collection: Collection): string => join(import.meta.dirname, '../../fixtures', collection);
const suffix = '.json.gz';

/** Adds a tag to the values that JSON lacks. */
export const formatData = (data: unknown): string =>
  JSON.stringify(data, (key, value) => {
    if (typeof value === 'function') {
      throw new Error(`${key} is a function, but observations must be plain data`);
    }
    if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value))) {
      return { $type: typeof value, value: String(value) };
    }
    return value instanceof Map || value instanceof Set
      ? { $type: value.constructor.name, value: [...value] }
      : value;
  });

const revivers: Record<string, (value: never) => unknown> = {
  bigint: BigInt,
  number: Number,
  Map: (entries) => new Map(entries),
  Set: (items) => new Set(items),
};

export const parseData = (text: string) =>
  JSON.parse(text, (key, value) => {
    // The types of a survey are the only instance of a class. The recorded masters have no custom resources.
    if (key === 'types' && value?.release !== undefined) {
      return new ReadableTypes(value.release, []);
    }
    return value?.$type === undefined ? value : revivers[value.$type]?.(value.value as never);
  });

export const saveRecording = (name: string, recording: Recording, collection: Collection = 'outages') =>
  writeFileSync(join(locate(collection), name + suffix), gzipSync(formatData(recording), { level: 9 }));

export const readRecording = (name: string, collection: Collection = 'outages'): Recording =>
  parseData(String(gunzipSync(readFileSync(join(locate(collection), name + suffix)))));

export const readRecordings = (collection: Collection = 'outages'): ReadonlyMap<string, Recording> =>
  new Map(
    readdirSync(locate(collection))
      .filter((file) => file.endsWith(suffix))
      .map((file) => file.slice(0, -suffix.length))
      .map((name) => [name, readRecording(name, collection)]),
  );
