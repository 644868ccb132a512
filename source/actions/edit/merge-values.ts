import { layOutJson } from '../../base/text/one-line-json.js';
import { plainText } from '../../base/text/plain-text.js';
import { type MergeResult, mergeTexts } from './merge.js';
import { countGivenRepeats, findRepeatedLines, type RepeatCounts } from './repeated-fields.js';

/** A clash is a field that the merge would store twice. */
export interface MergedValue extends MergeResult {
  readonly givenRepeats: RepeatCounts;
}

/** Largest value that is merged, in bytes. A larger value would delay key presses. */
const mergedMax = 1_000_000;

/** Undefined stands for a key that does not exist. */
type Value = Uint8Array | undefined;

/** Merges the user's text with the other writer's. Undefined if a value is not text or is too large. */
export function mergeValues(...values: [base: Value, mine: Value, theirs: Value]): MergedValue | undefined {
  if (values.some((value) => value !== undefined && value.length > mergedMax)) {
    return undefined;
  }
  const [base, mine, theirs] = values.map((each) => plainText(each ?? new Uint8Array()));
  if (base === undefined || mine === undefined || theirs === undefined) {
    return undefined;
  }
  const givenRepeats = countGivenRepeats(base, mine, theirs);
  // JSON in one line is merged by the lines that the editor shows, and then returns to one line.
  const [ofBase, ofMine, ofTheirs] = [base, mine, theirs].map(layOutJson);
  const merged = mergeTexts(ofBase?.text ?? base, ofMine?.text ?? mine, ofTheirs?.text ?? theirs, (text) =>
    findRepeatedLines(text, givenRepeats),
  );
  return { ...merged, text: ofTheirs?.restore(merged.text) ?? merged.text, givenRepeats };
}
