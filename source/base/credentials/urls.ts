/** From `://` up to the last `@` of the same URL. */
const userInfo = /(:\/\/)(?:(?!:\/\/)\S)*@/gu;
/** A query or a fragment may hold a token. */
const query = /(:\/\/(?:(?!:\/\/)[^\s?#])*)[?#][^\s,;)"']+/gu;

/**
 * Removes users and passwords from all URLs in the text, and everything after `?` or `#`. It is for an address in a
 * printed command, where a mask would not work. Use `maskQuote` for any other text.
 */
export const stripUrls = (text: string): string =>
  text.includes('://') ? text.replace(userInfo, '$1').replace(query, '$1?…') : text;
