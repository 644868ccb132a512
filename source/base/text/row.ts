/** The meaning of a piece of text. The theme decides how it looks. Text must be clear without colour, too. */
export type Tone =
  | 'plain'
  | 'dim'
  | 'accent'
  | 'ok'
  | 'warning'
  | 'critical'
  | 'added'
  | 'removed'
  | 'changed'
  | 'key'
  | 'string'
  | 'number'
  | 'keyword';

/** A piece of text with one style. */
export interface Span {
  readonly text: string;
  readonly tone?: Tone;
  readonly bold?: boolean;
  /** Swaps foreground and background, for a selection. */
  readonly inverse?: boolean;
  /** Set if the text comes from a stored value. */
  readonly isValue?: true;
}

/** One line of a screen, not yet cut to a width. */
export type Row = readonly Span[];
