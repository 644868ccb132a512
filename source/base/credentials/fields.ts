/** Finds the value of a named field in JSON, YAML, TOML, INI, XML, variables, queries, headers and flags. */

import type { NameKind } from './names.js';

export type Extent = readonly [start: number, end: number];

/** The text before a name is read only this far, which keeps the time linear. */
const leadMax = 200;

/** `name: DB_PASSWORD` followed by `value:`, as in a pod's variables. */
const valueField = /[\\"']{0,4}[\s,:{]{1,200}[\\"']{0,4}value[\\"']{0,4} ?[:=] */iuy;
const assignment = /[\\"'\]]{0,4}[ \t]*(?:=>|:=|=|:(?!\/\/))[ \t]*/uy;
const tagEnd = /(?: [^<>]{0,200})?(?<!\/)>\s*/uy;
const valueTag = /(?:<\/\w+>\s*<(?:value|string)>|(?<=")>)\s*/uy;
const nextArgument = /(?:'?,\s*|(?: \\)?\r?\n(?: *- | +)| +(?!\\\n))(?!["']?-|\s)/uy;
const onlyArgument = /[ \t]+(?=(?:"[^"\n]*"|\S+)\r?$)/muy;
const scheme = /(?:Bearer|Basic|Token) /iuy;

const quotes: readonly (readonly [opening: string, content: RegExp])[] = [
  ['"""', /.*?(?="""|$)/suy],
  ["'''", /.*?(?='''|$)/suy],
  ['"', /[^"\\]*(?:\\.[^"\\]*)*/suy],
  ["'", /[^'\\]*(?:(?:''|\\.)[^'\\]*)*/suy],
];

const word = /\S*/uy;
const jsonScalar = /[^\s,}\]]*/uy;
const restOfLine = /[^\r\n]*/uy;
/** A password can contain blanks and punctuation, so only the next field ends it. */
const untilNextField =
  /[^\r\n]*?(?=[ &,] ?[\w.-]{2,40}(?:=[^=\s]|: )|; ?(?:[A-Z]?[a-z]{1,15} ){0,3}\w{2,40}=| --?\w|<\/|[\r\n]|$)/uy;
const queryValue = /[^\s"]*?(?=&[\w.-]{1,40}=[^=\s]|[\s"]|$)/uy;
const elementText = /(?:<!\[CDATA\[.*?(?:\]\]>|$)|[^<]*)/suy;
const blockHeader = /(?:[|>][\d+-]{0,2})?\r?\n/uy;
const nestedField = /\s*(?:- )?["']?[\w./-]+["']?(?::\s| ?= )/uy;
const listOfObjects = /\[\s*\{/uy;

/** The first words of our commands, and of the errors that Go wraps: `failed to get token: context deadline exceeded`. */
const commonError =
  /(?:(?:failed|unable|cannot|could|error|invalid|unexpected|unknown|missing|context|open|read|dial|rpc|no|not|permission|get|post|sudo|etcdscope) |(?:x509|tls|etcdserver): |(?:EOF|unauthorized|forbidden|timeout|YES\)|NO\))(?![^\s"]))/iuy;
const plainWords = /[A-Za-z][a-z]{1,14}:? (?:\\?"|[a-z]{1,15}(?![^\s:,]))/uy;

/** Returns the end of a sticky pattern's match. */
function skip(pattern: RegExp, text: string, at: number): number | undefined {
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : undefined;
}

const take = (pattern: RegExp, text: string, at: number): Extent => [at, skip(pattern, text, at) ?? at];

/** A value without its closing quote was cut, and reaches to the end of the text. */
function readScalar(text: string, at: number, unquoted: RegExp): Extent {
  const [opening, content] = quotes.find(([quote]) => text.startsWith(quote, at)) ?? ['', unquoted];
  const start = at + opening.length;
  return take(content, text, skip(scheme, text, start) ?? start);
}

function readBrackets(text: string, at: number): Extent {
  let depth = 0;
  for (const { 0: token, index } of text.slice(at).matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{}]/gu)) {
    depth += Number('[{'.includes(token)) - Number(']}'.includes(token));
    if (depth === 0) {
      return [at, take(jsonScalar, text, at + index + 1)[1]];
    }
  }
  return [at, text.length];
}

/** Reads the lines of YAML that belong to a name in the column `indent`. */
function readBlock(text: string, at: number, indent: number): Extent {
  return take(new RegExp(`(?:(?:[ \\t]{${indent}}(?:[ \\t]|- )[^\\n]*|\\r?)(?:\\n|$))*`, 'uy'), text, at);
}

function readAssigned(
  text: string,
  at: number,
  indent: number,
  kind: NameKind,
  unquoted: RegExp,
): Extent | undefined {
  const block = skip(blockHeader, text, at);
  if (block !== undefined) {
    const isMapping = /\s/u.test(text.charAt(at)) && skip(nestedField, text, block) !== undefined;
    return isMapping && kind !== 'collection' ? undefined : readBlock(text, block, indent);
  }
  const hasFields = (skip(/\{(?:[\s"']|\w+: )/uy, text, at) ?? skip(listOfObjects, text, at)) !== undefined;
  if (hasFields && kind !== 'collection') {
    return undefined;
  }
  return /[[{]/u.test(text.charAt(at)) ? readBrackets(text, at) : readScalar(text, at, unquoted);
}

/**
 * True if the colon after a name continues a sentence: `open /etc/client.key: no such file`. Plain words are no token,
 * but they can be a password.
 */
function continuesSentence(text: string, lead: string, field: string, at: number): boolean {
  const isInSentence = /[a-z:=] \*?$|\/$/u.test(lead) || field === 'auth: ';
  if (!isInSentence || !field.endsWith(': ')) {
    return false;
  }
  const isPassword = /pass|pw/iu.test(field) && !field.endsWith('" : ');
  return (skip(commonError, text, at) ?? (isPassword ? undefined : skip(plainWords, text, at))) !== undefined;
}

/** Says where a value without quotes ends. `field` is its name with the separator. */
function chooseUnquoted(field: string, lead: string, beginsLine: boolean): RegExp {
  if (/[?&]$/u.test(lead) && /:\/\/\S*$/u.test(lead)) {
    return queryValue;
  }
  if (field.startsWith('"')) {
    return jsonScalar;
  }
  if (field.startsWith('-')) {
    return word;
  }
  return beginsLine && field.endsWith(' ') ? restOfLine : untilNextField;
}

/** Returns the value after a name, whose extent includes its double quotes. Undefined if the name is only mentioned. */
export function findFieldValue(text: string, [start, end]: Extent, kind: NameKind): Extent | undefined {
  const before = text.slice(Math.max(0, start - leadMax), start);
  const lead = before.slice(before.lastIndexOf('\n') + 1);
  const indent = take(/[\s-]*/uy, lead, 0)[1];
  const beginsLine = indent === lead.length;
  const content = skip(/<(?:\w+:)?$/u.test(lead) ? tagEnd : valueTag, text, end);
  if (content !== undefined) {
    return take(elementText, text, content);
  }
  // `auth:8080` is a host, and `system:auth:reader` or `acme/token:1.2` is one name.
  if (
    (kind === 'section' || /[/:@]$/u.test(lead)) &&
    skip(/:(?:v?\d|[a-z-]+\b)/uy, text, end) !== undefined
  ) {
    return undefined;
  }
  const assigned = skip(valueField, text, end) ?? skip(assignment, text, end);
  if (assigned !== undefined) {
    const field = text.slice(start, assigned);
    return continuesSentence(text, lead, field, assigned)
      ? undefined
      : readAssigned(text, assigned, indent, kind, chooseUnquoted(field, lead, beginsLine));
  }
  const name = text.slice(start, end);
  const isFlag = /^"?-/u.test(name);
  const isDirective =
    beginsLine && /^(?:requirepass|masterauth|password|\w+_\w+)$/u.test(name.slice(0, leadMax));
  const argument = isFlag || isDirective ? skip(isFlag ? nextArgument : onlyArgument, text, end) : undefined;
  return argument === undefined ? undefined : readScalar(text, argument, word);
}
