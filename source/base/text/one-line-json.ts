/** Makes JSON that is stored in one line readable in an editor. */

import { stringEnd } from './json-text.js';
import { prettyJson } from './pretty-json.js';

/** Text after a colon and after a comma: nothing, or blanks as Python and others write them. */
const styles = [
  ['', ''],
  [' ', ' '],
  [' ', ''],
] as const;

/** Removes line ends and indentation from JSON. Everything else stays as it is written. */
function putOnOneLine(text: string, [afterColon, afterComma]: (typeof styles)[number]): string {
  const parts: string[] = [];
  for (let at = 0; at < text.length;) {
    const character = text.charAt(at);
    const end = character === '"' ? stringEnd(text, at) : at + 1;
    if (!/\s/.test(character)) {
      parts.push(text.slice(at, end));
    }
    if (character === ':') {
      parts.push(afterColon);
    }
    if (character === ',') {
      parts.push(afterComma);
    }
    at = end;
  }
  return parts.join('');
}

/** JSON from a single line, formatted for editing. */
export interface LaidOutJson {
  readonly text: string;
  /** Puts the edited text on one line again. Text that is no longer JSON is returned unchanged. */
  readonly restore: (edited: string) => string;
}

/**
 * Formats an object or list on one line for editing. undefined for anything else, or when there is nothing to
 * format.
 */
export function layOutJson(text: string): LaidOutJson | undefined {
  const line = text.trimEnd();
  if (line.includes('\n') || !/^\s*[{[]/.test(line)) {
    return undefined;
  }
  const pretty = prettyJson(line);
  if (pretty === undefined || !pretty.includes('\n')) {
    return undefined;
  }
  const style = styles.find((each) => putOnOneLine(pretty, each) === line) ?? styles[0];
  const isUnchanged = (edited: string): boolean => putOnOneLine(edited, style) === putOnOneLine(line, style);
  return {
    text: pretty,
    restore: (edited) => {
      if (prettyJson(edited) === undefined) {
        return edited;
      }
      return isUnchanged(edited) ? text : `${putOnOneLine(edited, style)}${text.slice(line.length)}`;
    },
  };
}
