import type { ServerResponse } from 'node:http';
import type { ListText } from './list-objects.js';
import type { ObjectFilter } from './object-filter.js';
import { addWarning } from './status.js';

/** This many characters of a list are held back, because warnings are headers and must precede it. */
const heldMax = 8_000_000;

/**
 * Sends a list with the warnings of its filter. When a selector has met unreadable objects, the list fails as on an
 * API server unless it can carry both a match and the warning.
 */
export async function sendList(
  text: ListText,
  filter: ObjectFilter,
  response: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  let held = '';
  for (let next = await text.next(); next.done !== true; next = await text.next()) {
    held += next.value;
    if (held.length > heldMax || signal.aborted) {
      break;
    }
  }
  for (const warning of filter.warnings) {
    addWarning(response, warning);
  }
  const warned = filter.failure;
  if (warned !== undefined && !filter.hasMatch) {
    throw warned;
  }
  response.setHeader('Content-Type', 'application/json');
  response.write(held);
  for await (const part of text) {
    if (signal.aborted) {
      return;
    }
    if (!response.write(part)) {
      await new Promise<void>((resolve) => {
        response.once('drain', resolve);
        response.once('close', resolve);
      });
    }
  }
  if (warned === undefined && filter.failure !== undefined) {
    throw filter.failure;
  }
  response.end();
}
