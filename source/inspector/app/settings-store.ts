import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import { defaultSettings, findFirstPane, firstPanes, type Settings } from '../ui/settings.js';
import { createNotice } from './reduce.js';
import type { Runtime } from './runtime.js';

/** The operator's settings file. */
export interface SettingsStore {
  readonly file: string;
  readonly settings: Settings;
  /** A sentence for each part of the file that could not be read. */
  readonly problems: readonly string[];
  /** Rejects with an error whose message is one sentence for the operator. */
  save(settings: Settings): Promise<void>;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** Wins over the setting for one start, and is never saved. */
const firstPaneVariable = 'ETCDSCOPE_FIRST_PANE';

/** Call it before the first frame. */
export function applySettings(
  runtime: Runtime,
  store: SettingsStore | undefined,
  environment: Environment,
): void {
  const settings = store?.settings ?? defaultSettings;
  const pane = findFirstPane(environment[firstPaneVariable]) ?? settings.firstPane ?? 'overview';
  runtime.dispatch({ to: 'ui', event: { type: 'settings-changed', settings } });
  runtime.dispatch({ to: 'ui', event: { type: 'first-pane-chosen', pane } });
}

/**
 * Shows what could not be read from the settings file. Call it after the session began: a notice expires, so
 * it needs the time.
 */
export function reportSettingsProblems(
  runtime: Runtime,
  settingsStore: SettingsStore | undefined,
  environment: Environment,
): void {
  const named = environment[firstPaneVariable] ?? '';
  const ofVariable =
    named === '' || findFirstPane(named) !== undefined
      ? []
      : [`${firstPaneVariable} must be one of ${firstPanes.join(', ')}; it is ignored.`];
  for (const problem of [...(settingsStore?.problems ?? []), ...ofVariable]) {
    runtime.dispatch(createNotice('warning', problem));
  }
}

/** Saves the current settings, and shows whether that worked. */
export async function saveSettings(
  runtime: Runtime,
  settingsStore: SettingsStore | undefined,
): Promise<void> {
  try {
    if (settingsStore === undefined) {
      throw new ExpectedError('This session has no settings file, so nothing was saved.');
    }
    await settingsStore.save(runtime.getState().ui.settings);
    runtime.dispatch(createNotice('ok', `Saved the settings in ${settingsStore.file}.`));
  } catch (error) {
    runtime.dispatch(createNotice('warning', explainError(error)));
  }
}
