import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { parseGetRequest } from '../../../source/commands/kube/get-request.js';
import { createPrinter, writePrinted } from '../../../source/commands/kube/printers.js';
import { readObject } from '../../../source/commands/kube/read-objects.js';
import { type Invocation, UsageError } from '../../../source/commands/shared/command.js';
import { KindCatalog } from '../../../source/kubernetes/objects/catalog.js';
import { readBuffered } from '../../support/read-buffered.js';

function print(template: string, kindName: string, data: object, isTTY: boolean): string {
  const flags = new Map([['output', `jsonpath=${template}`]]);
  const request = parseGetRequest(
    { flags, io: { stdout: { isTTY }, now: () => 0 } } as unknown as Invocation,
    [kindName, 'a'],
  );
  const value = Buffer.from(
    JSON.stringify({ apiVersion: 'v1', kind: kindName, metadata: { name: 'a' }, data }),
  );
  const stored = { key: 'a', namespace: 'default', name: 'a', revision: 1, value };
  const kind = new KindCatalog().find(kindName.toLowerCase());
  assert.ok(kind);
  const read = readObject(kind, stored, undefined);
  const printer = createPrinter(request.print, 'one', false);
  const stdout = Object.assign(new PassThrough(), { isTTY });
  void writePrinted(stdout, printer, printer.print([read]));
  return String(readBuffered(stdout));
}

test('a template gives a pipe the exact value, and a terminal no control character but line feeds', () => {
  const text = 'a\n\u001b[2J\u202eb';
  assert.equal(print('{.data.text}', 'ConfigMap', { text }, false), text);
  for (const template of ['{.data.text}', '{.data}', '{..text}']) {
    assert.doesNotMatch(print(template, 'ConfigMap', { text }, true).replace('\n', ''), /\p{C}/u, template);
  }
});

test('a template does not reveal a Secret', () => {
  for (const template of ['{.data.password}', '{.data}', '{$}']) {
    assert.doesNotMatch(print(template, 'Secret', { password: 'aHVudGVyMg==' }, false), /aHVudGVy/u);
  }
});

test('a template that is not closed, or ends no range, is a usage error', () => {
  for (const template of ['{.data', '{"a}', '{.data}{end}', '{.data[}']) {
    assert.throws(() => print(template, 'ConfigMap', {}, false), UsageError, template);
  }
});
