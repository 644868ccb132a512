import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs } from '../../../../source/base/text/quantities.js';
import { rowText } from '../../../../source/base/text/rows.js';
import { certificateRows, listCertificates } from '../../../../source/inspector/members/view/certificates.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import { assertGolden, startMs, withScreen } from '../../../support/inspector/harness.js';
import { troubledCluster } from '../../../support/inspector/troubled-cluster.js';

test('the certificates of Kubernetes are listed by expiry, and an unread file is unknown', () => {
  const file = (path: string, fromDays: number, toDays: number) => ({
    path,
    user: 'the API server',
    isAuthority: false,
    validFromMs: startMs + fromDays * dayMs,
    validToMs: startMs + toDays * dayMs,
  });
  const certificates = [
    file('/pki/late.crt', 1, 300),
    file('/pki/\x1b[2J.crt', -9, 20),
    file('/pki/old.crt', -9, -1),
  ];
  const sections = listCertificates(undefined, { certificates, forbidden: ['/admin.conf'] });
  assert.match(
    certificateRows(sections, () => true, 76, startMs)
      .map(rowText)
      .join('\n'),
    /^Kubernetes on this host\n.*expired +\/pki\/old.crt\n.*20 ?d left +\/pki\/\\x1b.*\n.*not yet valid \/pki\/late.crt\n \/admin.conf +unknown/u,
  );
});

test('the files of etcd are listed once, and Kubernetes is not left out while it is checked', () => {
  const dates = { validFromMs: startMs, validToMs: startMs + dayMs };
  const certificates = ['/peer.crt', '/client.crt'].map((path) => ({ path, subject: 'CN=m1', ...dates }));
  const etcd = { members: [], certificateFiles: { certificates, problems: [], readAtMs: startMs } };
  const listNames = (host: Parameters<typeof listCertificates>[1]) =>
    listCertificates(etcd, host).map(({ lines }) => lines.map(({ name }) => name));
  assert.deepEqual(listNames('checking'), [[], ['/peer.crt', '/client.crt'], ['checking…']]);
  const client = { path: '/client.crt', user: 'the API server', isAuthority: false, ...dates };
  assert.deepEqual(listNames({ certificates: [client], forbidden: [] }), [
    [],
    ['/peer.crt'],
    ['/client.crt'],
  ]);
});

test(':certs lists the certificate of each member', async () => {
  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
  ] as const) {
    await withScreen(
      { client: new FakeClient(troubledCluster(startMs)).up(), columns, rows },
      async (screen) => {
        await screen.advance(1_000);
        await screen.type(':certs\r');
        assertGolden(screen, `certificates-${columns}x${rows}`);
      },
    );
  }
});
