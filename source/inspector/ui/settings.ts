/** The colour schemes; `none` has no colours. */
export const skinNames = ['dark', 'light', 'colour-blind', 'none'] as const;

export type SkinName = (typeof skinNames)[number];

/** The panes that have something to show at the start. */
export const firstPanes = ['overview', 'keys', 'watch', 'members', 'triage', 'actions'] as const;

export type FirstPane = (typeof firstPanes)[number];

export const findFirstPane = (name: unknown): FirstPane | undefined =>
  firstPanes.find((pane) => pane === name);

/** Settings of the user, which can be saved to a file. */
export interface Settings {
  /** Undefined: chosen by the environment, such as NO_COLOR. */
  readonly skin: SkinName | undefined;
  /** True to handle clicks and the wheel. False leaves them to the terminal, which can then select text. */
  readonly mouse: boolean;
  /** Draw signs and lines in ASCII. If omitted, only on terminals that can draw nothing else. */
  readonly ascii?: boolean;
  /** Width of Keys next to the preview, in percent; half if omitted. */
  readonly split?: number;
  /** The pane that a start shows; the overview if omitted. */
  readonly firstPane?: FirstPane;
  /** The codes or rule ids of the warnings that the inspector and the triage commands ignore. */
  readonly ignoredFindings?: readonly string[];
}

/** Limits of `split`, in percent, so that both sides stay usable. */
export const splitRange = { min: 25, max: 75 } as const;

export const defaultSettings: Settings = { skin: undefined, mouse: true };

export type SettingsEvent =
  | { readonly type: 'settings-changed'; readonly settings: Partial<Settings> }
  /** Saves the settings to the file. */
  | { readonly type: 'settings-kept' };

export interface SettingsState {
  readonly settings: Settings;
  /** Number of requests to save the settings. */
  readonly savings: number;
}

export function reduceSettings({ settings, savings }: SettingsState, event: SettingsEvent): SettingsState {
  switch (event.type) {
    case 'settings-changed':
      return { settings: { ...settings, ...event.settings }, savings };
    case 'settings-kept':
      return { settings, savings: savings + 1 };
  }
}
