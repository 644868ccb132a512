import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Row, Tone } from '../../../../source/base/text/row.js';
import { chooseSkin } from '../../../../source/inspector/app/screen/skins.js';
import {
  colourBlindSkin,
  darkSkin,
  lightSkin,
  monochromeSkin,
  type Skin,
} from '../../../../source/inspector/theme/skin.js';
import { styleRow } from '../../../../source/inspector/theme/style-row.js';

const tones = Object.keys(darkSkin.tones) as Tone[];

const coloursOf = (skin: Skin): string =>
  tones.map((tone) => styleRow([{ text: 'x', tone, bold: true }], skin)[0]?.style?.color ?? '').join('');

describe('skins', () => {
  test('add bold and inverse to the style of a tone', () => {
    assert.deepEqual(
      styleRow([{ text: 'x', tone: 'ok', bold: true, inverse: true }, { text: 'y' }], darkSkin),
      [
        { text: 'x', style: { color: 'green', bold: true, inverse: true } },
        { text: 'y', style: undefined },
      ],
    );
  });

  test('change the style only where it shows', () => {
    const dim = (text: string) => ({ text, tone: 'dim' as const });
    const textsOf = (row: Row) => styleRow(row, darkSkin).map(({ text }) => text);
    assert.deepEqual(textsOf([dim('│'), { text: ' ' }, dim('│'), { text: '' }, { text: 'x' }]), ['│ │', 'x']);
    assert.deepEqual(textsOf([{ text: 'x', inverse: true }, { text: ' ' }, { text: ' ', inverse: true }]), [
      'x',
      ' ',
      ' ',
    ]);
  });

  test('without colour use none', () => {
    assert.equal(coloursOf(monochromeSkin), '');
  });

  test('are chosen as terminals and people ask', () => {
    assert.equal(chooseSkin({ TERM: 'xterm-256color' }).name, 'dark');
    assert.equal(chooseSkin({ TERM: 'xterm', NO_COLOR: '1' }).name, 'none');
    assert.equal(chooseSkin({ TERM: 'xterm', NO_COLOR: '' }).name, 'dark', 'no-color.org: not empty');
    assert.equal(
      chooseSkin({ NO_COLOR: '1' }, { skin: 'light' }).name,
      'light',
      'no-color.org: configuration comes first',
    );
  });

  test('for those who do not tell red from green have neither', () => {
    assert.doesNotMatch(coloursOf(colourBlindSkin), /red|green/);
  });

  test('for a light background have no yellow and no cyan', () => {
    assert.doesNotMatch(coloursOf(lightSkin), /yellow|cyan/);
  });
});
