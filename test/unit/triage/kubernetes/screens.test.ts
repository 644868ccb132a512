import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import {
  assertGolden,
  type Screen,
  type ScreenOptions,
  withScreen,
} from '../../../support/inspector/harness.js';
import { exampleFaults } from '../../../support/kubernetes/example-faults.js';
import { clusterWith, type FakeKubernetes } from '../../../support/kubernetes/fake-kubernetes.js';
import {
  crashing,
  deletedNamespace,
  kubernetesWith,
  lease,
  minuteMs,
  pod,
} from '../../../support/kubernetes/objects.js';

/** This host has no files of Kubernetes, wherever the tests run. */
const environment = { ETCDSCOPE_ROOT: '/nonexistent' };

const troubled = kubernetesWith([
  ...(exampleFaults.webhooks[0]?.objects.slice(0, 4) ?? []),
  lease('kube-system', 'kube-scheduler', 12 * minuteMs, 'master-1_029e584c'),
  pod('coredns-7d4b9c8f5b-x2x7k', crashing('coredns')),
  deletedNamespace('old-shop', {
    NamespaceFinalizersRemaining:
      'Some content in the namespace has finalizers remaining: acme.io/archive in 2 resource instances',
  }),
]);

async function withTriage(
  kubernetes: FakeKubernetes,
  size: Pick<ScreenOptions, 'columns' | 'rows'>,
  use: (screen: Screen) => Promise<void>,
): Promise<void> {
  const client = new FakeClient(clusterWith(kubernetes)).up();
  await withScreen({ client, environment, ...size }, async (screen) => {
    await screen.press('5');
    await screen.advance(3_000);
    await use(screen);
  });
}

for (const size of [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
]) {
  const name = `${size.columns}x${size.rows}`;

  test(`Kubernetes in the Triage pane at ${name}`, async () => {
    await withTriage(kubernetesWith([]), size, async (screen) => {
      assertGolden(screen, `triage-kubernetes-well-${name}`);
    });
    await withTriage(troubled, size, async (screen) => {
      assertGolden(screen, `triage-kubernetes-${name}`);
      await screen.press('end', 'up', 'up', 'up', 'return');
      assertGolden(screen, `triage-kubernetes-end-${name}`);
    });
  });
}

test("the inspector's report has the verdict of a broken Kubernetes", async (t) => {
  const file = join(await emptyFolder(t), 'report.json');
  await withTriage(troubled, { columns: 120, rows: 40 }, async (screen) => {
    await screen.press(':');
    await screen.type(`report ${file}`);
    await screen.press('return');
    await eventually('the report is written', async () => {
      await screen.settle();
      return existsSync(file);
    });
  });
  const { verdict, findings, kubernetesProblems } = JSON.parse(readFileSync(file, 'utf8'));
  const isCritical = ({ severity }: { severity: string }) => severity === 'critical';
  assert.deepEqual(
    [verdict, findings.some(isCritical), kubernetesProblems.some(isCritical)],
    ['critical', false, true],
  );
});

test('a finding that fits into the pane is shown to the end of its last command', async () => {
  await withTriage(troubled, { columns: 80, rows: 24 }, async (screen) => {
    await screen.press('end', 'up', 'up', 'up', 'up', 'up', 'return', 'return');
    assert.match(screen.frame, /❯✖ no scheduler .*tail -n 50 .*c copies/su);
    await screen.press('home');
    assert.match(screen.frame, /❯✖ webhook .*kubectl patch .*Ignore/su);
  });
});

test('return lists each check that passed, and a finding stays open while the verdict is renewed', async () => {
  await withTriage(troubled, { columns: 120, rows: 80 }, async (screen) => {
    assert.doesNotMatch(screen.frame, /no learners/u);
    await screen.press('end', 'return', 'home', 'down', 'down', 'down', 'return');
    await screen.advance(6_000);
    assert.match(screen.frame, /cannot be reused.*│ {16}no learners/su);
  });
});

test('the finding of a pod comes first, and opens the pod without a shell command', async () => {
  const failing = kubernetesWith([pod('coredns-7d4b9c8f5b-x2x7k', crashing('coredns'))]);
  await withTriage(failing, { columns: 80, rows: 24 }, async (screen) => {
    assert.match(screen.frame, /╭ Triage.*\n│❯▲ kube-system\/coredns/u);
    assert.doesNotMatch(screen.frame, /var\/log|kube get/u);
    await screen.press('y');
    await screen.advance(500);
    assert.match(screen.frame, /╭ Value.*name: coredns-7d4b9c8f5b-x2x7k/su);
  });
});

test('the finding of a webhook lists the pods that should serve it', async () => {
  await withTriage(troubled, { columns: 80, rows: 24 }, async (screen) => {
    assert.match(screen.frame, /o lists the pods/u);
    await screen.press('o');
    await screen.advance(500);
    assert.match(screen.frame, /╭ Objects.*pods/u);
  });
});
