import { findFieldValue } from './fields.js';
import { credentialForms, formHint } from './forms.js';
import { classifyField, isHarmless, type NameKind, nameHint } from './names.js';

/** It has one length, so that it does not tell the credential's length. */
export const mask = '••••';
const changedMask = '••changed••';

/** Strings that are nested deeper are masked whole, which keeps the time linear. */
const depthMax = 4;

const stringOrName = /(?<![\w\\])"([^"\\\n]*(?:\\.[^"\\\n]*)*)"?|[\w.-]+/gu;
/** The name in `"value": "…", "name": "PASSWORD"`. */
const laterName =
  /"? ?[:=] ?(?:"[^"]{0,500}"|[^\s"]{1,500})[\s,]{1,200}"?(?:name|key)"? ?[:=] ?"?([\w.-]+)/uy;

function readLaterName(text: string, at: number): string {
  laterName.lastIndex = at;
  return laterName.exec(text)?.[1] ?? '';
}

/** The name of the object or mapping that is open at the end of a text, in JSON or YAML. */
const openSection = /(?<![\w-])([\w-]+)["']?:(?:\s*\{[^{}]*|\r?\n(?: +[\w-]+: [^\n]*\n)* +)$/u;
const sectionMax = 200;

const readSection = (text: string, at: number): string =>
  openSection.exec(text.slice(Math.max(0, at - sectionMax), at))?.[1] ?? '';

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

/** Unlike `JSON.parse`, it accepts a string that was cut. */
const unescapeString = (content: string): string =>
  content.replaceAll(/\\(?:u([\da-fA-F]{4})|(.))/gu, (_, code: string | undefined, letter: string) =>
    code === undefined ? (escapes[letter] ?? letter) : String.fromCharCode(Number.parseInt(code, 16)),
  );

const isStructured = (text: string): boolean => /^\s*(?:[{[<]|[\w.-]+(?::\s| ?= ?[^=\s]))/u.test(text);

/** Masks the credentials of one value. Mask a value before it is cut or compared, because a part has lost its name. */
export class CredentialMasker {
  readonly #previous: ReadonlyMap<string, readonly string[]> | undefined;
  /** The credentials at each place, in their order. */
  readonly #found = new Map<string, string[]>();

  /** @param previous the masker of the previous value. A credential that differs from it gets a mask that says so. */
  constructor(previous?: CredentialMasker) {
    this.#previous = previous === undefined ? undefined : previous.#found;
  }

  get hasMasked(): boolean {
    return this.#found.size > 0;
  }

  /**
   * Returns the text with the same number of lines.
   * @param kind the kind of the name under which the text is stored
   * @param place the text's path, if the value has several texts
   */
  mask(text: string, kind?: NameKind, place = ''): string {
    if (kind === undefined || (kind === 'section' && isStructured(text))) {
      return this.#maskParts(text, place, 0);
    }
    return isHarmless(text.trim(), kind) ? text : this.#hide(text, place);
  }

  #hide(credential: string, place: string): string {
    if (credential === mask || credential === changedMask) {
      return credential;
    }
    const found = this.#found.get(place) ?? [];
    const old = this.#previous?.get(place)?.[found.length];
    found.push(credential);
    this.#found.set(place, found);
    return credential.replaceAll(
      /\S[^\r\n]*/gu,
      old === undefined || old === credential ? mask : changedMask,
    );
  }

  #maskParts(text: string, place: string, depth: number): string {
    if (depth > depthMax) {
      return this.#hide(text, place);
    }
    const hasForm = formHint.test(text);
    const masked = hasForm ? this.#maskForms(text, place) : text;
    return hasForm || nameHint.test(text) ? this.#maskFields(masked, place, depth) : text;
  }

  #maskForms(text: string, place: string): string {
    let masked = text;
    for (const [form, pattern] of Object.entries(credentialForms)) {
      masked = masked.replace(pattern, (all, kept: string, credential: string) =>
        form !== 'privateKey' && /••|:\/\//u.test(credential)
          ? all
          : kept + this.#hide(credential, `${place} ${form}`),
      );
    }
    return masked;
  }

  #maskFields(text: string, place: string, depth: number): string {
    const tokens = new RegExp(stringOrName);
    let masked = '';
    let done = 0;
    for (let token = tokens.exec(text); token !== null; token = tokens.exec(text)) {
      const edit = this.#maskField(text, token, place) ?? this.#maskString(token, place, depth);
      if (edit !== undefined) {
        masked += text.slice(done, edit.start) + edit.text;
        done = edit.end;
        tokens.lastIndex = done + Number(text[done] === '"');
      }
    }
    return masked + text.slice(done);
  }

  #maskField(text: string, { 0: token, 1: quoted, index }: RegExpExecArray, place: string): Edit | undefined {
    const nameEnd = index + token.length;
    const written = quoted ?? token;
    const name = written === 'value' ? readLaterName(text, nameEnd) : written;
    const kind = /=|^-.* /u.test(name) ? undefined : classifyField(name, () => readSection(text, index));
    const extent = kind && findFieldValue(text, [index, nameEnd], kind);
    if (kind === undefined || extent === undefined) {
      return undefined;
    }
    const [start, end] = extent;
    const value = text.slice(start, end);
    // In `https://token:••••@host`, the name is a user, and the password is masked already.
    if (/^:••(?:changed)?••@/u.test(text.slice(nameEnd, end)) && !nameHint.test(value)) {
      return { start, end, text: value };
    }
    return {
      start,
      end,
      text: isHarmless(value.trim(), kind) ? value : this.#hide(value, `${place} ${name}`),
    };
  }

  /** A string can hold a whole file, such as JSON inside JSON. */
  #maskString({ 1: content, index }: RegExpExecArray, place: string, depth: number): Edit | undefined {
    if (content === undefined) {
      return undefined;
    }
    const plain = unescapeString(content);
    const masked = this.#maskParts(plain, place, depth + 1);
    return masked === plain
      ? undefined
      : { start: index + 1, end: index + 1 + content.length, text: JSON.stringify(masked).slice(1, -1) };
  }
}

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The name of this value may follow after the cut. */
const unnamedValue = /("value": ?")[^}]{1,700}$/u;

/** Shortens the beginning of a longer text, if it may end inside a credential that only its end would identify. */
export function dropCutCredential(beginning: string): string {
  let start = beginning.length;
  while (start > 0 && !/[\s"]/u.test(beginning.charAt(start - 1))) {
    start -= 1;
  }
  const kept = beginning.slice(0, start) + beginning.slice(start).replace(/(:|\beyJ).+/su, '$1…');
  return kept.replace(unnamedValue, '$1…');
}
