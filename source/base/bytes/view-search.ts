/**
 * Searches many views for a text. Views into one response share their buffer, which is searched once from the first view
 * on, because one native search costs about as much as 500 bytes of text.
 * @returns a function that tells whether a view contains the text. It is fastest for views in the order of their buffer.
 */
export function createViewSearch(text: Uint8Array): (view: Uint8Array) => boolean {
  let whole: Buffer | undefined;
  /** The text does not begin in [searchedFrom, foundAt). */
  let [searchedFrom, foundAt] = [0, 0];
  return ({ buffer, byteOffset, length }) => {
    if (whole?.buffer !== buffer || byteOffset < searchedFrom || byteOffset > foundAt) {
      whole = Buffer.from(buffer);
      const at = whole.indexOf(text, byteOffset);
      [searchedFrom, foundAt] = [byteOffset, at < 0 ? Number.POSITIVE_INFINITY : at];
    }
    return foundAt + text.length <= byteOffset + length;
  };
}
