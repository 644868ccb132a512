import type { Text } from '../../messages/message.js';
import type { RequiredFact } from '../evidence/start/witness.js';
import type { Title } from '../evidence/title.js';

/** A kind of cause. docs/reference/start-failures.md is made from these records. */
export interface KnownCause {
  readonly title?: string;
  /** The manual's text for a cause without a message and a title. */
  readonly when?: string;
  /** Without it, the cause breaks the link `member`. `host`: it would keep any program from starting on this host. */
  readonly link?: 'host' | 'peers' | 'membership';
  readonly traits?: readonly string[];
  /** The advice if no check of the files has found the details of the cause. */
  readonly correction?: Text;
}

/** The compiler demands the correction of a cause that leaves the data unchanged. */
export type KnownMessage = KnownCause &
  LoggedCause &
  (
    | { readonly concerns: 'configuration' | 'host'; readonly correction: Text }
    | { readonly concerns: 'data' | 'membership' }
  );

interface LoggedCause {
  /** Verbatim parts of messages. `…` stands for any text. */
  readonly texts: readonly string[];
  /** The message is no cause if one of these facts is known to be false. Empty if no fact at hand could contradict it. */
  readonly requires: readonly RequiredFact[];
  readonly title: string;
  readonly titleParts?: Title['titleParts'];
}

/** By the id of the cause. The first that matches wins, so the particular comes before the general. */
export type Catalogue = Readonly<Record<string, KnownMessage>>;

export function matchesMessage({ texts }: KnownMessage, message: string): boolean {
  return texts.some((text) => {
    let from = 0;
    return text.split('…').every((part) => {
      const at = message.indexOf(part, from);
      from = at + part.length;
      return at >= 0;
    });
  });
}
