import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isForeignLetter, latinPress } from '../../../../source/inspector/keymap/latin-keys.js';

const press = (name: string) => ({ name, text: name });
const latin = (keys: string): string => Array.from(keys, (key) => latinPress(press(key)).name).join('');

describe('a press on another keyboard', () => {
  test('is the one that the same key makes on a Latin keyboard', () => {
    // The characters of a US keyboard that is set to Russian, row by row (xkeyboard-config, ru and ua).
    assert.equal(latin('йцукенгшщзхъ'), 'qwertyuiop[]');
    assert.equal(latin('фывапролджэ'), "asdfghjkl;'");
    assert.equal(latin('ячсмить'), 'zxcvbnm');
    assert.equal(latin('НПЖ.,'), 'YG:/?');
    assert.equal(latin('іїє'), "s]'");
  });

  test('is read in the full-width forms and signs of Chinese and Japanese input methods', () => {
    assert.equal(latin('：／？！＃－＋＝＿ｑＧ１'), ':/?!#-+=_qG1');
    assert.equal(latin('、【】「」'), '/[][]');
    assert.deepEqual(latinPress(press('\u3000')), { name: 'space', text: ' ' });
  });

  test('stays as it is on a Latin keyboard', () => {
    for (const name of ['j', ':', '/', 'é', 'ß', 'return', 'ctrl+c']) {
      assert.equal(latinPress(press(name)).name, name);
      assert.equal(isForeignLetter(press(name)), false);
    }
    assert.equal(isForeignLetter(press('ב')), true);
    assert.equal(isForeignLetter(press('中')), true);
  });
});
