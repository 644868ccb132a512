import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { RecentHandshakes } from '../../../../source/etcd/client/served-certificate.js';
import { issue } from '../../../support/etcd/certificate-chains.js';

test('a handshake gives its certificate once, for its endpoint, and only while it is recent', () => {
  const shown = new X509Certificate(issue({ name: 'm1' }).cert).toLegacyObject();
  let nowMs = 0;
  const handshakes = new RecentHandshakes(() => nowMs);
  handshakes.add('https://m1:2379', shown);
  assert.equal(handshakes.takeCertificate('https://m2:2379'), undefined);
  assert.equal(handshakes.takeCertificate('https://m1:2379')?.subject, 'CN=m1');
  assert.equal(handshakes.takeCertificate('https://m1:2379'), undefined);
  handshakes.add('https://m1:2379', shown);
  nowMs += 2_000;
  assert.equal(handshakes.takeCertificate('https://m1:2379'), undefined);
});
