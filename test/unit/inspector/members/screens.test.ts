import { test } from 'node:test';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, startMs, withScreen } from '../../../support/inspector/harness.js';
import { silence, troubledCluster } from '../../../support/inspector/troubled-cluster.js';

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
] as const;

for (const size of sizes) {
  const name = `${size.columns}x${size.rows}`;

  test(`members at ${name}: three that are healthy, and all about one of them`, async () => {
    const client = new FakeClient(demoCluster).up();
    await withScreen({ client, ...size }, async (screen) => {
      await screen.press('4');
      client.write('/registry/pods/default/web-3', '{}', startMs);
      await screen.advance(5_000);
      assertGolden(screen, `members-well-${name}`);
      await screen.press('down', 'return');
      assertGolden(screen, `member-details-${name}`);
    });
  });

  test(`members at ${name}: an alarm, a full quota, a certificate, and a member lost meanwhile`, async () => {
    const client = new FakeClient(troubledCluster(startMs)).up();
    await withScreen({ client, ...size }, async (screen) => {
      await screen.press('4');
      await screen.advance(3_000);
      silence(client, 'm3');
      await screen.advance(3_000);
      // Escape dismisses the notice about m3, and also leaves the pane.
      await screen.press('escape', '4');
      assertGolden(screen, `members-troubled-${name}`);
    });
  });
}
