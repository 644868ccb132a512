/** Runs the inspector on a terminal: connects clock, signals, mouse, settings and Ink with the runtime. */

import chalk from 'chalk';
import { type Instance, render } from 'ink';
import type { ReactNode } from 'react';
import type { RunRepair } from '../../actions/repair/screen.js';
import { drawsAsciiOnly } from '../../base/text/ascii-text.js';
import { safeText } from '../../base/text/safe-text.js';
import type { Fetching } from '../../etcd/backup-store/backup-fetcher.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { setReplayCostListener } from '../../keyspace/history/replay/cost-listener.js';
import { setCallerFlags } from '../../messages/caller.js';
import type { Clusters, OpenedCluster, Switching } from '../contexts/effects/clusters.js';
import { switchedNotice } from '../contexts/reduce.js';
import type { FollowedFile } from '../effects/followed-file.js';
import type { ClusterAccess, Services } from '../effects/services.js';
import type { SessionFacts } from '../state/session.js';
import { App } from './app.js';
import { finishStep, isHangup } from './finish-step.js';
import { answerAction } from './input/hint-life.js';
import { openMouseInput } from './input/mouse/input.js';
import { handleMouse } from './input/mouse/mouse.js';
import { mouseOffSequence, mouseOnSequence } from './input/mouse/reports.js';
import { describeUnfinishedStep } from './input/quit-question.js';
import { createNotice } from './reduce.js';
import { Runtime } from './runtime.js';
import { applySettings, reportSettingsProblems, type SettingsStore, saveSettings } from './settings-store.js';
import { startEffects } from './start-effects.js';
import { backgroundQuery } from './terminal/background.js';
import { copyToClipboard } from './terminal/clipboard.js';
import { sendChangesOnly } from './terminal/frame-output.js';
import { TerminalLender } from './terminal/lender.js';
import { followTerminalRequests } from './terminal/requests.js';
import { keepTitleSequence, restoreTitleSequence } from './terminal/sequences.js';
import {
  claimTerminal,
  clearSequence,
  describeInterruption,
  exitCodeOf,
  guardTerminal,
  type Host,
  type Interruption,
  restoreTerminal,
  stopJob,
  type TerminalInput,
  type TerminalOutput,
} from './terminal/terminal.js';
import { followTitle } from './terminal/window-title.js';

/** Wall time in milliseconds, and a timer. `after` returns a function that cancels the call. */
export type Clock = Pick<Services, 'nowMs' | 'after'>;

export interface InspectorOptions extends ClusterAccess, Fetching {
  /**
   * The inspector closes this client when the operator switches to another cluster. Otherwise the caller
   * closes it.
   */
  readonly client: EtcdClient;
  readonly runRepair?: RunRepair | undefined;
  /** The cluster's name, which the operator types to confirm an action. */
  readonly contextName: string;
  /** The source of the connection, such as `kubeadm`. Empty if the operator typed the address. */
  readonly source: string;
  /** Sentences about how the cluster was found, shown at the start. */
  readonly notes?: readonly string[];
  /** Set if a file is shown instead of a running cluster. */
  readonly file?: FollowedFile | undefined;
  /** Other clusters that the operator can switch to. */
  readonly clusters?: Clusters;
  /** `--write`: allows changes in every cluster of the session. A cluster with `ownMembers` does not need it. */
  readonly writable: boolean;
  /** `--read-only`: forbids `:write` in every cluster of the session. */
  readonly forbidsWrites?: boolean;
  readonly stdin: TerminalInput;
  readonly stdout: TerminalOutput;
  /**
   * Receives the reason if the inspector ends without the operator's doing, and a note about a step that
   * still runs.
   */
  readonly stderr: NodeJS.WritableStream;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The system's clock when left out. */
  readonly clock?: Clock;
  /** Limits the frames that no key press causes, per second of real time; 60 when left out. */
  readonly maxFps?: number;
  /** Source of the signals and errors that end the inspector; this process when left out. */
  readonly host?: Host;
  /** Stops the inspector until the shell continues it; `stopJob` when left out. */
  readonly stop?: () => void;
  /** Loads and saves the settings. When left out, the defaults apply and cannot be saved. */
  readonly settingsStore?: SettingsStore;
  /** Called after the terminal was restored, however the inspector ended. */
  readonly onExit?: () => void | Promise<void>;
}

