import type { Tone } from '../../base/text/row.js';

/** The colours and other attributes of the screen. */

/** An attribute of text: SGR parameters that turn it on and off (ECMA-48, 8.3.117). */
export interface Attribute {
  readonly on: number;
  readonly off: number;
}

/** The attributes of each tone. The words and signs on the screen must be enough without them. */
export interface Skin {
  readonly name: string;
  readonly tones: Readonly<Record<Tone, readonly Attribute[]>>;
  readonly bold: readonly Attribute[];
  readonly inverse: readonly Attribute[];
  /** Lines and signs are drawn in ASCII only. */
  readonly inAscii?: true;
}

const colour = (on: number): Attribute => ({ on, off: 39 });
const bold: Attribute = { on: 1, off: 22 };
const faint: Attribute = { on: 2, off: 22 };
const underline: Attribute = { on: 4, off: 24 };
const inverse: Attribute = { on: 7, off: 27 };
const red = colour(31);
const green = colour(32);
const yellow = colour(33);
const blue = colour(34);
const magenta = colour(35);
const cyan = colour(36);
const brightBlue = colour(94);

/**
 * The skin for dark backgrounds. It uses the terminal's own sixteen colours, so that the operator's choice of
 * a palette applies.
 */
export const darkSkin: Skin = {
  name: 'dark',
  tones: {
    plain: [],
    dim: [faint],
    accent: [cyan],
    ok: [green],
    warning: [yellow],
    critical: [bold, red],
    added: [green],
    removed: [red],
    changed: [yellow],
    key: [cyan],
    string: [green],
    number: [magenta],
    keyword: [yellow],
  },
  bold: [bold],
  inverse: [inverse],
};

/** The skin for light backgrounds. It has no yellow and no cyan, which are hard to see there. */
export const lightSkin: Skin = {
  name: 'light',
  tones: {
    plain: [],
    dim: [faint],
    accent: [blue],
    ok: [green],
    warning: [bold, magenta],
    critical: [bold, red],
    added: [green],
    removed: [red],
    changed: [magenta],
    key: [blue],
    string: [green],
    number: [magenta],
    keyword: [bold],
  },
  bold: [bold],
  inverse: [inverse],
};

/**
 * Blue and yellow, never red and green, for people who cannot tell those apart. Critical text is also bold
 * and underlined, and removed text is underlined.
 */
export const colourBlindSkin: Skin = {
  name: 'colour-blind',
  tones: {
    plain: [],
    dim: [faint],
    accent: [cyan],
    ok: [brightBlue],
    warning: [yellow],
    critical: [bold, underline, yellow],
    added: [brightBlue],
    removed: [underline, yellow],
    changed: [yellow],
    key: [cyan],
    string: [brightBlue],
    number: [yellow],
    keyword: [bold],
  },
  bold: [bold],
  inverse: [inverse],
};

const undecorated: Skin['tones'] = {
  plain: [],
  dim: [],
  accent: [],
  ok: [],
  warning: [],
  critical: [],
  added: [],
  removed: [],
  changed: [],
  key: [],
  string: [],
  number: [],
  keyword: [],
};

/** No colours: only bold, faint and underlined text. */
export const monochromeSkin: Skin = {
  name: 'none',
  tones: {
    ...undecorated,
    dim: [faint],
    accent: [bold],
    warning: [bold],
    critical: [bold],
    changed: [underline],
    key: [bold],
  },
  bold: [bold],
  inverse: [inverse],
};
