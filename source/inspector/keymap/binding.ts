/** One key press. Chunks of input with several presses have been split already. */
export interface KeyPress {
  /** A name such as `up`, `pagedown`, `return`, `escape`, `tab`, `backspace`, `ctrl+r`, or the character typed. */
  readonly name: string;
  /** The text that the key types; empty if it types none. */
  readonly text: string;
  /** `text` without its escapes, such as for the joiner in an emoji. */
  readonly unescaped?: string;
  /** Set for a paste: its whole text, for a field that takes several lines. */
  readonly pasted?: string;
  /** The text of the open field after its cursor. If the field does not end with it, the cursor is at the end. */
  readonly afterCaret?: string;
}

export interface ShortcutAdvice {
  readonly key: string;
  /** The rest of the sentence, such as "to show it". */
  readonly purpose: string;
}

/** Says why a shortcut does nothing: one text, or sentences with advice to press another key. */
export type ShortcutRefusal = string | readonly (string | ShortcutAdvice)[];

/**
 * A shortcut and what it does. The help, the footer and the manual page are made
 * from these records, so every shortcut must be here.
 */
export interface Binding<State, Event> {
  readonly keys: readonly string[];
  /** A name that does not change, such as `keys.expand`. */
  readonly action: string;
  /** The name in the menu, and for an action on the selection also in the palette. By default the end of `action`. */
  readonly name?: string;
  /** A few words for the help: "expand, or open the value". */
  readonly description: string;
  /**
   * One or two words for the footer that say what the shortcut does now. Left out for shortcuts that need no
   * room there.
   */
  readonly hint?: string | ((state: State) => string | undefined);
  /**
   * Returns false where the shortcut does not exist. For example, members can be stopped only in a cluster
   * that this program started. Such a shortcut is in no footer, help or palette. Left out for shortcuts that
   * always exist.
   */
  readonly isOffered?: (state: State) => boolean;
  /**
   * The target that the shortcut changes, at once or after a plan. Running a plan on the cluster needs :write. The
   * palette does not run such a binding for a near match.
   */
  readonly changes?: 'cluster' | 'this-host';
  /**
   * A shortcut with `changes` needs a visible cursor on a row that the operator chose, and that still exists. The
   * exceptions: `none` ignores the selection, `deleted` brings back what is gone, and `diagnosis` also acts on
   * whichever finding is first.
   */
  readonly target?: 'none' | 'deleted' | 'diagnosis';
  /** True for a shortcut of a pane that acts on the selected row. Return and changes count as such anyway. */
  readonly isOnRow?: boolean;
  /** The shortcut's need for Kubernetes. The palette lists it only if the cluster has Kubernetes. */
  readonly needs?: 'registry' | 'object';
  /** Returns why the shortcut does nothing now, or undefined if it works. */
  readonly disabled?: (state: State) => ShortcutRefusal | undefined;
  /**
   * True in a view of the pane that has no use for the shortcut, and leaves its keys to the actions on the selection.
   * It must not depend on the selected row.
   */
  readonly yields?: (state: State) => boolean;
  readonly run: (state: State) => readonly Event[];
}

/** Returns the bindings that exist in this state. */
export function offeredBindings<State, Event>(
  bindings: readonly Binding<State, Event>[],
  state: State,
): readonly Binding<State, Event>[] {
  return bindings.filter(({ isOffered }) => isOffered?.(state) !== false);
}

/** Returns the binding that gets a key: the first that works, or else the first that says why it does not. */
export function chooseBinding<State, Event>(
  bindings: readonly Binding<State, Event>[],
  state: State,
  key: string,
): Binding<State, Event> | undefined {
  const bound = bindings.filter(({ keys }) => keys.includes(key));
  const works = ({ disabled, yields }: Binding<State, Event>): boolean =>
    yields?.(state) !== true && disabled?.(state) === undefined;
  return (bound.length > 1 ? bound.find(works) : undefined) ?? bound[0];
}

/** Makes a binding work on a state that contains its own. */
export function adaptBinding<Inner, InnerEvent, State, Event>(
  binding: Binding<Inner, InnerEvent>,
  select: (state: State) => Inner,
  address: (events: readonly InnerEvent[], state: State) => readonly Event[],
): Binding<State, Event> {
  const { hint, isOffered, disabled, yields, run } = binding;
  return {
    ...binding,
    hint: (state) => (typeof hint === 'function' ? hint(select(state)) : hint),
    isOffered: (state) => isOffered?.(select(state)) !== false,
    disabled: (state) => disabled?.(select(state)),
    yields: (state) => yields?.(select(state)) === true,
    run: (state) => address(run(select(state)), state),
  };
}
