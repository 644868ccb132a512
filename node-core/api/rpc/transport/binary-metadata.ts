/**
 * Finds the first error in the base64 text of a `-bin` header, by the rules of grpc-go: padding is required
 * if the length is a multiple of four, and not allowed otherwise.
 * @returns the offset that Go's decoder reports, or undefined if the text is valid
 */
export function base64Flaw(text: string): number | undefined {
  const letters = /^[A-Za-z0-9+/]*/.exec(text)?.[0].length ?? 0;
  if (letters === text.length) {
    return letters % 4 === 1 ? letters - 1 : undefined;
  }
  const isPadding = text.length % 4 === 0 && text[letters] === '=' && letters % 4 >= 2;
  if (!isPadding || (letters % 4 === 2 && text[letters + 1] !== '=')) {
    return letters;
  }
  const end = letters + (letters % 4 === 2 ? 2 : 1);
  return end < text.length ? end : undefined;
}
