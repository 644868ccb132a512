// Program of the thread that analyses a large value or compares two. It sends its result in parts, each when
// asked, because receiving everything at once would stop the screen.

import { parentPort, workerData } from 'node:worker_threads';
import { lowerThreadPriority } from '../../../../node-core/shared/thread-priority.js';
import {
  buildTextDocuments,
  detectNature,
  dropTexts,
  type TextDocument,
} from '../../../keyspace/values/document.js';
import { comparePair } from '../history.js';
import type { Job, PreparedPart } from './thread.js';

const pieceCharacters = 4_000_000;

function splitDocument({ format, text, starts }: TextDocument): readonly PreparedPart[] {
  const pieces: PreparedPart[] = [];
  for (let at = 0; at < text.length; at += pieceCharacters) {
    pieces.push({ kind: 'text', text: text.slice(at, at + pieceCharacters) });
  }
  return [...pieces, { kind: 'lines', format, starts }];
}

function runJob(job: Job): readonly PreparedPart[] {
  if (job.kind === 'comparison') {
    const { document, isSecret } = comparePair(job.key, job);
    return [...splitDocument(document), { kind: 'compared', isSecret }];
  }
  const nature = detectNature(job.key, job.value);
  const documents = [...buildTextDocuments(nature).values()];
  return [...documents.flatMap(splitDocument), { kind: 'nature', nature: dropTexts(nature) }];
}

lowerThreadPriority();
const parts = [...runJob(workerData as Job)];

parentPort?.on('message', () => {
  const part = parts.shift();
  if (part !== undefined) {
    parentPort?.postMessage(part);
  }
  if (parts.length === 0) {
    parentPort?.close();
  }
});
