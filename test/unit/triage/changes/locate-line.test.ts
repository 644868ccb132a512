import assert from 'node:assert/strict';
import { test } from 'node:test';
import { locateLine } from '../../../../source/triage/collect/changes/log-errors.js';

const unit =
  '[Service]\n# --kubeconfg is an example\nEnvironment="ARGS=--kubeconfg=/etc/k.conf"\nExecStart=/usr/bin/kublet $ARGS\n';
const toml = 'version = 2\n[plugins]\n  snapshotter = "overlyfs"\n';

test('the line of a file is found by the position or by a word in the messages of systemd, the kubelet and containerd', () => {
  for (const [path, text, message, line] of [
    [
      '/lib/kubelet.service',
      unit,
      "/lib/kubelet.service:4: Unknown key 'ExecStat' in section [Service], ignoring.",
      4,
    ],
    ['/lib/kubelet.service', unit, 'failed to parse kubelet flag: unknown flag: --kubeconfg', 3],
    [
      '/lib/kubelet.service',
      unit,
      'kubelet.service: Failed to locate executable /usr/bin/kublet: No such file or directory',
      4,
    ],
    [
      '/etc/config.toml',
      toml,
      'containerd: failed to load TOML: /etc/config.toml: (2, 9): unexpected token',
      2,
    ],
    ['/etc/config.toml', toml, 'failed to find snapshotter "overlyfs"', 3],
    ['/etc/config.toml', toml, '/lib/other.service:2: Unknown key', undefined],
    ['/etc/config.toml', toml, 'a new version of the plugins is available', undefined],
  ] as const) {
    assert.equal(locateLine(path, text, [message]), line, message);
  }
});

test('a word counts only if one line has it, the longest word first, and never the path of the file itself', () => {
  const text =
    'a: /etc/ca.crt\nb: /etc/ca.crt\nmax_pods: 1\nsocket: unix:///run/cri/cri.sock\nself: /etc/k.yaml\n';
  for (const [message, line] of [
    ['open /etc/ca.crt: no such file or directory', undefined],
    ['unknown field max_pods', 3],
    ['max_pods: dial unix /run/cri/cri.sock: no such file or directory', 4],
    ['cannot reach "unix:///run/cri/cri.sock"', 4],
    ['cannot load /etc/k.yaml', undefined],
  ] as const) {
    assert.equal(locateLine('/etc/k.yaml', text, [message]), line, message);
  }
});

test('a position comes before a word, if the file has that line', () => {
  const locate = (line: number) =>
    locateLine('/etc/k.yaml', 'a: 1\nmax_pods: 1', [
      `max_pods: yaml: line ${line}: did not find expected key`,
    ]);
  assert.deepEqual([0, 1, 2, 3].map(locate), [2, 1, 2, 2]);
  assert.equal(locateLine('/etc/k.yaml', 'a: 1\nb: 1', ['yaml: line 2: did not find expected key']), 2);
});
