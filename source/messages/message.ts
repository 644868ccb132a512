/** A message keeps its commands and settings as data, until a renderer knows who reads it. */

import { safeText } from '../base/text/safe-text.js';
import type { TypedCommand } from './typed-command.js';

/** One of etcd's settings, by the name of its flag. */
interface Setting {
  readonly flag: string;
  readonly value: string | undefined;
}

/** Says what a step does to a member. It prints nothing, and the planner of triage reads it. */
export type Mark =
  | { readonly action: 'stop' }
  | {
      readonly action: 'restart';
      /** The labels of the members. Undefined for the members that the finding is about. */
      readonly members: readonly string[] | undefined;
      /** Where the planner says whether the quorum holds meanwhile. */
      readonly note: 'here' | 'at-end';
    };

/** A string is prose or the user's data. No renderer looks into it. */
export type Part = string | TypedCommand | Setting | Mark;

/**
 * Plain data, despite `symbol`: the compiler refuses a symbol in a template string and next to `+`, where a message would
 * lose its parts.
 */
type Message = { readonly parts: readonly Part[] } & symbol;

/** A text that has only prose is always a string. */
export type Text = string | Message;

type Unrendered =
  Text | Part | { comment: unknown } | { fileLine: string } | { userShell: unknown } | false | undefined;

declare global {
  /** Makes the result of `join` unusable for messages and scripts. Use `joinTexts`. */
  interface ReadonlyArray<T> {
    join(
      this: readonly (string | number | bigint | boolean | null | undefined)[],
      separator?: string,
    ): string;
    join(this: readonly Unrendered[], separator?: string): symbol;
  }
  interface Array<T> {
    join(
      this: readonly (string | number | bigint | boolean | null | undefined)[],
      separator?: string,
    ): string;
    join(this: readonly Unrendered[], separator?: string): symbol;
  }
}

export const setting = (flag: string, value?: string): Setting => ({ flag, value });

export const markRestart = (members?: readonly string[], note: 'here' | 'at-end' = 'at-end'): Mark => ({
  action: 'restart',
  members,
  note,
});

export const stopMark: Mark = { action: 'stop' };

export const isMark = (part: Part): part is Mark => typeof part !== 'string' && 'action' in part;

export const isSetting = (part: Part): part is Setting => typeof part !== 'string' && 'flag' in part;

export const isCommand = (part: Part): part is TypedCommand => typeof part !== 'string' && 'program' in part;

export const isMessage = (value: unknown): value is Message =>
  typeof value === 'object' && value !== null && 'parts' in value;

export const listParts = (text: Text | Part): readonly Part[] => (isMessage(text) ? text.parts : [text]);

export function joinTexts(texts: readonly (Text | Part)[], separator = ''): Text {
  const parts: Part[] = [];
  for (const part of texts.flatMap((text, index) => [index === 0 ? '' : separator, ...listParts(text)])) {
    const last = parts.at(-1);
    if (typeof last === 'string' && typeof part === 'string') {
      parts[parts.length - 1] = last + part;
    } else if (part !== '') {
      parts.push(part);
    }
  }
  const [first = ''] = parts;
  return parts.length <= 1 && typeof first === 'string' ? first : ({ parts } as unknown as Message);
}

/** For example: message`${name} is full: raise ${setting('quota-backend-bytes')}, or run ${onExamined('reclaim')}` */
export const message = (prose: TemplateStringsArray, ...values: readonly (Text | Part | number)[]): Text =>
  joinTexts(
    prose.flatMap((text, index) => {
      const value = values[index] ?? '';
      return [text, typeof value === 'number' ? String(value) : value];
    }),
  );

/** Like `message`, for a sentence with names from a cluster or a file. Each string is escaped where it enters. */
export const safeMessage: typeof message = (prose, ...values) =>
  message(prose, ...values.map((value) => (typeof value === 'string' ? safeText(value) : value)));

/** Edits the prose with which a text begins (`0`) or ends (`-1`). A command or a setting there stays as it is. */
export function editProse(text: Text, at: 0 | -1, edit: (prose: string) => string): Text {
  const parts = listParts(text);
  const part = parts.at(at);
  return typeof part === 'string' ? joinTexts(parts.with(at, edit(part))) : text;
}

export const mapCommands = (text: Text, edit: (command: TypedCommand) => Part): Text =>
  joinTexts(listParts(text).map((part) => (isCommand(part) ? edit(part) : part)));
