/** Finds the names that one JSON object or YAML mapping has twice. Parsers then refuse the value, or take either field. */

import { isScalar, visit } from 'yaml';
import { stringEnd } from '../../base/text/json-text.js';
import { parseDocuments } from './syntax.js';

/** The offsets of the fields of one object, by their decoded names. */
type Fields = Map<string, number[]>;

/** For each name, how often it repeats a name of the same object. A path would change with a merge, so there is none. */
export type RepeatCounts = ReadonlyMap<string, number>;

function addField(fields: Fields | undefined, name: string, offset: number): void {
  const offsets = fields?.get(name) ?? [];
  offsets.push(offset);
  fields?.set(name, offsets);
}

function decodeName(quoted: string): string {
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted;
  }
}

/** Also reads text that is not quite JSON, because a merge can lose a comma. */
function listJsonObjects(text: string): readonly Fields[] {
  const [open, closed]: [Fields[], Fields[]] = [[], []];
  let lastString = { from: 0, to: 0 };
  for (let at = 0; at < text.length; at += 1) {
    switch (text.charAt(at)) {
      case '"':
        lastString = { from: at, to: stringEnd(text, at) };
        at = lastString.to - 1;
        break;
      case ':':
        if (lastString.to > 0) {
          addField(open.at(-1), decodeName(text.slice(lastString.from, lastString.to)), lastString.from);
        }
        lastString = { from: 0, to: 0 };
        break;
      case '{':
        open.push(new Map());
        break;
      case '}':
        closed.push(open.pop() ?? new Map());
        break;
    }
  }
  return closed;
}

function listYamlMappings(text: string): readonly Fields[] {
  const mappings: Fields[] = [];
  for (const document of parseDocuments(text).filter(({ errors }) => errors.length === 0)) {
    visit(document, {
      Map: (_, { items }) => {
        const fields: Fields = new Map();
        for (const key of items.map((item) => item.key).filter(isScalar)) {
          addField(fields, String(key.value), key.range?.[0] ?? 0);
        }
        mappings.push(fields);
      },
    });
  }
  return mappings;
}

const listRepeats = (text: string) =>
  (/^\s*[{[]/u.test(text) ? listJsonObjects(text) : listYamlMappings(text)).flatMap((fields) =>
    [...fields].filter(([, offsets]) => offsets.length > 1),
  );

function countRepeats(repeats: ReturnType<typeof listRepeats>): RepeatCounts {
  const counts = new Map<string, number>();
  for (const [name, offsets] of repeats) {
    counts.set(name, (counts.get(name) ?? 0) + offsets.length - 1);
  }
  return counts;
}

/** Counts the repeats that a merge takes over from its inputs. */
export function countGivenRepeats(base: string, mine: string, theirs: string): RepeatCounts {
  const count = (text: string) => countRepeats(listRepeats(text));
  const [before, own, other] = [count(base), count(mine), count(theirs)];
  return new Map(
    [...own.keys(), ...other.keys()].map((name) => {
      const [inBase = 0, inMine = 0, inTheirs = 0] = [before.get(name), own.get(name), other.get(name)];
      return [name, Math.max(inMine, inTheirs, inMine + inTheirs - inBase)];
    }),
  );
}

/** Returns the lines, from 0, of the fields whose names repeat more often than `given` allows. */
export function findRepeatedLines(text: string, given: RepeatCounts): readonly number[] {
  const repeats = listRepeats(text);
  const counts = countRepeats(repeats);
  const offsets = repeats
    .flatMap(([name, each]) => ((counts.get(name) ?? 0) > (given.get(name) ?? 0) ? each : []))
    .sort((one, other) => one - other);
  let line = 0;
  return offsets.map((offset, index) => {
    line += text.slice(offsets[index - 1] ?? 0, offset).split('\n').length - 1;
    return line;
  });
}

/** The sentence quotes nothing, because the value may be a secret. */
export const describeRepeat = (text: string, given: RepeatCounts): string | undefined =>
  findRepeatedLines(text, given).length === 0
    ? undefined
    : 'Your text has the same field twice in one object: keep either yours or theirs.';
