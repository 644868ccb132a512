import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, test } from 'node:test';
import type { ActionsDialog } from '../../../../source/inspector/actions/dialog.js';
import { panes } from '../../../../source/inspector/app/layout/panes.js';
import type { ContextsDialog } from '../../../../source/inspector/contexts/state.js';
import type { WidePhase } from '../../../../source/inspector/keys/search.js';
import { paneIds, type ReaderPageId } from '../../../../source/inspector/state/intent.js';
import type { EditStage } from '../../../../source/inspector/value/edit-state.js';
import type { WatchDialog } from '../../../../source/inspector/watch/state.js';
import type { UsageBy } from '../../../../source/keyspace/search/usage-groups.js';

const sizes = ['80x24', '120x40'];
const folder = path.join(import.meta.dirname, 'golden');

/**
 * The golden frame of each dialog; `undefined` for dialogs that draw none. The types require an entry for
 * each new dialog.
 */
const dialogs: {
  readonly actions: Readonly<Record<ActionsDialog['kind'], string>>;
  readonly contexts: Readonly<Record<ContextsDialog['kind'], string>>;
  readonly editing: Readonly<Record<EditStage['kind'], string | undefined>>;
  readonly search: Readonly<Record<WidePhase['kind'], string>>;
  readonly usage: Readonly<Record<UsageBy, string>>;
  readonly watch: Readonly<Record<WatchDialog['kind'], string>>;
  readonly reader: Readonly<Record<Exclude<ReaderPageId, 'description'>, string>>;
} = {
  actions: {
    target: 'actions-target',
    snapshot: 'actions-snapshot',
    member: 'members-replace',
    recovery: 'actions-recovery',
    planning: 'actions-planning',
    refused: 'actions-not-planned',
    confirm: 'actions-compact-plan',
    running: 'actions-running',
    ended: 'actions-ended',
    repaired: 'actions-repair-refused',
    ways: 'actions-ways',
    'way-field': 'actions-way-field',
    load: 'actions-load',
    outdated: 'actions-outdated',
    'keys-form': 'keys-new',
    'report-file': 'actions-report-file',
    'report-writing': 'actions-report-writing',
    'report-written': 'actions-report-written',
  },
  contexts: {
    listing: 'contexts-listing',
    choosing: 'contexts-list',
    connecting: 'contexts-connecting',
    user: 'contexts-user',
    permission: 'contexts-permission',
    password: 'contexts-password',
    failed: 'contexts-failed',
  },
  editing: {
    editor: undefined,
    planning: 'value-edit-planning',
    refused: 'value-edit-refused',
    confirming: 'value-edit-plan',
    malformed: 'value-edit-malformed',
    kept: undefined,
    conflict: 'value-edit-conflict',
  },
  search: {
    planning: 'search-planning',
    offered: 'search-cost',
    running: 'search-running',
    stopped: 'search-stopped',
    done: 'search-results',
    failed: 'search-failed',
  },
  usage: { prefix: 'du-prefixes', kind: 'du-kinds', namespace: 'du-namespaces' },
  watch: { change: 'watch-change', noise: 'watch-noise', top: 'watch-top' },
  reader: { help: 'help', notices: 'notices', logs: 'objects-logs', certificates: 'certificates' },
};

const files = readdirSync(folder);
const readGolden = (file: string): string => readFileSync(path.join(folder, file), 'utf8');

describe('golden frames', () => {
  test('there is one of every pane, at both sizes', () => {
    for (const size of sizes) {
      for (const id of paneIds) {
        const title = `╭ ${panes[id].name} `;
        const shown = files.filter((file) => file.includes(size) && readGolden(file).includes(title));
        assert.notEqual(shown.length, 0, `no golden frame of ${title} at ${size}`);
      }
    }
  });

  test('there is one of every dialog, at both sizes', () => {
    const names = Object.values(dialogs).flatMap((kinds) => Object.values(kinds));
    for (const name of [...names, 'palette', 'leaving', 'value-owners']) {
      if (name === undefined) {
        continue;
      }
      for (const size of sizes) {
        assert.ok(files.includes(`${name}-${size}.txt`), `${name} at ${size}`);
      }
    }
  });

  test('each has the other size beside it, and as many rows and cells as it says', () => {
    for (const file of files) {
      const [, name = '', columns = '', rows = ''] = /^(.+)-(\d+)x(\d+)\.txt$/u.exec(file) ?? [];
      const lines = readGolden(file).trimEnd().split('\n');
      assert.ok(lines.length <= Number(rows), file);
      assert.ok(
        sizes.includes(`${columns}x${rows}`) || name === 'too-small' || file === 'overview-200x55.txt',
        file,
      );
      for (const size of name === 'too-small' ? [] : sizes) {
        assert.ok(files.includes(`${name}-${size}.txt`), `${name} at ${size}`);
      }
    }
  });
});
