const longest = 200;

/** Makes text from a server fit for a sentence: one line, no control characters, at most 200 characters. */
export function sanitizeText(text: string): string {
  const flat = text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ').trim();
  return flat.length > longest ? `${flat.slice(0, longest)}…` : flat;
}
