import type { Row } from '../../base/text/row.js';
import type { Binding, KeyPress } from '../keymap/binding.js';
import type { PaneId } from '../state/intent.js';
import type { ScreenRoom } from './screen-room.js';

/** The interface between the application and its panes and dialogs. */

/** Room inside a pane's border. */
export type PaneSize = ScreenRoom;

export interface ViewContext {
  readonly focused: boolean;
  /**
   * Wall time of the frame in milliseconds, the same for every pane. A pane that reads it is drawn again
   * every second, so read it only to show an age.
   */
  readonly nowMs: number;
}

export interface PaneLine {
  /** Identifies the line. It stays the same while the line shows the same thing. */
  readonly key: string;
  readonly row: Row;
  readonly selected?: boolean;
}

/** The content of a pane's frame. Lines past `size.rows` are not drawn. */
export interface PaneContent {
  /** Stands after the pane's name in the top border: what is shown, and in what state. */
  readonly title: Row;
  /** Stands at the right of the bottom border: counts, costs, what is hidden. */
  readonly note?: Row;
  readonly lines: readonly PaneLine[];
  /** The open text field, drawn in place of the last line. */
  readonly prompt?: { readonly label: string; readonly text: string };
}

/**
 * A plan to confirm, its progress or its result. It is drawn over the middle of the screen, and gets all
 * keys: first the domain's `typing`, then `bindings`, which also make the footer.
 */
export interface DialogModel<State, Event> {
  readonly title: Row;
  readonly tone: 'plain' | 'warning' | 'critical';
  /** Lines are not wrapped: make them fit `size.columns`. */
  readonly lines: readonly Row[];
  /** The open text field, such as the one for the cluster's name. */
  readonly prompt?: { readonly label: string; readonly text: string };
  readonly bindings: readonly Binding<State, Event>[];
}

/** A pane: data and pure functions. The application draws it and sends it keys. */
export interface PaneModel<State, Event> {
  readonly id: PaneId;
  /** One word: `Keys`. */
  readonly name: string;
  readonly bindings: readonly Binding<State, Event>[];
  view(state: State, size: PaneSize, context: ViewContext): PaneContent;
  /**
   * Returns the parts of the state that the view shows, if it does not show all of them. The pane is drawn
   * again when one of them changes.
   */
  listShownParts?(state: State): readonly unknown[];
  /** Returns the open dialog, if there is one. `size` is the largest room inside its border. */
  dialog?(state: State, size: PaneSize, context: ViewContext): DialogModel<State, Event> | undefined;
  /**
   * Returns a function that takes every key while a text field is open; null leaves the keys to the bindings.
   */
  typing(state: State): ((key: KeyPress) => readonly Event[]) | null;
  /** Creates the event that sends the reducer the pane's size, so that it can page and scroll exactly. */
  createResizeEvent?(size: PaneSize): Event;
}
