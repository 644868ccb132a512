import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { EtcdClient } from '../../../source/etcd/client/api.js';
import {
  type InspectorOptions,
  type OpenInspector,
  openInspector,
} from '../../../source/inspector/app/run.js';
import type { SettingsStore } from '../../../source/inspector/app/settings-store.js';
import type { Host, Interruption } from '../../../source/inspector/app/terminal/terminal.js';
import type { Clusters } from '../../../source/inspector/contexts/effects/clusters.js';
import type { FollowedFile } from '../../../source/inspector/effects/followed-file.js';
import type { OpenHistory } from '../../../source/keyspace/history/log/open-history.js';
import type { OwnMembers } from '../../../source/local/cluster/own-members.js';
// Effects load these when they first need them. Loaded here, they are there at once, as `settle` expects.
import '../../../source/actions/plans/find-snapshot.js';
import '../../../source/inspector/triage/effects/followed-kubernetes.js';
import { effectRunners } from '../../../source/inspector/app/effect-runners.js';
import { FakeClock } from './fake-clock.js';
import { type CellLook, FakeTerminal } from './fake-terminal.js';

/** Local time, so that clocks on golden frames read the same in every time zone. */
export const startMs = new Date(2026, 10, 21, 10, 42, 7).getTime();

export interface ScreenOptions extends Pick<InspectorOptions, 'runRepair'> {
  readonly client: EtcdClient;
  readonly columns?: number;
  readonly rows?: number;
  readonly contextName?: string;
  readonly source?: string;
  readonly writable?: boolean;
  readonly forbidsWrites?: boolean;
  readonly environment?: Readonly<Record<string, string>>;
  readonly host?: Host;
  readonly keeping?: SettingsStore;
  readonly clusters?: Clusters;
  readonly ownMembers?: OwnMembers;
  readonly file?: FollowedFile;
  readonly openHistory?: OpenHistory;
  readonly notes?: readonly string[];
  /** Called in place of the signal that stops the process. */
  readonly stop?: () => void;
}

/**
 * The sequences that terminals send for keys, by the names that bindings use. Other names are typed as they
 * are.
 */
const sequences: Readonly<Record<string, string>> = {
  up: '\x1b[A',
  down: '\x1b[B',
  right: '\x1b[C',
  left: '\x1b[D',
  home: '\x1b[H',
  end: '\x1b[F',
  pageup: '\x1b[5~',
  pagedown: '\x1b[6~',
  delete: '\x1b[3~',
  return: '\r',
  tab: '\t',
  'shift+tab': '\x1b[Z',
  backspace: '\x7f',
  space: ' ',
};

function bytesOf(key: string): string {
  const control = /^ctrl\+([a-z])$/.exec(key)?.[1];
  if (control !== undefined) {
    return String.fromCharCode(control.charCodeAt(0) - 96);
  }
  return sequences[key] ?? key;
}

/** Turns of the event loop after which everything that responds at once has responded. */
const settleTurns = 12;

/** The check of Kubernetes yields more often on a slow machine. After these turns it waits for the clock. */
const checkTurnsMax = 2_000;

/**
 * An escape that changes nothing is given up after these looks. They are counted and not timed, because the program's own
 * timers then end earlier on a busy machine, too.
 */
const escapeLooksMax = 40;
const escapeLookMs = 5;

const children = new Set<ChildProcess>();
subscribe('child_process', (message) => {
  const { process: child } = message as { readonly process: ChildProcess };
  children.add(child.once('close', () => children.delete(child)));
});

/** A child process reads the disk of each etcd that runs on this machine, such as the etcd of another test. */
const probesDisk = (): boolean =>
  [...children].some(({ spawnargs }) => spawnargs?.some((each) => each.includes('iflag=direct')));

/** True while a file is read, written or closed. On a busy machine this takes any number of turns. */
const usesFiles = (): boolean =>
  probesDisk() || process.getActiveResourcesInfo().some((name) => /^FSReq|CloseReq$/u.test(name));

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Lets the event loop turn. Returns true if files are in use, after a pause that leaves the core to their threads. */
async function takeTurn(): Promise<boolean> {
  await turn();
  const isBusy = usesFiles();
  if (isBusy) {
    await pause(1);
  }
  return isBusy;
}

/** The home directory of the inspector in tests, so that it does not touch the real one. */
const home = mkdtempSync(path.join(tmpdir(), 'etcdscope-screens-'));
process.once('exit', () => rmSync(home, { recursive: true, force: true }));
const ownHome = { XDG_STATE_HOME: home, XDG_CONFIG_HOME: home };

/** The inspector on a terminal without a screen. Its clock stands still until `advance`. */
export class Screen {
  readonly terminal: FakeTerminal;
  readonly clock = new FakeClock(startMs);
  readonly inspector: OpenInspector;
  #ended: { readonly interruption: Interruption | undefined } | undefined;

