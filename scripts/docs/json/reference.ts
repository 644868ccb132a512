import { code, table } from '../markdown.js';
import { accessShapes } from './access.js';
import { actionShapes } from './actions.js';
import { auditShape } from './audit.js';
import { clusterShapes } from './cluster.js';
import { fileShapes } from './files.js';
import { keyShapes } from './keys.js';
import type { FieldType, Shape } from './shape.js';
import { storageShape } from './storage.js';
import { tailShape } from './tail.js';
import { timelineShapes } from './timeline.js';

export const shapes: readonly Shape[] = [
  ...clusterShapes,
  ...keyShapes,
  storageShape,
  tailShape,
  ...timelineShapes,
  ...accessShapes,
  ...actionShapes,
  ...fileShapes,
  auditShape,
];

const link = (title: string): string => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;

function formatType(type: FieldType): string {
  if (typeof type === 'string') {
    return type;
  }
  if ('oneOf' in type) {
    return type.oneOf.map(code).join(', ');
  }
  return `${type.isArray === true ? 'array of ' : ''}${link(type.shape)}`;
}

function formatShape({ title, about, fields }: Shape): string {
  const rows = fields.map(([path, type, meaning, when = 'always']) => [
    code(path),
    formatType(type),
    when,
    meaning,
  ]);
  return `## ${title}\n\n${about}\n\n${table(['field', 'type', 'present', 'meaning'], rows)}`;
}

export function jsonSections(): string {
  return [shapes.map(({ title }) => link(title)).join(' · '), ...shapes.map(formatShape)].join('\n\n');
}
