/** A short command calls less than half of the modules that it imports, so it evaluates each at its first use. */

const loaders = new WeakMap<object, () => object>();

/** The prototype of all deferred exports. It gets only the reads of names that they do not have yet. */
const prototype = new Proxy(
  {},
  {
    get(_, name, deferred: object): unknown {
      const exports = loaders.get(deferred)?.() ?? {};
      Object.defineProperties(deferred, Object.getOwnPropertyDescriptors(exports));
      return Reflect.get(exports, name);
    },
  },
);

/** Returns an object that calls `load` when a name is first read. It then has all exports as ordinary properties. */
export function deferExports(load: () => object): object {
  const deferred: object = Object.create(prototype);
  loaders.set(deferred, load);
  return deferred;
}
