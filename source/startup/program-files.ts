/** Finds the program's own files, in `dist/` or inside the single executable. */

import { createRequire } from 'node:module';
import { ExpectedError } from '../../node-core/shared/expected-error.js';

/** Set by the build: true in the executable with Node inside. */
declare const __ETCDSCOPE_IS_ONE_FILE__: boolean;

/**
 * Loads Node's modules. An `import` would prepare all their exports, and the streams of `node:fs` alone take
 * 7 ms.
 */
const requireFromNode = createRequire(import.meta.url);

/**
 * Reads a file that belongs to the program, by its path below `dist/`. undefined if there is none. The files
 * are next to the program's entry, or inside the executable. The next call may overwrite the result.
 */
export const readProgramFile: (file: string) => Buffer | undefined = __ETCDSCOPE_IS_ONE_FILE__
  ? readAsset
  : readNextToEntry;

/** Loads a native module that belongs to the program. undefined if there is none. */
export const loadNativeModule: (file: string) => unknown = __ETCDSCOPE_IS_ONE_FILE__
  ? loadExtracted
  : loadNextToEntry;

/** The asset `files`, and the place of each file in it. `scripts/release.mjs` writes both. */
interface Assets {
  readonly files: ArrayBuffer;
  readonly ranges: Readonly<Record<string, readonly [offset: number, length: number]>>;
  readonly copy: AssetCopy | undefined;
}

/** The asset `files` in the executable's open file. */
interface AssetCopy {
  readonly descriptor: number;
  readonly position: number;
}

/** Opened only once, because V8 counts each buffer of the asset as new memory, and then collects garbage. */
let assets: Assets | undefined;

function openAssets(): Assets {
  const { getAsset, getRawAsset } = requireFromNode('node:sea') as typeof import('node:sea');
  // This makes no copy: the buffer is in the executable's memory, which is read-only.
  const files = getRawAsset('files') as ArrayBuffer;
  return { files, ranges: JSON.parse(getAsset('index', 'utf8')), copy: findCopy(files) };
}

/** The executable ends with the position of the asset, little endian. */
const positionBytes = 6;
const comparedBytes = 256;

/** Returns undefined without /proc, or if a tool such as patchelf has rewritten the executable. */
function findCopy(files: ArrayBuffer): AssetCopy | undefined {
  const { fstatSync, openSync } = requireFromNode('node:fs') as typeof import('node:fs');
  try {
    const descriptor = openSync('/proc/self/exe', 'r');
    const end = readExecutable(descriptor, fstatSync(descriptor).size - positionBytes, positionBytes);
    const position = end?.readUIntLE(0, positionBytes) ?? 0;
    const head = readExecutable(descriptor, position, comparedBytes);
    return head?.equals(Buffer.from(files, 0, comparedBytes)) ? { descriptor, position } : undefined;
  } catch {
    return undefined;
  }
}

/** More than the largest part. A buffer for each part would start a garbage collection. */
const sharedBufferBytes = 4 << 20;
let sharedBuffer: WeakRef<Buffer> | undefined;

/** Returns undefined unless all bytes were read. */
function readExecutable(descriptor: number, position: number, length: number): Buffer | undefined {
  const { readSync } = requireFromNode('node:fs') as typeof import('node:fs');
  const buffer = sharedBuffer?.deref() ?? Buffer.allocUnsafeSlow(sharedBufferBytes);
  sharedBuffer = new WeakRef(buffer);
  try {
    return readSync(descriptor, buffer, 0, length, position) === length
      ? buffer.subarray(0, length)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Prefers the executable's file, because mapped pages stay resident after their only use: 18 MB in the inspector. */
function readAsset(file: string): Buffer | undefined {
  assets ??= openAssets();
  const { files, ranges, copy } = assets;
  const [offset, length] = ranges[file] ?? [];
  if (offset === undefined || length === undefined) {
    return undefined;
  }
  const read = copy && readExecutable(copy.descriptor, copy.position + offset, length);
  return read ?? Buffer.from(files, offset, length);
}

function pathNextToEntry(file: string): string {
  const { fileURLToPath } = requireFromNode('node:url') as typeof import('node:url');
  return fileURLToPath(new URL(file, import.meta.url));
}

function readNextToEntry(file: string): Buffer | undefined {
  const { readFileSync } = requireFromNode('node:fs') as typeof import('node:fs');
  try {
    return readFileSync(pathNextToEntry(file));
  } catch {
    return undefined;
  }
}

/**
 * @throws Error that names the C library when the system's is too old. The module needs a newer C library
 * than Node does.
 */
function openNativeModule(file: string): unknown {
  const native = { exports: {} };
  try {
    process.dlopen(native, file);
  } catch (error) {
    const [, wanted] = /`(GLIBC(?:XX)?_[\d.]+)' not found/.exec(String(error)) ?? [];
    if (wanted === undefined) {
      throw error;
    }
    throw new OldLibraryError(
      `the bundled server needs a newer C library than this system has (${wanted}): run it on another host, or use etcd`,
    );
  }
  return native.exports;
}

class OldLibraryError extends ExpectedError {}

function loadNextToEntry(file: string): unknown {
  const { existsSync } = requireFromNode('node:fs') as typeof import('node:fs');
  const path = pathNextToEntry(file);
  return existsSync(path) ? openNativeModule(path) : undefined;
}

/**
 * Loads a native module from inside the executable. The system loads such modules only from files, so this
 * writes a file, and deletes it after loading.
 * @throws Error when no folder allows it. Some hosts mount /tmp so that no program there can run.
 */
function loadExtracted(file: string): unknown {
  const fs = requireFromNode('node:fs') as typeof import('node:fs');
  const { homedir, tmpdir } = requireFromNode('node:os') as typeof import('node:os');
  const contents = readAsset(file);
  if (contents === undefined) {
    return undefined;
  }
  const problems: string[] = [];
  // `homedir` throws for an unknown uid without HOME.
  for (const findPlace of [tmpdir, homedir, () => '.']) {
    let folder: string | undefined;
    try {
      folder = fs.mkdtempSync(`${findPlace()}/etcdscope-`);
      fs.writeFileSync(`${folder}/module.node`, contents, { mode: 0o500 });
      return openNativeModule(`${folder}/module.node`);
    } catch (error) {
      if (error instanceof OldLibraryError) {
        throw error;
      }
      problems.push(error instanceof Error ? error.message : String(error));
    } finally {
      if (folder !== undefined) {
        fs.rmSync(folder, { recursive: true, force: true });
      }
    }
  }
  throw new ExpectedError(
    `the bundled server needs a folder that may hold programs: set TMPDIR to one (${problems.join('; ')})`,
  );
}
