import type { Title } from '../../title.js';
import type { RequiredFact } from '../witness.js';

/** A kind of cause, with the messages that show it. docs/reference/start-failures.md is made from these. */
export interface KnownMessage {
  /** Verbatim parts of messages. `…` stands for any text. */
  readonly texts: readonly string[];
  /** The message is no cause if one of these facts is known to be false. Empty if no fact at hand could contradict it. */
  readonly requires: readonly RequiredFact[];
  readonly title: string;
  readonly titleParts?: Title['titleParts'];
  readonly concerns: 'configuration' | 'host' | 'data' | 'membership';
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
