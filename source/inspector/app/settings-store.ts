import { ExpectedError } from '../../../node-core/ports/expected-error.js';
import { explainError } from '../../base/errors/explain-error.js';
import type { AppEvent } from '../state/app.js';
import type { Settings } from '../ui/settings.js';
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

const createNotice = (tone: 'ok' | 'warning', text: string): AppEvent => ({
  to: 'ui',
  event: { type: 'notify', tone, text },
});

/**
 * Shows what could not be read from the settings file. Call it after the session began: a notice expires, so
 * it needs the time.
 */
export function reportSettingsProblems(runtime: Runtime, settingsStore: SettingsStore | undefined): void {
  for (const problem of settingsStore?.problems ?? []) {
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
