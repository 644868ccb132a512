import { drawsAsciiOnly } from '../../../base/text/ascii-text.js';
import { colourBlindSkin, darkSkin, lightSkin, monochromeSkin, type Skin } from '../../theme/skin.js';
import type { Settings, SkinName } from '../../ui/settings.js';

const skins: Readonly<Record<SkinName, Skin>> = {
  dark: darkSkin,
  light: lightSkin,
  'colour-blind': colourBlindSkin,
  none: monochromeSkin,
};

const asciiSkins: ReadonlyMap<Skin, Skin> = new Map(
  Object.values(skins).map((skin) => [skin, { ...skin, inAscii: true }]),
);

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the skin to draw with. A skin from the settings wins over `NO_COLOR`, as no-color.org says. Without
 * one, a `NO_COLOR` that is not empty turns colour off.
 */
export function chooseSkin(
  environment: Environment,
  { skin: chosen, ascii }: Partial<Settings> = {},
  isLight = false,
): Skin {
  const fallback = environment['NO_COLOR'] ? monochromeSkin : isLight ? lightSkin : darkSkin;
  const skin = chosen === undefined ? fallback : skins[chosen];
  return (ascii ?? drawsAsciiOnly(environment)) ? (asciiSkins.get(skin) ?? skin) : skin;
}