const machineClock: Clock = {
  nowMs: Date.now,
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return () => clearTimeout(timer);
  },
};

type OpenedParts = ClusterAccess & Pick<OpenedCluster, 'file' | 'appearedAt'>;

const allowsChanges = (
  writable: boolean,
  { ownMembers, file, appearedAt }: Pick<OpenedParts, 'ownMembers' | 'file' | 'appearedAt'>,
): boolean => file === undefined && ((writable && appearedAt === undefined) || ownMembers !== undefined);

/** Creates the services of one session. Its timers end when `signal` aborts. */
function makeServices(
  { environment, fetcher, runRepair, writable, forbidsWrites, clock = machineClock }: InspectorOptions,
  {
    client,
    user,
    readHost,
    registryRoot,
    commandFlags,
    backups,
    openKeyring,
    openHistory,
    ownMembers,
    file,
    appearedAt,
  }: OpenedParts,
  signal: AbortSignal,
  switching: Switching | undefined,
  lender: TerminalLender,
): Services {
  let isWritable = allowsChanges(writable, { ownMembers, file, appearedAt });
  return {
    client,
    readHost,
    registryRoot,
    commandFlags,
    backups,
    openKeyring,
    openHistory,
    ownMembers,
    get isWritable() {
      return isWritable;
    },
    allowChanges() {
      isWritable = allowsChanges(forbidsWrites !== true, { file });
    },
    revokeChanges() {
      isWritable = false;
    },
    isFile: file !== undefined,
    dataTimeMs: () => (file?.current.kind === 'read' ? file.current.newest.time?.atMs : undefined),
    switching,
    environment,
    fetcher,
    user,
    runRepair,
    signal,
    nowMs: clock.nowMs,
    lendTerminal: (use) => lender.lend(use),
    after(delayMs, callback) {
      const cancel = clock.after(delayMs, () => {
        signal.removeEventListener('abort', cancel);
        callback();
      });
      signal.addEventListener('abort', cancel, { once: true });
      return cancel;
    },
  };
}

/**
 * Holds the connection to the cluster that is shown: the caller's at first, another connection after a
 * switch. The caller's client is closed here only when the operator switches away from it.
 */
class Sessions {
  readonly #options: InspectorOptions;
  #cluster: OpenedParts;
  #ending = new AbortController();
  readonly #lending: TerminalLender;
  readonly #interrupt: (interruption: Interruption) => void;
  #runtime: Runtime | undefined;

  constructor(
    options: InspectorOptions,
    lender: TerminalLender,
    interrupt: (interruption: Interruption) => void,
  ) {
    this.#options = options;
    this.#interrupt = interrupt;
    this.#lending = lender;
    this.#cluster = options;
  }

