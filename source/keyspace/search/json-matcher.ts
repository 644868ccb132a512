/** Finds a text in JSON values, whatever the white space between their tokens. */

const [quote, backslash, blank] = [0x22, 0x5c, 0x20];
const punctuation: ReadonlySet<number | undefined> = new Set(Buffer.from('{}[]:,'));

const isBlank = (byte: number): boolean => byte === blank || byte === 0x0a || byte === 0x0d || byte === 0x09;

interface CompactJson {
  readonly bytes: Buffer;
  /** 1 for each byte after an opening quote, up to and including the closing quote. */
  readonly inString: Uint8Array;
}

/** Drops the white space outside of strings. A blank stays between two words, so that `1 2` does not find `12`. */
function compactJson(text: Buffer, beginsInString: boolean): CompactJson {
  const [bytes, inString] = [Buffer.alloc(text.length), new Uint8Array(text.length)];
  let [length, isInString, isEscaped, hasGap] = [0, beginsInString, false, false];
  for (const byte of text) {
    if (!isInString && isBlank(byte)) {
      hasGap = length > 0;
      continue;
    }
    if (hasGap && !punctuation.has(byte) && !punctuation.has(bytes[length - 1])) {
      bytes[length++] = blank;
    }
    hasGap = false;
    inString[length] = Number(isInString);
    bytes[length++] = byte;
    isInString = isInString !== (byte === quote && !isEscaped);
    isEscaped = isInString && byte === backslash && !isEscaped;
  }
  return { bytes: bytes.subarray(0, length), inString };
}

function includesPart(whole: CompactJson, { bytes, inString }: CompactJson): boolean {
  for (let at = whole.bytes.indexOf(bytes); at >= 0; at = whole.bytes.indexOf(bytes, at + 1)) {
    if (whole.inString[at] === inString[0]) {
      return true;
    }
  }
  return false;
}

const isObjectOrArray = (value: Buffer): boolean =>
  [0x7b, 0x5b].includes(value.find((byte) => !isBlank(byte)) ?? 0);

/** Returns a test for values that contain the text as it is, or as JSON in another layout. */
export function createJsonMatcher(wanted: Buffer): (value: Buffer) => boolean {
  if (!wanted.some((byte) => punctuation.has(byte))) {
    return (value) => value.includes(wanted);
  }
  // The text may begin anywhere, also inside of a string.
  const readings = [compactJson(wanted, false), compactJson(wanted, true)];
  // Every layout has these words, so most values need not be compacted.
  const words = wanted.toString('latin1').match(/[^ \n\r\t{}[\]:,]+/g) ?? [];
  return (value) => {
    if (value.includes(wanted)) {
      return true;
    }
    if (!isObjectOrArray(value) || !words.every((word) => value.includes(word, 0, 'latin1'))) {
      return false;
    }
    const whole = compactJson(value, false);
    return readings.some((part) => includesPart(whole, part));
  };
}
