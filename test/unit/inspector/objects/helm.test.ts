import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { type Screen, withScreen } from '../../../support/inspector/harness.js';
import { changeRelease, storeRecord } from '../../../support/kubernetes/helm-records.js';
import { objectsCluster } from './objects-cluster.js';

const keyOf = (directory: string, revision: number): string =>
  `/registry/${directory}/apps/sh.helm.release.v1.web.v${revision}`;

const textOf = ({ lines }: Screen): string => lines.join('\n');

for (const kind of ['Secret', 'ConfigMap'] as const) {
  test(`:helm follows the latest revision in a ${kind}, and shows its values only after m`, () => {
    const directory = `${kind.toLowerCase()}s`;
    const record = (revision: number, status: string) =>
      storeRecord(kind, revision, changeRelease(revision, { status, description: '\x1b[2Jdone' }));
    const keys = {
      ...objectsCluster.keys,
      [keyOf(directory, 9)]: record(9, 'failed'),
      [keyOf(directory, 10)]: record(10, 'deployed'),
    };
    const client = new FakeClient({ ...objectsCluster, keys }).up();
    return withScreen({ client, columns: 160, rows: 50 }, async (screen) => {
      await screen.type(':helm shop,other');
      await screen.press('return');
      assert.match(textOf(screen), /There are no \S+ in shop, other/u);
      await screen.type(':helm shop,apps');
      await screen.press('return');
      assert.match(textOf(screen), /apps +web +10 +deployed +store-0\.3\.1/u);
      assert.doesNotMatch(textOf(screen), /failed/u);

      await screen.press('d');
      assert.match(textOf(screen), /9 +failed, store-0\.3\.1.*\n.*10 +deployed, /u);
      assert.doesNotMatch(textOf(screen), /second-password/u);
      await screen.press('escape');

      client.write(keyOf(directory, 11), record(11, 'pending-upgrade'), screen.clock.nowMs());
      await screen.advance(1_000);
      assert.match(textOf(screen), /apps +web +11 +pending-upgrade/u);
      assert.doesNotMatch(textOf(screen), /web +10 /u);

      await screen.press('return');
      assert.match(textOf(screen), /Helm release web, revision 11: pending-upgrade/u);
      assert.doesNotMatch(textOf(screen), /second-password/u);
      await screen.press('x');
      assert.match(textOf(screen), /password: second-password/u);
    });
  });
}
