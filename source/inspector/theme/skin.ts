import type { Tone } from '../../base/text/row.js';

/** The attributes of text that a skin sets. */
export interface TextStyle {
  readonly color?: 'red' | 'green' | 'yellow' | 'blue' | 'magenta' | 'cyan' | 'blueBright';
  readonly bold?: boolean;
  readonly dimColor?: boolean;
  readonly underline?: boolean;
  readonly inverse?: boolean;
}

/** The style of each tone. The words and signs on the screen must be enough without them. */
export interface Skin {
  readonly name: string;
  readonly tones: Readonly<Record<Tone, TextStyle>>;
  /** Lines and signs are drawn in ASCII only. */
  readonly inAscii?: true;
  /** All text is faint, without colour or emphasis. */
  readonly isDimmed?: true;
  /** Set while the user hides all values. */
  readonly hidesValues?: true;
}

/**
 * The skin for dark backgrounds. It uses the terminal's own sixteen colours, so that the operator's choice of
 * a palette applies.
 */
export const darkSkin: Skin = {
  name: 'dark',
  tones: {
    plain: {},
    dim: { dimColor: true },
    accent: { color: 'cyan' },
    ok: { color: 'green' },
    warning: { color: 'yellow' },
    critical: { bold: true, color: 'red' },
    added: { color: 'green' },
    removed: { color: 'red' },
    changed: { color: 'yellow' },
    key: { color: 'cyan' },
    string: { color: 'green' },
    number: { color: 'magenta' },
    keyword: { color: 'yellow' },
  },
};

/** The skin for light backgrounds. It has no yellow and no cyan, which are hard to see there. */
export const lightSkin: Skin = {
  name: 'light',
  tones: {
    plain: {},
    dim: { dimColor: true },
    accent: { color: 'blue' },
    ok: { color: 'green' },
    warning: { bold: true, color: 'magenta' },
    critical: { bold: true, color: 'red' },
    added: { color: 'green' },
    removed: { color: 'red' },
    changed: { color: 'magenta' },
    key: { color: 'blue' },
    string: { color: 'green' },
    number: { color: 'magenta' },
    keyword: { bold: true },
  },
};

/**
 * Blue and yellow, never red and green, for people who cannot tell those apart. Critical text is also bold
 * and underlined, and removed text is underlined.
 */
export const colourBlindSkin: Skin = {
  name: 'colour-blind',
  tones: {
    plain: {},
    dim: { dimColor: true },
    accent: { color: 'cyan' },
    ok: { color: 'blueBright' },
    warning: { color: 'yellow' },
    critical: { bold: true, underline: true, color: 'yellow' },
    added: { color: 'blueBright' },
    removed: { underline: true, color: 'yellow' },
    changed: { color: 'yellow' },
    key: { color: 'cyan' },
    string: { color: 'blueBright' },
    number: { color: 'yellow' },
    keyword: { bold: true },
  },
};

const undecorated: Skin['tones'] = {
  plain: {},
  dim: {},
  accent: {},
  ok: {},
  warning: {},
  critical: {},
  added: {},
  removed: {},
  changed: {},
  key: {},
  string: {},
  number: {},
  keyword: {},
};

/** No colours: only bold, faint and underlined text. */
export const monochromeSkin: Skin = {
  name: 'none',
  tones: {
    ...undecorated,
    dim: { dimColor: true },
    accent: { bold: true },
    warning: { bold: true },
    critical: { bold: true },
    changed: { underline: true },
    key: { bold: true },
  },
};
