import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { kindMessage } from '../../../../../source/kubernetes/codec/schema.js';
import { builtInKinds } from '../../../../../source/kubernetes/objects/built-in-kinds.js';
import { apiVersionOf } from '../../../../../source/kubernetes/objects/kind.js';
import { checkRow } from '../../../../support/kubernetes/check-row.js';
import { encodeObject } from '../../../../support/kubernetes/encode-object.js';
import { scaleRounds } from '../../../../support/rounds.js';
import { createRandomObject } from './random-object.js';

describe('a row of the fields that its table declares is the row of the whole object', () => {
  for (const kind of builtInKinds) {
    const apiVersion = apiVersionOf(kind);
    const message = kindMessage(apiVersion, kind.kind);
    test(`for objects with random fields: ${kind.plural} ${apiVersion}`, () => {
      assert.ok(message !== undefined);
      for (let seed = 1; seed <= scaleRounds(40); seed += 1) {
        const value = encodeObject(apiVersion, kind.kind, createRandomObject(message, seed));
        checkRow(kind, value, `seed ${seed}`);
      }
    });
  }
});