  createServices(): Services {
    const { clusters } = this.#options;
    const switching = clusters && { clusters, switchTo: (opened: OpenedCluster) => this.#switchTo(opened) };
    return makeServices(this.#options, this.#cluster, this.#ending.signal, switching, this.#lending);
  }

  begin(runtime: Runtime): void {
    this.#runtime = runtime;
    const { contextName, source, commandFlags, notes = [] } = this.#options;
    runtime.start(this.#factsOf({ contextName, source, commandFlags }));
    reportNotes(runtime, notes);
    this.#followFile(runtime);
  }

  #followFile(runtime: Runtime): void {
    const { file } = this.#cluster;
    const unfollow = file?.follow((news) => {
      if (news.kind === 'failed') {
        this.#interrupt({ kind: 'file-unreadable', reason: news.reason });
        return;
      }
      runtime.dispatch({ to: 'all', event: { type: 'file-changed', file: file.current } });
      reportNotes(runtime, news.notes);
      if (news.warning !== undefined) {
        runtime.dispatch(createNotice('warning', news.warning));
      }
    });
    this.#ending.signal.addEventListener('abort', () => unfollow?.(), { once: true });
  }

  #factsOf(target: Pick<SessionFacts, 'contextName' | 'source' | 'commandFlags' | 'choiceId'>): SessionFacts {
    const { client, ownMembers, file, appearedAt } = this.#cluster;
    const writable = allowsChanges(this.#options.writable, this.#cluster);
    const ownCluster = ownMembers && {
      members: ownMembers.list(),
      isTemporary: ownMembers.isTemporary,
      canGrow: ownMembers.canGrow,
    };
    const { ignoredFindings } = this.#options.settingsStore?.settings ?? {};
    const { endpoints } = client;
    const { forbidsWrites } = this.#options;
    return {
      ...target,
      ignoredFindings,
      writable,
      forbidsWrites,
      endpoints,
      appearedAt,
      ownCluster,
      file: file?.current,
    };
  }

  #switchTo(opened: OpenedCluster): void {
    const { contextName, source, commandFlags, notes, choiceId } = opened;
    this.#ending.abort();
    void this.#cluster.openHistory?.close?.();
    this.#cluster.client.close();
    this.#cluster = opened;
    setCallerFlags(commandFlags);
    this.#ending = new AbortController();
    const runtime = this.#runtime;
    const facts = this.#factsOf({ contextName, source, commandFlags, choiceId });
    runtime?.switchTo(this.createServices(), facts);
    if (runtime === undefined) {
      return;
    }
    reportNotes(runtime, notes);
    runtime.dispatch({ to: 'ui', event: switchedNotice(facts) });
    this.#followFile(runtime);
  }

  end(): void {
    this.#ending.abort();
    const { client, openHistory } = this.#cluster;
    void openHistory?.close?.();
    if (client !== this.#options.client) {
      client.close();
    }
  }
}

/** The first note is the most important. It is sent last, because the last notice stays on the screen. */
function reportNotes(runtime: Runtime, notes: readonly string[]): void {
  for (const text of notes.toReversed()) {
    runtime.dispatch(createNotice('ok', text));
  }
}

const defaultSize = { columns: 80, rows: 24 };

/** Reports the size of the window, now and whenever it changes. `onResized` gets the report to call. */
function followWindow(runtime: Runtime, stdout: TerminalOutput, onResized: (report: () => void) => void) {
  const reportSize = (): void => {
    const columns = stdout.columns ?? defaultSize.columns;
    const rows = stdout.rows ?? defaultSize.rows;
    runtime.dispatch({ to: 'ui', event: { type: 'window-resized', columns, rows } });
  };
  const onResize = (): void => onResized(reportSize);
  reportSize();
  stdout.on('resize', onResize);
  return () => stdout.off('resize', onResize);
}

const usesScreenReader = (environment: InspectorOptions['environment']): boolean =>
  environment['INK_SCREEN_READER'] === 'true';

/** Starts Ink on the alternate screen. Frequent frames show each key at once. */
function renderApp(
  app: ReactNode,
  options: InspectorOptions,
  stdin: TerminalInput,
  onRender: () => void,
): Instance {
  // The skin decides about colour. Chalk guesses from TERM and CI, and would also drop bold and inverse text.
  chalk.level = 1;
  const isSpoken = usesScreenReader(options.environment);
  return render(app, {
    stdin,
    stdout: isSpoken ? options.stdout : sendChangesOnly(options.stdout),
    stderr: options.stderr,
    interactive: true,
    alternateScreen: true,
    incrementalRendering: isSpoken,
    maxFps: options.maxFps ?? 60,
    onRender,
    patchConsole: false,
    exitOnCtrlC: false,
    isScreenReaderEnabled: isSpoken,
  });
}

/**
 * Suspends the inspector, and takes the terminal back when it continues. That also works after another
 * program stopped and continued the process, and when a client attaches to the terminal of a new container.
 * @returns `suspend`, and `unfollow`, which stops listening for these events
 */
function followShell(
  runtime: Runtime,
  { stdin, stdout, host = process, stop = stopJob }: InspectorOptions,
  adorn: () => void,
  lender: TerminalLender,
) {
  const reclaimTerminal = (): void => {
    // An editor that was stopped together with this process has the terminal again.
    if (lender.isLent) {
      return;
    }
    claimTerminal(stdin, stdout);
    adorn();
    runtime.dispatch({ to: 'ui', event: { type: 'redraw' } });
  };
  host.on('SIGCONT', reclaimTerminal);
  // A client that attaches has missed the first frames, and the sequences that set the terminal's modes.
  stdout.on('attach', reclaimTerminal);
  return {
    suspend: (): void => {
      restoreTerminal(stdin, stdout);
      stop();
      stdout.write(keepTitleSequence);
      reclaimTerminal();
    },
    unfollow: (): void => {
      host.off('SIGCONT', reclaimTerminal);
      stdout.off('attach', reclaimTerminal);
    },
  };
}

/** Handles the mouse. For a screen reader there is none, and Ink reads the terminal directly. */
function followMouse(runtime: Runtime, { stdin, stdout, environment }: InspectorOptions) {
  if (usesScreenReader(environment)) {
    const doNothing = (): void => {};
    return {
      stdin,
      set: doNothing,
      pause: () => void stdin.pause(),
      resume: () => void stdin.resume(),
      close: doNothing,
    };
  }
  const input = openMouseInput(
    stdin,
    (report) => answerAction(runtime, () => handleMouse(runtime, report)),
    () => runtime.dispatch({ to: 'ui', event: { type: 'light-background-found' } }),
  );
  const applyMouseSetting = (): void => {
    stdout.write(runtime.getState().ui.settings.mouse ? mouseOnSequence : mouseOffSequence);
  };
  return { ...input, set: applyMouseSetting };
}

/**
 * Asks the terminal for its background, once the first probe has ended. A start that fails earlier would leave the
 * response to the shell. Consoles may print the query.
 */
function askForBackground(runtime: Runtime, { stdout, environment }: InspectorOptions): void {
  if (usesScreenReader(environment) || drawsAsciiOnly(environment) || environment['NO_COLOR']) {
    return;
  }
  const unsubscribe = runtime.subscribe(() => {
    const { members, ui } = runtime.getState();
    if (members.evidence !== undefined && ui.settings.skin === undefined) {
      unsubscribe();
      stdout.write(backgroundQuery);
    }
  });
}

async function copyText(runtime: Runtime, { stdout, environment }: InspectorOptions): Promise<void> {
  const problem = await copyToClipboard(runtime.getState().ui.copied?.text ?? '', stdout, environment);
  if (problem !== undefined) {
    runtime.dispatch(createNotice('warning', problem));
  }
}

export interface OpenInspector {
  readonly runtime: Runtime;
  readonly instance: Instance;
  readonly lender: TerminalLender;
  /** Ends the session and restores the terminal. */
  close(): Promise<void>;
}

/**
 * Opens the inspector. It calls `end` when it should be closed, without an argument if the operator quits.
 * Effects wait until the caller calls `runtime.startEffects`.
 */
export function openInspector(
  options: InspectorOptions,
  end: (interruption?: Interruption) => void,
): OpenInspector {
  const { stdin, stdout } = options;
  const lender = new TerminalLender();
  const sessions = new Sessions(options, lender, end);
  const runtime = new Runtime(sessions.createServices(), (error) => end({ kind: 'fault', error }));
  setReplayCostListener((text) => runtime.dispatch(createNotice('warning', text)));
  applySettings(runtime, options.settingsStore, options.environment);
  const app = <App runtime={runtime} environment={options.environment} onSuspender={lender.setSuspend} />;
  const blank = (): void => {
    stdout.write(clearSequence);
    instance.clear();
  };
  // Subscribe to the size before Ink does. Ink draws at once after a change, and must not draw a frame of the
  // old size. The screen is cleared because terminals differ in what they leave of the old frame.
  const unfollow = followWindow(runtime, stdout, (report) => {
    if (lender.isLent) {
      report();
      return;
    }
    blank();
    report();
    instance.rerender(app);
  });
  // The session begins before Ink does, so that one frame is enough for the start.
  try {
    sessions.begin(runtime);
    reportSettingsProblems(runtime, options.settingsStore, options.environment);
  } catch (error) {
    end({ kind: 'fault', error });
  }
  const mouse = followMouse(runtime, options);
  const setTitle = followTitle(runtime, stdout, lender);
  const setMouseAndTitle = (): void => {
    mouse.set();
    setTitle();
  };
  const shell = followShell(runtime, options, setMouseAndTitle, lender);
  lender.setTerminalUser({
    release: () => {
      mouse.pause();
      stdout.write(`${mouseOffSequence}${restoreTitleSequence}`);
    },
    reclaim: () => {
      mouse.resume();
      stdout.write(keepTitleSequence);
      setMouseAndTitle();
    },
  });
  followTerminalRequests(runtime, {
    quit: end,
    blank,
    suspend: shell.suspend,
    save: () => void saveSettings(runtime, options.settingsStore),
    setMouse: mouse.set,
    copy: () => void copyText(runtime, options),
  });
  const instance = renderApp(app, options, mouse.stdin, runtime.noteFrameDrawn);
  stdout.write(keepTitleSequence);
  setMouseAndTitle();
  askForBackground(runtime, options);
  instance.waitUntilExit().catch((error: unknown) => end({ kind: 'fault', error }));
  return {
    runtime,
    instance,
    lender,
    close: async () => {
      runtime.stop();
      lender.close();
      sessions.end();
      unfollow();
      shell.unfollow();
      await unmount(instance);
      mouse.close();
      restoreTerminal(stdin, stdout);
    },
  };
}

/** Ends Ink. An error that ended the inspector has already been reported. */
async function unmount(instance: Instance): Promise<void> {
  try {
    instance.unmount();
    await instance.waitUntilExit();
  } catch {
    // `waitUntilExit` rejects with that error again.
  }
}

/**
 * Runs the inspector on a terminal, and restores the terminal in every case.
 * @returns the exit code: 0 if the operator quit, else the one for the signal or the error
 */
export async function runInspector(options: InspectorOptions): Promise<number> {
  const { stdin, stdout, stderr } = options;
  const { promise: ended, resolve: end } = Promise.withResolvers<Interruption | undefined>();
  let lender: TerminalLender | undefined;
  const unguard = guardTerminal(options.host ?? process, stdin, stdout, (cause) => {
    if (lender?.isForBorrower(cause) !== true) {
      end(cause);
    }
  });
  let interruption: Interruption | undefined;
  let reason: string | undefined;
  let unfinished: string | undefined;
  try {
    const inspector = openInspector(options, end);
    lender = inspector.lender;
    startEffects(inspector.runtime).catch((error: unknown) => end({ kind: 'fault', error }));
    interruption = await ended;
    // This also logs a defect, so it comes before the steps that the defect may break.
    reason = interruption && describeInterruption(interruption);
    if (isHangup(interruption)) {
      await finishStep(inspector.runtime, options.host ?? process);
    }
    unfinished = describeUnfinishedStep(inspector.runtime.getState());
    await inspector.close();
  } catch (error) {
    restoreTerminal(stdin, stdout);
    interruption = { kind: 'fault', error };
    reason = describeInterruption(interruption);
  } finally {
    unguard();
  }
  await options.onExit?.();
  for (const sentence of [unfinished, reason].filter((each) => each !== undefined)) {
    stderr.write(`${safeText(sentence)}\n`);
  }
  return interruption === undefined ? 0 : exitCodeOf(interruption);
}
