/** Masks the credentials in a text that has no key. Mask a text before it is cut, because a part has lost its name. */

import { quotedData } from './forms.js';
import { CredentialMasker, mask } from './masker.js';
import { isHarmless, mayNameCredential } from './names.js';
import { stripUrls } from './urls.js';

declare const isMasked: unique symbol;

/** A text that has passed the recognizer. */
export type MaskedText = string & { readonly [isMasked]: true };

/** For a message of Kubernetes, a cell, or a line of a file. It keeps the number of lines. */
export const maskText = (text: string): MaskedText => new CredentialMasker().mask(text) as MaskedText;

/**
 * For a text that goes into tickets: a quoted log line, a report, an internal error or the debug log. It also hides
 * data that may be a credential, such as the values in a request and the query of a URL.
 */
export const maskQuote = (text: string): MaskedText =>
  maskText(quotedData.reduce((left, pattern) => left.replace(pattern, `$1${mask}`), stripUrls(text)));

/** For a setting that is better left out than leaked. A name that only resembles a credential's name is enough. */
export const mayBeCredential = (name: string, value: string): boolean =>
  (mayNameCredential(name) && !isHarmless(value, 'single')) || maskText(value) !== value;
