import type { Row } from '../../base/text/row.js';
import type { Binding } from '../keymap/binding.js';
import type { Subject } from '../keymap/subject.js';
import type { PaneId } from '../state/intent.js';
import type { ScreenRoom } from './screen-room.js';
import type { TextField, TypingHandler } from './text-field.js';

/** Room inside a pane's border. */
export type PaneSize = ScreenRoom;

export interface ViewContext {
  /** Wall time in milliseconds, to show an age. */
  readonly nowMs: number;
}

export interface PaneLine {
  /** Identifies the line. It stays the same while the line shows the same thing. */
  readonly key: string;
  readonly row: Row;
  readonly selected?: boolean;
  /** For a line that the cursor cannot reach: the shortcut that a click on it presses. */
  readonly shortcut?: string;
}

/** The content of a pane's frame. Lines past `size.rows` are not drawn. */
export interface PaneContent {
  /** Shown after the pane's name in the top border: what is shown, and in what state. */
  readonly title: Row;
  /** Shown at the right of the bottom border: counts, costs, what is hidden. */
  readonly note?: Row;
  readonly lines: readonly PaneLine[];
  /** The open text field, drawn in place of the last line. */
  readonly prompt?: TextField;
}

export interface DialogContent {
  readonly title: Row;
  readonly tone: 'plain' | 'warning' | 'critical';
  /** Lines are not wrapped: make them fit `size.columns`. */
  readonly lines: readonly Row[];
  /** The open text field, such as the field for the cluster's name. */
  readonly prompt?: TextField;
}

/**
 * A plan to confirm, its progress or its result. It covers the middle of the screen, and gets all key
 * presses: first the domain's `typing`, then `bindings`, which also make its hints.
 */
export interface DialogModel<State, Event> extends DialogContent {
  readonly bindings: readonly Binding<State, Event>[];
  /** Set if the dialog shows the subject of its pane. The subject's actions then work, and close it with this event. */
  readonly closeForAction?: Event;
  /** The keys whose hints come first. */
  readonly footer?: readonly string[];
}

/** The pure half of a pane. Its component, the keyboard, the mouse and the screen reader all use it. */
export interface PaneModel<State, Event> {
  readonly id: PaneId;
  /** One word: `Keys`. */
  readonly name: string;
  readonly bindings: readonly Binding<State, Event>[];
  /** Returns what is selected. Its actions get the keys that `bindings` do not have. */
  subject?(state: State): Subject | undefined;
  /** The keys whose hints come first. About five fit into 80 columns. */
  readonly footer?: readonly string[];
  /** Returns the keys whose hints precede even the hints of `footer` in this state. */
  listUrgentHints?(state: State): readonly string[];
  /** Returns the event with which `q` closes a view inside the pane, if one is open. */
  close?(state: State): Event | undefined;
  view(state: State, size: PaneSize, context: ViewContext): PaneContent;
  /** Returns the open dialog, if there is one. `size` is the largest room inside its border. */
  dialog?(state: State, size: PaneSize, context: ViewContext): DialogModel<State, Event> | undefined;
  /**
   * Returns a function that takes every key press while a text field is open; null leaves the key presses to
   * the bindings.
   */
  typing(state: State): TypingHandler<Event> | null;
  /** Creates the event that sends the reducer the pane's size, so that it can page and scroll exactly. */
  createResizeEvent?(size: PaneSize, screen: ScreenRoom): Event;
}
