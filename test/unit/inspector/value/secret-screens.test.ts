import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { detectNature } from '../../../../source/keyspace/values/document.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { withScreen } from '../../../support/inspector/harness.js';
import { encodeObject } from '../../../support/kubernetes/encode-object.js';
import { objectsCluster } from '../objects/objects-cluster.js';

const base64 = (text: string | Buffer): string => Buffer.from(text).toString('base64');

const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  type: 'Opaque',
  metadata: {
    name: 'db',
    namespace: 'shop',
    labels: { app: 'web' },
    annotations: {
      'kubectl.kubernetes.io/last-applied-configuration': 'hunter2',
      'kapp.k14s.io/original': 'hunter2',
    },
  },
  data: { password: base64('hunter2'), store: base64('\x1b]0;x\x07') },
};
const hidden = /hunter2|aHVudGVyMg/u;

test('a masked Secret shows its labels and keys, is not copied, and one key decodes it', async () => {
  const keys = { ...objectsCluster.keys, '/registry/secrets/shop/db': JSON.stringify(secret) };
  await withScreen({ client: new FakeClient({ ...objectsCluster, keys }).up(), rows: 40 }, async (screen) => {
    await screen.type(':secrets');
    await screen.press('return', 'y');
    await screen.advance(200);
    await screen.press('c', 'Y');
    assert.match(
      screen.frame,
      /Press x to show the contents.*password: \(masked, 7 bytes\).*app: web.*name: db/su,
    );
    assert.doesNotMatch(screen.frame, hidden);
    assert.deepEqual(screen.terminal.clipboard, []);
    await screen.press('x', 'c');
    assert.match(screen.frame, /password: hunter2/u);
    const [copied = ''] = screen.terminal.clipboard;
    assert.match(
      copied,
      /^stringData:\n {2}password: hunter2\napiVersion: v1\ndata:\n {2}store: G10wO3gH\nkind: Secret\n/u,
    );
    await screen.press('x');
    assert.doesNotMatch(screen.frame, hidden);
    await screen.press('escape', 'x');
    await screen.advance(200);
    assert.match(screen.frame, /password: hunter2/u, 'x decodes from the table');
  });
});

test('the outline of a Helm record has nothing of the release but its summary', () => {
  const release = { name: 'web', version: 1, info: { status: 'deployed' }, config: { password: 'hunter2' } };
  const packed = base64(gzipSync(JSON.stringify(release)));
  const metadata = { name: 'sh.helm.release.v1.web.v1', namespace: 'shop', labels: { owner: 'helm' } };
  const value = encodeObject('v1', 'ConfigMap', { metadata, data: { release: packed } });
  const { text = '' } = detectNature(`/registry/configmaps/shop/${metadata.name}`, value).outline ?? {};
  assert.match(text, /revision 1: deployed.*release: \(masked, \d+ bytes\).*owner: helm/su);
  assert.ok(!text.includes(packed.slice(0, 12)) && !hidden.test(text), text);
});
