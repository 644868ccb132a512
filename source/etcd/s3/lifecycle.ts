import type { XmlElement } from '@rgrove/parse-xml';
import type { LifecycleRule } from './bucket.js';
import type { DocumentResponse } from './requester.js';
import { findAll, findChild, textOf } from './xml.js';

export function parseLifecycle({ document, headers }: DocumentResponse): readonly LifecycleRule[] {
  const sparesSmall = headers['x-amz-transition-default-minimum-object-size'] === 'all_storage_classes_128K';
  return findAll(document, 'Rule').map((rule) => parseRule(rule, sparesSmall));
}

function parseRule(rule: XmlElement, sparesSmall: boolean): LifecycleRule {
  const filter = findChild(rule, 'Filter');
  // Several conditions stand in `And`, and old rules have their prefix outside of a filter.
  const conditions = findChild(filter, 'And') ?? filter;
  const expiration = findChild(rule, 'Expiration');
  const days = readNumber(expiration, 'Days');
  const atMs = Date.parse(textOf(expiration, 'Date'));
  const [above, below] = ['GreaterThan', 'LessThan'].map((name) =>
    readNumber(conditions, `ObjectSize${name}`),
  );
  return {
    id: textOf(rule, 'ID'),
    isEnabled: textOf(rule, 'Status') === 'Enabled',
    prefix: textOf(conditions, 'Prefix') || textOf(rule, 'Prefix'),
    hasTagFilter: findAll(conditions, 'Tag').some((tag) => textOf(tag, 'Key') !== ''),
    bytesAbove: above || undefined,
    bytesBelow: below || undefined,
    // A rule's own filter on the size replaces the bucket's default.
    ...(sparesSmall && (above ?? below) === undefined && { transitionBytesMin: 128 * 1024 }),
    expiration: days ? { days } : atMs > 0 ? { atMs } : undefined,
    transitions: findAll(rule, 'Transition').map((each) => ({
      days: readNumber(each, 'Days'),
      storageClass: textOf(each, 'StorageClass'),
    })),
  };
}

function readNumber(parent: XmlElement | undefined, name: string): number | undefined {
  const text = textOf(parent, name).trim();
  return /^\d+$/u.test(text) ? Number(text) : undefined;
}
