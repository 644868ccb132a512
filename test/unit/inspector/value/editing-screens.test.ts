import assert from 'node:assert/strict';
import { chmod, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { emptyFolder } from '../../../support/empty-folder.js';
import { eventually } from '../../../support/eventually.js';
import { demoCluster } from '../../../support/inspector/demo-cluster.js';
import { FakeClient } from '../../../support/inspector/fake-client.js';
import type { FakeValue } from '../../../support/inspector/fake-cluster.js';
import { assertGolden, type Screen, withScreen } from '../../../support/inspector/harness.js';
import { field, stored } from '../../../support/kubernetes/wire-writer.js';

const sizes = [
  [80, 24],
  [120, 40],
] as const;

interface Place {
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** Creates a private directory with a shell script as the editor. `$1` is the file to edit. */
async function placeWith(t: TestContext, script: string): Promise<Place> {
  const directory = await emptyFolder(t);
  const editor = path.join(directory, 'editor');
  await writeFile(editor, `#!/bin/sh\n${script}\n`);
  await chmod(editor, 0o700);
  return {
    directory,
    environment: { EDITOR: editor, XDG_STATE_HOME: directory, XDG_RUNTIME_DIR: directory },
  };
}

/** Waits in real time, because editors and files are real. The clock of the screen stands still. */
async function settleUntil(screen: Screen, text: string): Promise<void> {
  await eventually(`the screen says ${text}`, async () => {
    await screen.settle();
    return screen.frame.includes(text);
  });
}

async function showKey(screen: Screen, key: string): Promise<void> {
  for (let level = 0; level < key.split('/').length - 2; level += 1) {
    await screen.press('right', 'down');
  }
  await screen.advance(200);
  await screen.press('v');
  await screen.advance(200);
}

async function withKey(
  { environment }: Place,
  [columns, rows]: readonly [number, number],
  [key, value]: readonly [string, FakeValue],
  use: (screen: Screen, client: FakeClient) => Promise<void>,
): Promise<void> {
  const [single] = demoCluster.members;
  assert.ok(single);
  const cluster = { ...demoCluster, members: [single], leaderId: single.id, keys: { [key]: value } };
  const client = new FakeClient(cluster).up();
  await withScreen({ client, columns, rows, writable: true, environment }, async (screen) => {
    await showKey(screen, key);
    await use(screen, client);
  });
}

const storedText = (client: FakeClient, key: string): string =>
  Buffer.from(client.store.range({ key: Buffer.from(key) }).kvs[0]?.value ?? []).toString();

/** Edits a key that someone else writes before the plan is confirmed. */
async function untilConflict(screen: Screen, client: FakeClient, key: string, theirs: string): Promise<void> {
  await screen.press('e');
  await settleUntil(screen, `Write ${key}`);
  client.write(key, theirs, screen.clock.nowMs());
  await screen.press('pagedown', 'pagedown');
  await screen.type('prod-a');
  await screen.press('return');
  await settleUntil(screen, 'Changed meanwhile');
  await screen.advance(200);
}

const limits = ['/config/limits', '{"rate":200}\n'] as const;
const pod = stored('v1', 'Pod', field(1, field(1, 'web-1'), field(3, 'default')));

describe('editing a value on the screen', () => {
  test('keeps the text over a break, and shows another value with the same revision as a conflict', async (t) => {
    await withKey(await placeWith(t, 'sed -i s/200/300/ "$1"'), sizes[0], limits, async (screen, client) => {
      await screen.press('e');
      await settleUntil(screen, 'Write /config/limits');
      const { revision } = client.store;
      client.store.revision -= 1;
      client.store.write(limits[0], '{"rate":7}\n');
      client.reset({ kind: 'broken', seenRevision: revision, revision });
      await screen.advance(200);
      assert.doesNotMatch(screen.frame, /Write \/config/u);
      await screen.press('e');
      await screen.type('prod-a');
      await screen.press('return');
      await settleUntil(screen, 'Changed meanwhile');
      assert.match(screen.frame, /etcd was restored.*Theirs.*200 → 7.*Mine.*200 → 300/su);
      assert.equal(storedText(client, limits[0]), '{"rate":7}\n');
    });
  });

  test('shows a conflict after a break while the editor is open', async (t) => {
    const place = await placeWith(t, 'until [ -e "$0.go" ]; do sleep 0.01; done; sed -i s/200/300/ "$1"');
    await withKey(place, sizes[0], limits, async (screen, client) => {
      await screen.press('e');
      const { revision } = client.store;
      client.store.revision -= 1;
      client.store.write(limits[0], '{"rate":7}\n');
      client.reset({ kind: 'broken', seenRevision: revision, revision });
      await writeFile(path.join(place.directory, 'editor.go'), '');
      await settleUntil(screen, 'Changed meanwhile');
      assert.match(screen.frame, / RO .*Theirs.*200 → 7.*Mine.*200 → 300/su);
      assert.equal(storedText(client, limits[0]), '{"rate":7}\n');
    });
  });

  for (const size of sizes) {
    const name = `${size[0]}x${size[1]}`;

    test(`shows the plan and what changes, writes once confirmed, and leaves no file: ${name}`, async (t) => {
      const place = await placeWith(t, `sed -i s/200/300/ "$1"; ls -l "$1" > ${'"$0".seen'}`);
      await withKey(place, size, limits, async (screen, client) => {
        await screen.press('e');
        await settleUntil(screen, 'Write /config/limits');
        assertGolden(screen, `value-edit-plan-${name}`);
        await screen.press('pagedown', 'pagedown');
        await screen.type('prod-a');
        await screen.press('return');
        await settleUntil(screen, '─ done');
        assert.equal(storedText(client, limits[0]), '{"rate":300}\n');
        const left = await readdir(place.directory);
        assert.deepEqual(
          left.filter((file) => file.startsWith('etcdscope-edit-')),
          [],
        );
        assert.match(await readFile(path.join(place.directory, 'editor.seen'), 'utf8'), /^-rw------- /u);
        const log = await readFile(path.join(place.directory, 'etcdscope', 'audit.log'), 'utf8');
        assert.doesNotMatch(log, /rate/u);
      });
    });

    test(`shows both sides of a conflict: ${name}`, async (t) => {
      const place = await placeWith(t, 'sed -i s/200/300/ "$1"');
      await withKey(place, size, limits, async (screen, client) => {
        await screen.press('e');
        await settleUntil(screen, 'Write /config/limits');
        client.store.write(limits[0], '{"rate":250}\n');
        await screen.press('pagedown', 'pagedown');
        await screen.type('prod-a');
        await screen.press('return');
        await settleUntil(screen, 'Changed meanwhile');
        assertGolden(screen, `value-edit-conflict-${name}`);
        await screen.press('o');
        await settleUntil(screen, 'Write /config/limits');
        assert.match(screen.frame, /"?rate"?: 250/u);
        await screen.press('escape');
        assert.match(screen.frame, /Nothing was written/u);
      });
    });

    test(`refuses to edit Kubernetes objects, and names kubectl: ${name}`, async (t) => {
      const place = await placeWith(t, 'exit 1');
      await withKey(place, size, ['/registry/pods/default/web-1', pod], async (screen) => {
        await screen.press('e');
        assertGolden(screen, `value-edit-refused-${name}`);
        await screen.press('escape', 'delete');
        assert.match(screen.frame, /kubectl -n default delete pod web-1/u);
      });
    });
  }

  test('says that nothing was written when the editor fails, is missing or changes nothing', async (t) => {
    const cases = [
      ['exit 3', /ended with exit code 3\. Nothing was written/u],
      ['exec /nowhere/vi 2>/dev/null', /Nothing was written/u],
      ['true', /Nothing was written: the text was not changed/u],
    ] as const;
    for (const [script, said] of cases) {
      const place = await placeWith(t, script);
      await withKey(place, [120, 40], limits, async (screen) => {
        await screen.press('e');
        await settleUntil(screen, 'Nothing was');
        assert.match(screen.frame, said);
      });
    }
  });

  test('accepts an editor with arguments, and keeps the text when the plan is closed', async (t) => {
    const place = await placeWith(
      t,
      '[ "$1" = "-x y" ] || exit 9; sed -i s/200/300/ "$2"; cat "$2" >> "$0".seen',
    );
    const { EDITOR = '' } = place.environment;
    const arguing = { ...place, environment: { ...place.environment, VISUAL: `${EDITOR} '-x y'` } };
    await withKey(arguing, [120, 40], limits, async (screen) => {
      await screen.press('e');
      await settleUntil(screen, 'Write /config/limits');
      await screen.press('escape', 'e');
      await settleUntil(screen, 'Write /config/limits');
      const seen = await readFile(path.join(place.directory, 'editor.seen'), 'utf8');
      assert.equal(seen, '{\n  "rate": 300\n}\n'.repeat(2));
    });
  });

  test('does not add the line end that an editor adds', async (t) => {
    const place = await placeWith(t, 'sed -i s/one/two/ "$1"');
    await withKey(place, [120, 40], ['/config/word', 'one'], async (screen, client) => {
      await screen.press('e');
      await settleUntil(screen, 'Write /config/word');
      await screen.type('prod-a');
      await screen.press('return');
      await settleUntil(screen, '─ done');
      assert.equal(storedText(client, '/config/word'), 'two');
    });
  });

  test('masks a secret in its plan until asked', async (t) => {
    const place = await placeWith(t, 'sed -i s/hunter1/hunter2/ "$1"');
    await withKey(place, [120, 40], ['/vault/secrets/db', 'hunter1\n'], async (screen) => {
      await screen.press('e');
      assert.match(screen.frame, /masked\. Press x to show it, then edit it/u);
      await screen.press('x', 'e');
      await settleUntil(screen, 'Write /vault/secrets/db');
      assert.doesNotMatch(screen.frame, /\+hunter2/u);
      await screen.press('tab');
      assert.match(screen.frame, /\+hunter2/u);
    });
  });

  test('drops the own text and keeps the other one when a conflict is closed', async (t) => {
    const place = await placeWith(t, 'cat "$1" >> "$0".seen; sed -i s/200/300/ "$1"');
    await withKey(place, [120, 40], limits, async (screen, client) => {
      await untilConflict(screen, client, limits[0], '{"rate":250}\n');
      await screen.press('escape');
      await settleUntil(screen, '"rate": 250');
      assert.doesNotMatch(screen.frame, /Changed meanwhile/u);
      await screen.press('e');
      await settleUntil(screen, 'Nothing was written');
      const seen = await readFile(path.join(place.directory, 'editor.seen'), 'utf8');
      assert.equal(seen, '{\n  "rate": 200\n}\n{\n  "rate": 250\n}\n', 'the editor begins with theirs');
      assert.equal(storedText(client, limits[0]), '{"rate":250}\n');
      const log = await readFile(path.join(place.directory, 'etcdscope', 'audit.log'), 'utf8');
      assert.doesNotMatch(log, /"outcome":"done"/u);
    });
  });

  test('masks both sides of a conflict in a secret until asked, and again', async (t) => {
    const place = await placeWith(t, 'sed -i s/hunter1/hunter2/ "$1"');
    await withKey(place, [120, 40], ['/vault/secrets/db', 'hunter1\n'], async (screen, client) => {
      await screen.press('x');
      await untilConflict(screen, client, '/vault/secrets/db', 'hunter3\n');
      const sides = /[+-]hunter\d/u;
      assert.doesNotMatch(screen.frame, sides);
      assert.match(screen.frame, /x show secret/u);
      await screen.press('x');
      assert.match(screen.frame, /\+hunter2/u);
      assert.match(screen.frame, /\+hunter3/u);
      await screen.press('x');
      assert.doesNotMatch(screen.frame, sides);
    });
  });

  test('asks for the permission while read-only, and then opens the editor', async (t) => {
    const { environment } = await placeWith(t, 'sed -i s/200/300/ "$1"');
    const client = new FakeClient({ ...demoCluster, keys: { [limits[0]]: limits[1] } }).up();
    await withScreen({ client, columns: 120, rows: 40, environment }, async (screen) => {
      await showKey(screen, limits[0]);
      await screen.press('e');
      assert.match(screen.frame, /Type prod-a to allow changes/u);
      await screen.type('prod-a\r');
      await settleUntil(screen, 'Type y to confirm');
    });
  });
});

test('the plan of an edit shows the change first, and the shell commands on request', async (t) => {
  const place = await placeWith(t, 'printf 500 > "$1"');
  await withKey(place, [120, 40], ['/config/rps', '250'], async (screen) => {
    await screen.press('e');
    await settleUntil(screen, 'Write /config/rps');
    assert.match(screen.frame, /\+500.*Steps.*Undo.*u in Value/su);
    assert.doesNotMatch(screen.frame, /etcdctl|etcdscope undo/u);
    await screen.press('ctrl+o');
    assert.match(screen.frame, /✔ a leader.*Same as.*etcdctl/su);
    assert.doesNotMatch(screen.frame, /etcdscope undo/u);
  });
});

async function confirmWrite(screen: Screen): Promise<void> {
  await settleUntil(screen, 'to confirm');
  await screen.press('pagedown', 'pagedown');
  await screen.type('prod-a\r');
  await settleUntil(screen, '─ done');
}

for (const [size, key, expected] of [
  [sizes[0], 'e', '{"rate":300}\n'],
  [sizes[1], 'w', '{\n  "rate": 3oo\n}'],
] as const) {
  test(`an edit that breaks JSON says where, and continues with ${key}`, async (t) => {
    const place = await placeWith(t, 'sed -i -e s/3oo/300/ -e s/200/3oo/ "$1"');
    await withKey(place, size, limits, async (screen, client) => {
      await screen.press('e');
      await settleUntil(screen, 'no longer valid JSON: see line 2, column 11');
      assertGolden(screen, `value-edit-malformed-${size.join('x')}`);
      await screen.press(key);
      await confirmWrite(screen);
      assert.equal(storedText(client, limits[0]), expected);
    });
  });
}

test('ctrl+s saves the stored bytes in a private file, and replaces no file', async (t) => {
  const place = await placeWith(t, 'true');
  const bytes = Buffer.from([0, 255, 13, 10, 27]);
  await withKey(place, sizes[1], ['/config/blob', bytes], async (screen) => {
    const saveAs = async (name: string) => {
      await screen.press('ctrl+u');
      await screen.paste(path.join(place.directory, name));
      await screen.press('return');
    };
    await screen.press('ctrl+s');
    await saveAs('editor');
    await settleUntil(screen, 'exists');
    await saveAs('blob');
    await settleUntil(screen, 'Saved 5 B');
    const file = path.join(place.directory, 'blob');
    assert.deepEqual([await readFile(file), (await stat(file)).mode & 0o777], [bytes, 0o600]);
  });
});

async function saveValue(screen: Screen, file: string): Promise<Buffer> {
  await screen.press('ctrl+s');
  await screen.advance(200);
  await settleUntil(screen, 'Save the value');
  await screen.press('ctrl+u');
  await screen.paste(file);
  await screen.press('return');
  await eventually('the dialog has closed', async () => {
    await screen.settle();
    return !screen.frame.includes('Save the value');
  });
  return readFile(file);
}

test('ctrl+s saves an object as YAML or as its stored bytes, by the name of the file', async (t) => {
  const place = await placeWith(t, 'true');
  const text = 'all:\n\tcc\n';
  const map = stored('v1', 'ConfigMap', field(1, field(1, 'a')), field(2, field(1, 'make'), field(2, text)));
  await withKey(place, sizes[1], ['/registry/configmaps/default/a', map], async (screen) => {
    const { kind, data } = parse(String(await saveValue(screen, path.join(place.directory, 'a.yaml'))));
    assert.deepEqual([kind, data], ['ConfigMap', { make: text }]);
    assert.deepEqual(await saveValue(screen, path.join(place.directory, 'a')), Buffer.from(map));
  });
});

test('ctrl+s and e act on a match of a search, whose value has not been read', async (t) => {
  const place = await placeWith(t, 'printf edited > "$1"');
  await withKey(place, sizes[0], limits, async (screen, client) => {
    const find = async (key: string) => {
      client.write(key, `value of ${key}`, screen.clock.nowMs());
      await screen.advance(1_000);
      await screen.press('1', '/', 'ctrl+u');
      await screen.type(`${key}\r`);
      await screen.advance(1_000);
      await settleUntil(screen, `❯${key}`);
    };
    await find('/other/one');
    assert.equal(String(await saveValue(screen, path.join(place.directory, 'one'))), 'value of /other/one');
    await find('/other/two');
    await screen.press('e');
    await screen.advance(200);
    await confirmWrite(screen);
    assert.equal(storedText(client, '/other/two'), 'edited');
  });
});

test('ctrl+s does not save a masked secret', async (t) => {
  const secret = stored('v1', 'Secret', field(1, field(1, 'a')));
  await withKey(
    await placeWith(t, 'true'),
    sizes[1],
    ['/registry/secrets/default/a', secret],
    async (screen) => {
      await screen.press('ctrl+s');
      assert.match(screen.frame, /Press x to show it, then save it/u);
    },
  );
});

test('a new key gets a pasted value whole, with its line ends and tabs', async (t) => {
  const value = `a:\n\tb: ${'x'.repeat(5_000)}\n\nc: 1\n`;
  await withKey(await placeWith(t, 'true'), sizes[1], limits, async (screen, client) => {
    await screen.press('1', 'N', 'ctrl+u');
    await screen.type('/new\r');
    await screen.paste(value.replaceAll('\n', '\r'));
    await screen.press('return', 'return');
    await confirmWrite(screen);
    assert.equal(storedText(client, '/new'), value);
  });
});

const patroni = (ttl: number, connections: number) =>
  `{"ttl":${ttl},"loop_wait":10,"postgresql":{"parameters":{"max_connections":${connections}}}}`;

for (const [name, theirs, resolve, key, expected] of [
  ['other fields are merged', patroni(60, 100), '', undefined, patroni(60, 200)],
  [
    'a resolved field is written',
    patroni(60, 150),
    "-e '/^|||/,/^>>>/d' -e '/^<<</d'",
    undefined,
    patroni(60, 200),
  ],
  ['o writes the own edit, and no marks', patroni(60, 150), '', 'o', patroni(30, 200)],
] as const) {
  test(`a conflict in compact JSON stays compact: ${name}`, async (t) => {
    const place = await placeWith(t, `sed -i ${resolve} -e s/100/200/ "$1"`);
    await withKey(place, sizes[1], ['/config/pg', patroni(30, 100)], async (screen, client) => {
      await untilConflict(screen, client, '/config/pg', theirs);
      assert.match(screen.frame, theirs.includes('150') ? /1 place changed/u : /do not overlap/u);
      await screen.press('e');
      if (key !== undefined) {
        await settleUntil(screen, 'still has conflict marks');
        await screen.press(key);
      }
      await confirmWrite(screen);
      assert.equal(storedText(client, '/config/pg'), expected);
    });
  });
}

test('a field that both sides add is marked, and a text that keeps both is not planned', async (t) => {
  const add = `sed -i 's/"a"/"limit": 500, "a"/' "$1"`;
  const keepBoth = `sed -i -e '/^[<>]/d' -e '/^|||/,/^===/d' -e '/"z": 1$/d' "$1"`;
  const place = await placeWith(t, `if grep -q mine "$1"; then ${keepBoth}; else ${add}; fi`);
  await withKey(place, sizes[1], ['/config/pg', '{"a":1,"m":2,"z":1}'], async (screen, client) => {
    await untilConflict(screen, client, '/config/pg', '{"a":1,"m":2,"z":1,"limit":50}');
    assert.match(screen.frame, /a field twice; each place/u);
    await screen.press('e');
    await settleUntil(screen, 'has the same field twice');
  });
});

test('conflict marks stop a write also after a break has ended their conflict', async (t) => {
  const wait = 'until [ -e "$0.go" ]; do sleep 0.01; done';
  const place = await placeWith(t, `if grep -q mine "$1"; then ${wait}; else echo two > "$1"; fi`);
  await withKey(place, sizes[1], ['/config/word', 'one'], async (screen, client) => {
    await untilConflict(screen, client, '/config/word', 'three');
    await screen.press('e');
    const { revision } = client.store;
    client.reset({ kind: 'broken', seenRevision: revision, revision });
    await writeFile(path.join(place.directory, 'editor.go'), '');
    await settleUntil(screen, 'still has conflict marks');
    assert.match(screen.frame, /w write anyway/u);
  });
});

test('the history offers u, and shows the current value once a revision is restored', async (t) => {
  await withKey(await placeWith(t, 'true'), sizes[0], ['/config/word', 'one'], async (screen, client) => {
    await screen.press('h');
    await screen.advance(1_000);
    client.write('/config/word', 'two', screen.clock.nowMs());
    await screen.advance(200);
    assert.match(screen.frame, /as of rev.*❯one.*u undo/su);
    await screen.press('u');
    await confirmWrite(screen);
    await screen.press('escape');
    await screen.advance(200);
    assert.equal(storedText(client, '/config/word'), 'one');
    assert.match(screen.frame, /Value ─ \/config\/word.*❯one/su);
  });
});
