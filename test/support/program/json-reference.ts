import assert from 'node:assert/strict';
import { shapes } from '../../../scripts/docs/json/reference.js';
import type { Field, FieldType } from '../../../scripts/docs/json/shape.js';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

function isScalar(value: unknown, type: string): boolean {
  switch (type) {
    case 'number':
    case 'boolean':
      return typeof value === type;
    case 'id':
      return typeof value === 'string' && /^[\da-f]{1,16}$/u.test(value);
    case 'time':
      return typeof value === 'string' && new Date(value).toJSON() === value;
    case 'map':
      return isObject(value) && Object.values(value).every((each) => typeof each === 'string');
    default:
      return typeof value === 'string';
  }
}

/** Validates output against the reference of `docs/reference/json.md`, and records which of its fields were printed. */
export class JsonReference {
  /** Each names a field that is not listed, is missing, or has another type. */
  readonly violations = new Set<string>();
  readonly #seen = new Set<Field>();

  /** Validates an object of the shape with this title. */
  validate(title: string, value: unknown, place = ''): void {
    const fields = shapes.find((shape) => shape.title === title)?.fields;
    assert.ok(fields, `the reference has no section ${title}`);
    if (!isObject(value)) {
      this.violations.add(`${title}: ${place} is no object`);
      return;
    }
    const unlisted = new Set(Object.keys(value));
    for (const field of fields.filter(([path]) => path.replace(/[^.]+$/u, '') === place)) {
      const [path, type, , when] = field;
      const plainName = path.slice(place.length);
      const name = type === 'bytes' && !(plainName in value) ? `${plainName}Base64` : plainName;
      if (unlisted.delete(name)) {
        this.#seen.add(field);
        this.#validateField(title, path, type, value[name]);
      } else if (when === undefined) {
        this.violations.add(`${title}: ${path} is missing`);
      }
    }
    for (const name of unlisted) {
      this.violations.add(`${title}: ${place}${name} is not in the reference`);
    }
  }

  /** Lists the fields that no validated output had, as `title: path`. */
  listUnseen(): readonly string[] {
    return shapes.flatMap(({ title, fields }) =>
      fields.filter((field) => !this.#seen.has(field)).map(([path]) => `${title}: ${path}`),
    );
  }

  #validateField(title: string, path: string, type: FieldType, value: unknown): void {
    const isArray = typeof type === 'string' ? type.endsWith('[]') : 'isArray' in type;
    const items: readonly unknown[] = Array.isArray(value) ? value : [value];
    const isValid = (item: unknown): boolean => {
      if (type === 'object' || type === 'object[]') {
        this.validate(title, item, isArray ? `${path}[].` : `${path}.`);
        return true;
      }
      if (typeof type === 'string') {
        return (item === null && type.endsWith(' or null')) || isScalar(item, type.replace(/\W.*/u, ''));
      }
      if ('oneOf' in type) {
        return type.oneOf.some((each) => each === item);
      }
      this.validate(type.shape, item);
      return true;
    };
    if (Array.isArray(value) !== isArray || !items.every(isValid)) {
      this.violations.add(`${title}: ${path} is ${JSON.stringify(value)}, not ${JSON.stringify(type)}`);
    }
  }
}
