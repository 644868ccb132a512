import type { Subject } from '../keymap/subject.js';

export interface KeyHelp {
  readonly keys: string;
  readonly description: string;
  /** One or two words. Only the menu and the actions have names. */
  readonly name?: string;
  /** Further names by which the search finds the line. */
  readonly aliases?: readonly string[];
  /** True if it may change something without a plan. The search does not run it just for being the first match. */
  readonly mayActAtOnce?: boolean;
  /** The action of the binding or the name of the command; left out for a line that stands for several bindings. */
  readonly action?: string;
}

export interface KeySection {
  readonly title: string;
  readonly lines: readonly KeyHelp[];
}

/** The help as it was when it opened. Its lines stay in place while the cluster changes. */
export interface OpenHelp {
  /** The first screen: the selection, its pane, and the panes. */
  readonly sections: readonly KeySection[];
  /** All other actions, commands and shortcuts, which only the search lists. */
  readonly index: readonly KeySection[];
  /** The actions of the selection and its pane, which come first. Their shortcuts also work in the help. */
  readonly menu: readonly string[];
  readonly subject: Subject;
  /** Identifies the selected row. */
  readonly rowId: string;
}
