import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowText } from '../../../../source/base/text/rows.js';
import { partRows } from '../../../../source/inspector/objects/view/description.js';

const parts = [
  {
    title: 'Containers',
    rows: [
      ['kube-rbac-proxy-performance-profile-controller', 'runs since 9m, ready'],
      ['kube-rbac-proxy-performance-profile-exporter', 'waits: CrashLoopBackOff'],
      ['main', 'runs since 9m, ready; image registry.example.com/platform/main:1.4.2'],
    ],
  },
  { title: 'Conditions', rows: [['PodReadyToStartContainers', 'yes, since 9m']] },
  { title: 'Spec', rows: [['', '  image: registry.example.com/platform/tuning-operator:1.4.2']] },
] as const;

test('a description shows labels of any length whole, and keeps the levels of YAML', () => {
  assert.deepEqual(parts.flatMap((part) => partRows(part, 48)).map(rowText), [
    '',
    'Containers',
    '  kube-rbac-proxy-performance-profile-controller',
    '        runs since 9m, ready',
    '  kube-rbac-proxy-performance-profile-exporter',
    '        waits: CrashLoopBackOff',
    '  main  runs since 9m, ready; image',
    '        registry.example.com/platform/main:1.4.2',
    '',
    'Conditions',
    '  PodReadyToStartContainers  yes, since 9m',
    '',
    'Spec',
    '    image:',
    '      registry.example.com/platform/tuning-opera',
    '      tor:1.4.2',
  ]);
});