  private constructor(options: ScreenOptions) {
    this.terminal = new FakeTerminal(options.columns ?? 80, options.rows ?? 24);
    this.inspector = openInspector(
      {
        client: options.client,
        contextName: options.contextName ?? 'prod-a',
        source: options.source ?? 'flags',
        writable: options.writable ?? false,
        forbidsWrites: options.forbidsWrites ?? false,
        stdin: this.terminal.stdin,
        stdout: this.terminal.stdout,
        stderr: this.terminal.stdout,
        environment: { ...ownHome, ETCDSCOPE_FIRST_PANE: 'keys', ...options.environment },
        clock: this.clock,
        // `settle` draws the frame that a test reads. Nobody sees the frames before it.
        maxFps: 1,
        ...(options.host === undefined ? {} : { host: options.host }),
        ...(options.clusters === undefined ? {} : { clusters: options.clusters }),
        ...(options.ownMembers === undefined ? {} : { ownMembers: options.ownMembers }),
        file: options.file,
        runRepair: options.runRepair,
        openHistory: options.openHistory,
        ...(options.notes === undefined ? {} : { notes: options.notes }),
        ...(options.keeping === undefined ? {} : { settingsStore: options.keeping }),
        ...(options.stop === undefined ? {} : { stop: options.stop }),
      },
      (interruption) => {
        this.#ended = { interruption };
      },
    );
    this.inspector.runtime.startEffects(effectRunners);
  }

  static async open(options: ScreenOptions): Promise<Screen> {
    const screen = new Screen(options);
    await screen.settle();
    return screen;
  }

  /** Waits until all work that needs no time is done and drawn. */
  async settle(): Promise<void> {
    for (let quiet = 0; quiet < settleTurns;) {
      quiet = (await takeTurn()) ? 0 : quiet + 1;
    }
    for (let count = 0; count < checkTurnsMax && this.#isCheckingKubernetes();) {
      count += (await takeTurn()) ? 0 : 1;
    }
    await this.inspector.instance.waitUntilRenderFlush();
    await this.terminal.flushed();
  }

  #isCheckingKubernetes(): boolean {
    const { kubernetes } = this.inspector.runtime.getState().triage;
    return kubernetes.kind === 'reading' || (kubernetes.kind === 'judged' && kubernetes.isReading);
  }

  /**
   * Presses keys, each in a read of its own. `escape` takes the time that Ink needs to tell it from a
   * sequence.
   */
  async press(...keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      if (key === 'escape') {
        await this.#pressEscape();
      } else {
        this.terminal.stdin.write(bytesOf(key));
        await this.settle();
      }
    }
  }

  /** Presses escape. Its byte may also begin a sequence, so the program waits until nothing follows. */
  async #pressEscape(): Promise<void> {
    const before = this.inspector.runtime.getState();
    this.terminal.stdin.write('\x1b');
    for (let looks = 0; this.inspector.runtime.getState() === before && looks < escapeLooksMax; looks += 1) {
      await pause(escapeLookMs);
    }
    await this.settle();
  }

  /** Types several characters in one read, as over a slow line. */
  async type(text: string): Promise<void> {
    this.terminal.stdin.write(text);
    await this.settle();
  }

  async paste(text: string): Promise<void> {
    this.terminal.stdin.write(`\x1b[200~${text}\x1b[201~`);
    await this.settle();
  }

  /** Clicks the left button on a cell. */
  async click(column: number, row: number): Promise<void> {
    const at = `${column + 1};${row + 1}`;
    await this.type(`\x1b[<0;${at}M\x1b[<0;${at}m`);
  }

  /** Turns the wheel by a notch over a cell, towards the end (1) or the beginning (-1). */
  async wheel(column: number, row: number, by: -1 | 1): Promise<void> {
    await this.type(`\x1b[<${by < 0 ? 64 : 65};${column + 1};${row + 1}M`);
  }

  async resize(columns: number, rows: number): Promise<void> {
    this.terminal.resize(columns, rows);
    await this.settle();
  }

  /** Lets time pass. Each timer runs at the time at which it is due. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.clock.nowMs() + ms;
    while (this.clock.runNext(untilMs)) {
      for (let count = 0; count < settleTurns; count += 1) {
        await turn();
      }
    }
    await this.settle();
  }

  get lines(): readonly string[] {
    return this.terminal.lines;
  }

  /** The whole screen as text. */
  get frame(): string {
    return `${this.lines.join('\n')}\n`;
  }

  look(column: number, row: number): CellLook {
    return this.terminal.look(column, row);
  }

  /** The reason why the program ended; undefined while it runs. */
  get ended(): { readonly interruption: Interruption | undefined } | undefined {
    return this.#ended;
  }

  async close(): Promise<void> {
    await this.inspector.close();
    await this.terminal.flushed();
    this.terminal.dispose();
  }
}

/** Opens a screen for `use`, and closes it in every case. */
export async function withScreen(
  options: ScreenOptions,
  use: (screen: Screen) => Promise<void>,
): Promise<void> {
  const screen = await Screen.open(options);
  try {
    await use(screen);
  } finally {
    await screen.close();
  }
}

const goldenFolder = path.join(import.meta.dirname, '../../unit/inspector/screens/golden');

/**
 * Compares the screen with `golden/<name>.txt`, cell by cell. `UPDATE_GOLDEN=1` writes the file
 * instead; read what changed before it is committed.
 */
export function assertGolden(screen: Screen, name: string): void {
  const file = path.join(goldenFolder, `${name}.txt`);
  if (process.env['UPDATE_GOLDEN'] === '1') {
    mkdirSync(goldenFolder, { recursive: true });
    writeFileSync(file, screen.frame);
    return;
  }
  assert.ok(
    existsSync(file),
    `no golden frame ${name}; look at this one, then UPDATE_GOLDEN=1\n${screen.frame}`,
  );
  assert.equal(screen.frame, readFileSync(file, 'utf8'), `the screen is not golden/${name}.txt`);
}
