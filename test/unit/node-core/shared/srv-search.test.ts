import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listSearchNames } from '../../../../node-core/shared/srv-search.js';

test('a record is searched as resolv.conf(5) says', () => {
  const list = (configuration: string, record = '_a._tcp.p', host = 'm1') =>
    listSearchNames(record, configuration, host).join(' ');
  assert.equal(list('search x.test y.test\n'), '_a._tcp.p _a._tcp.p.x.test _a._tcp.p.y.test');
  assert.equal(list('search x\ndomain y\n#search z\n'), '_a._tcp.p _a._tcp.p.y');
  assert.equal(list('search x\noptions rotate ndots:2\n'), '_a._tcp.p _a._tcp.p.x');
  assert.equal(list('search x\noptions ndots:3\n'), '_a._tcp.p.x _a._tcp.p');
  assert.equal(list('search x\n', '_a._tcp.p.'), '_a._tcp.p.');
  assert.equal(list('', '_a._tcp.p', 'm1.x.test'), '_a._tcp.p _a._tcp.p.x.test');
  assert.equal(list('search .\n', '_a._tcp.p', 'm1.x.test'), '_a._tcp.p');
  assert.equal(list(''), '_a._tcp.p');
});
