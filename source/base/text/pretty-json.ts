import { JsonLayout } from './json-layout.js';

/**
 * Formats JSON with one member a line and two blanks a level. Numbers keep all their digits, and repeated
 * names stay. undefined when the text is not JSON.
 */
export function prettyJson(text: string): string | undefined {
  const layout = new JsonLayout(text);
  while (layout.advance(Number.MAX_SAFE_INTEGER)) {}
  return layout.text();
}
