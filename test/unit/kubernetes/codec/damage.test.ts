import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DamageFinder, findDamage } from '../../../../source/kubernetes/codec/damage.js';
import { describeValue } from '../../../../source/kubernetes/codec/describe.js';
import { isIntactProtobuf } from '../../../../source/kubernetes/codec/intact-protobuf.js';
import { encodeNode } from '../../../support/kubernetes/stored-nodes.js';
import { encodePod } from '../../../support/kubernetes/stored-pods.js';
import { entry, field, stored } from '../../../support/kubernetes/wire-writer.js';
import { seededRandom, testSeed } from '../../../support/seeded-random.js';

const secret = stored(
  'v1',
  'Secret',
  field(1, field(1, 'db')),
  entry(2, 'password', 'hunter\n2'),
  field(3, 'Opaque'),
);
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const jsonSecret = (password: unknown): Buffer =>
  json({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, data: { password } });

describe('damage', () => {
  test('is not found in values that an API server can read', () => {
    const sound = [
      secret,
      jsonSecret('aHVudGVyMg=='),
      jsonSecret(null),
      json({ apiVersion: 'acme.io/v1', kind: 'Widget', data: { password: 'hunter2' } }),
      Buffer.from('k8s:enc:aescbc:v1:key1:\x01'),
      Buffer.from('29253440'),
      Buffer.from('{{ .Values.name }}'),
      Buffer.from(''),
    ];
    assert.deepEqual(
      sound.map((value) => findDamage(value)),
      sound.map(() => undefined),
    );
  });

  test('is found in protobuf that was cut, changed or sent through a terminal, and its cause is named', () => {
    assert.match(findDamage(secret.subarray(0, 30)) ?? '', /^damaged protobuf: .*too long for its message/);
    for (let bit = 0; bit < 32; bit += 1) {
      const flipped = Buffer.from(secret);
      flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      assert.match(
        findDamage(flipped) ?? '',
        /^damaged protobuf: it begins with .*, not with 6b 38 73 00$/,
        `bit ${bit}`,
      );
    }
    assert.match(
      findDamage(Buffer.concat([secret, Buffer.from('\n')])) ?? '',
      /a line feed was added at its end/,
    );
    const typed = Buffer.from(secret.toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
    assert.match(findDamage(typed) ?? '', /line feeds became CR LF/);
  });

  test('is found in JSON that does not parse, or has other types than its kind', () => {
    assert.match(findDamage(jsonSecret('aHVudGVyMg==').subarray(0, 60)) ?? '', /^JSON that does not parse: /);
    assert.equal(
      findDamage(jsonSecret('hunter2')),
      'JSON that is not a valid Secret: data.password is illegal base64 data',
    );
    const deployment = (replicas: unknown, ports: unknown): Buffer =>
      json({
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        spec: { replicas, template: { spec: { containers: [{ name: 'a', ports }] } } },
      });
    assert.equal(findDamage(deployment(3, [{ containerPort: 80 }])), undefined);
    assert.match(
      findDamage(deployment('3', [])) ?? '',
      /not a valid Deployment: spec\.replicas is not an integer$/,
    );
    assert.match(
      findDamage(deployment(3, {})) ?? '',
      /spec\.template\.spec\.containers\[0\]\.ports is not a list$/,
    );
  });

  test('is found in values that are not objects but have a key for one, under any root', () => {
    const finder = new DamageFinder(['/registry/']);
    const found = (key: string, value: string | Buffer): string | undefined =>
      finder.find(key, Buffer.from(value));
    assert.match(found('/registry/configmaps/a/b', 'hello') ?? '', /^text, where/);
    assert.match(found('/registry/configmaps/a/b', '') ?? '', /^empty, where/);
    assert.match(found('/registry/configmaps/a/b', '{"a":1}') ?? '', /^JSON without apiVersion and kind/);
    assert.equal(found('/registry/secrets/a/db', secret), undefined);
    assert.equal(found('compact_rev_key', '29253440'), undefined);
    assert.equal(found('/config/mode', 'on'), undefined);
    assert.equal(found('/prod/secrets/a/db', 'text'), undefined, 'nothing says yet that it is a registry');
    assert.equal(found('/prod/secrets/a/db', secret), undefined);
    assert.match(found('/prod/secrets/a/db2', 'text') ?? '', /^text, where/);
  });
});

test('the quick check passes real objects, and no changed bytes in which the decoder finds a problem', () => {
  const seed = testSeed();
  const random = seededRandom(seed);
  const objects = [encodePod(0), encodePod(5), encodeNode(0), secret].map((each) => Buffer.from(each));
  assert.ok(objects.every(isIntactProtobuf));
  for (let round = 0; round < 2_000; round += 1) {
    const changed = Buffer.from(random.pick(objects));
    changed[4 + random.below(changed.length - 4)] = random.pick([
      random.below(256),
      ...Buffer.from('{}"\\:,'),
    ]);
    const value = isIntactProtobuf(changed) ? describeValue(changed) : undefined;
    const isIntact = value === undefined || (value.kind === 'object' && value.problems.length === 0);
    assert.ok(isIntact, `seed ${seed}, round ${round}`);
  }
});
