/** Recognizes text that is not UTF-8. Most byte strings are valid in these encodings, so the text must also be plausible. */

export interface EncodedText {
  readonly format: string;
  readonly text: string;
}

/** Control characters except line ends and tabs, and characters that are unassigned or private. */
const notText = /[^\P{Cc}\t\n\r]|[\p{Cn}\p{Co}\ufffd]/u;

function decode(bytes: Buffer, encoding: string): EncodedText | undefined {
  try {
    const decoder = new TextDecoder(encoding, { fatal: true });
    // Without `stream`, some versions of Node decode Windows-1252 as Latin-1.
    const text = decoder.decode(bytes, { stream: true }) + decoder.decode();
    return text === '' || notText.test(text) ? undefined : { format: encoding, text };
  } catch {
    // The bytes are invalid, or this build of Node lacks the encoding.
    return undefined;
  }
}

const count = (text: string, pattern: RegExp): number => text.length - text.replace(pattern, '').length;

/** Without a byte-order mark, only text that is mostly ASCII can be told from other bytes. */
export function readUtf16(bytes: Buffer): EncodedText | undefined {
  const mark = bytes.toString('hex', 0, 2);
  if (mark === 'fffe' || mark === 'feff') {
    return decode(bytes, mark === 'fffe' ? 'UTF-16LE' : 'UTF-16BE');
  }
  if (bytes.length < 6 || (bytes[0] !== 0 && bytes[1] !== 0)) {
    return undefined;
  }
  const read = decode(bytes, bytes[0] === 0 ? 'UTF-16BE' : 'UTF-16LE');
  return read !== undefined && count(read.text, /[\t-~]+/gu) >= 0.7 * read.text.length ? read : undefined;
}

/** Shorter values can pass the other checks by chance. In bytes. */
const shortMax = 32;

/** Rare signs, and signs or digits that touch a word on the wrong side. Random bytes are full of them. */
const oddity = /[\t^`~|\\$%*;<>]|\r(?!\n)|[\d)\]}!?+&#](?=[A-Za-zÀ-ü])|[A-Za-zÀ-ü](?=[([{}\]])/gu;
const capitalInWord = /\p{Ll}\p{Lu}|\p{Lu}{2}\p{Ll}/u;

const looksRandom = (bytes: Buffer, text: string): boolean =>
  bytes.length <= shortMax && count(text, oddity) > Math.floor(bytes.length / 12);

/** Western text has few letters beyond ASCII, and they stand in words. */
function readLatin1(bytes: Buffer, raw: string): EncodedText | undefined {
  const high = count(raw, /[\x80-\xff]+/gu);
  const isDamagedUtf8 = count(raw, /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}/gu) > high / 2;
  if (bytes.length < 4 || high > bytes.length * 0.4 || isDamagedUtf8 || notWestern.test(raw)) {
    return undefined;
  }
  const text = decode(bytes, 'Windows-1252')?.text;
  if (text === undefined || looksRandom(bytes, text)) {
    return undefined;
  }
  if (
    bytes.length <= shortMax &&
    (rareInWestern.test(text) || capitalInWord.test(text.replaceAll('ß', '')))
  ) {
    return undefined;
  }
  return { format: /[\x80-\x9f]/u.test(raw) ? 'Windows-1252' : 'Latin-1', text };
}

/** Four bytes beyond ASCII in a row, or two letters of them that are a word of their own. */
const notWestern = /[\x80-\xff]{4}|(?<![A-Za-z\x80-\xff])[\xb1-\xff][\xa1-\xff](?![A-Za-z\x80-\xff])/u;
const rareInWestern = /[^\t-~À-ÏÑ-ÖØ-Üß-ïñ-öø-ü€£°]|[€£°]\p{Ll}|\p{L}[€£°]|\d[À-ü]|[À-ü]\d/u;

/** GBK assigns most pairs of bytes, but Chinese text has mainly the signs and the 3,755 common characters of GB 2312. */
function readGbk(bytes: Buffer, raw: string): EncodedText | undefined {
  const read = decode(bytes, 'GBK');
  if (read === undefined || looksRandom(bytes, read.text)) {
    return undefined;
  }
  const pairs = count(read.text, /[^\t-~]+/gu);
  const rest = raw.replace(/([\xa1\xa3\xb0-\xd7][\xa1-\xfe])|[\x81-\xfe]./gsu, (pair, common) =>
    common ? '' : pair,
  );
  const common = (raw.length - rest.length) / 2;
  const needed = pairs < 3 ? pairs : pairs * (pairs < 8 ? 0.66 : 0.5);
  return common >= needed && common >= (bytes.length < 8 ? 2 : 1) ? read : undefined;
}

/** Reads Latin-1, Windows-1252 or GBK. */
export function readLegacyText(bytes: Buffer): EncodedText | undefined {
  const raw = bytes.toString('latin1');
  return /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]/u.test(raw)
    ? undefined
    : (readLatin1(bytes, raw) ?? readGbk(bytes, raw));
}
