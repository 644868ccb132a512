import type { Subject } from '../keymap/subject.js';

export interface KeyHelp {
  readonly keys: string;
  readonly description: string;
  /** One or two words. Only the lines of the menu have a name. */
  readonly name?: string;
  /** The action of the binding; left out for a line that stands for several bindings. */
  readonly action?: string;
}

export interface KeySection {
  readonly title: string;
  readonly lines: readonly KeyHelp[];
}

/** The help as it was when it opened. Its lines stay in place while the cluster changes. */
export interface OpenHelp {
  readonly sections: readonly KeySection[];
  /** The actions of the selection and its pane, which come first. Their shortcuts also work in the help. */
  readonly menu: readonly string[];
  readonly subject: Subject;
  /** Identifies the selected row. */
  readonly rowId: string;
}
