import { type FieldFacts, messageFacts } from '../../../../../source/kubernetes/codec/schema.js';
import { isStringList, specialRule } from '../../../../../source/kubernetes/codec/special-rules.js';
import type { PlainObject, PlainValue } from '../../../../support/kubernetes/encode-object.js';
import { SimulatedEntropy } from '../../../../support/ports/simulated-entropy.js';

/** Words that have a meaning for the tables, next to names without one. */
const words = [
  'True False Unknown Ready Available Initialized PodScheduled Complete Failed Running Pending Succeeded Suspended',
  'Always Never LoadBalancer ClusterIP ExternalName InternalIP ExternalIP Bound Resource Pods External Denied Approved',
  'Warning Normal SchedulingGated PodInitializing NodeLost CrashLoopBackOff Immediate TCP a web shop 10.0.0.1 3 node-a',
].flatMap((line) => line.split(' '));

const depthMax = 9;
/** The schemas of definitions contain themselves many times. No table reads them. */
const schemas = /\/JSON/u;

/** Creates an object with most of the fields that a message has. The same seed creates the same object. */
export function createRandomObject(message: string, seed: number): PlainObject {
  const entropy = new SimulatedEntropy(seed);
  const pick = (count: number): number => entropy.drawBelow(count);
  const pickWord = (): string => words[pick(words.length)] ?? '';
  const createSpecial = (name: string): PlainValue => {
    switch (name) {
      case 'meta.v1/Time':
      case 'meta.v1/MicroTime':
        return new Date(Date.UTC(2026, 0, 1) + pick(5_000_000) * 1_000).toISOString();
      case 'meta.v1/Duration':
        return pick(1_000_000);
      case 'intstr/IntOrString':
        return pick(2) === 0 ? pick(100) : `${pick(100)}%`;
      case 'resource/Quantity':
        return `${1 + pick(500)}Mi`;
      default:
        return isStringList(name) ? [pickWord()] : { word: pickWord() };
    }
  };
  const createValue = ({ scalar, message: inner }: FieldFacts, depth: number): PlainValue => {
    switch (scalar) {
      case 's':
      case 'y':
        return pickWord();
      case 'i':
      case 'l':
        return pick(5);
      case 'b':
        return pick(2) === 0;
      case 'd':
        return pick(9) / 2;
      case undefined:
        return specialRule(inner) === undefined ? createFields(inner, depth + 1) : createSpecial(inner);
    }
  };
  const createFields = (name: string, depth: number): PlainObject => {
    const object: Record<string, PlainValue> = {};
    for (const facts of messageFacts(name)?.fields ?? []) {
      if (facts.isInline) {
        Object.assign(object, createFields(facts.message, depth));
      } else if (depth <= depthMax && !schemas.test(facts.message) && pick(5) > 0) {
        object[facts.name] = createMembers(facts, depth);
      }
    }
    return object;
  };
  const createMembers = (facts: FieldFacts, depth: number): PlainValue => {
    const items = Array.from({ length: facts.shape === 'one' ? 1 : 1 + pick(3) }, () =>
      createValue(facts, depth),
    );
    return facts.shape === 'list'
      ? items
      : facts.shape === 'map'
        ? Object.fromEntries(items.map((item) => [pickWord(), item]))
        : (items[0] ?? '');
  };
  return createFields(message, 0);
}
