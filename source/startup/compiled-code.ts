/** The cache that spares a start the compilation. */

import { createRequire } from 'node:module';
import type { Script } from 'node:vm';
import { userHome } from '../base/files/user-home.js';

/** Loads Node's modules one by one, which is faster than `import` (see `program-files.ts`). */
const requireFromNode = createRequire(import.meta.url);
const fs = requireFromNode('node:fs') as typeof import('node:fs');
const path = requireFromNode('node:path') as typeof import('node:path');
const { cachedDataVersionTag } = requireFromNode('node:v8') as typeof import('node:v8');
const vm = requireFromNode('node:vm') as typeof import('node:vm');

const othersMayWrite = 0o022;

/** Length of the CRC-32, little endian, at the beginning of each saved file. */
const sumBytes = 4;

const suffix = '.code';

interface Compiled {
  readonly part: string;
  readonly script: Script;
  /** True when V8 had to compile the part, because no saved code could be used. */
  readonly isNew: boolean;
}

export interface CodePlaces {
  /** Returns a file that the build left with the program. */
  readonly shipped: (file: string) => Buffer | undefined;
  /** Identifies the build, so that code of another build is never used. */
  readonly build: string;
  /** Set for a command that has code of its own, with only the functions that it calls. */
  readonly command?: string | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Called once, when a part had to be compiled. `saveAll` then saves the code. */
  readonly onNew: () => void;
}

/**
 * Keeps the program's code, as V8 compiled it, from one start to the next. Unlike Node's own cache, it
 * includes the functions that V8 compiled when they were called. The build puts this code next to the
 * program, for the Node that built it. Any other Node saves its code in `$XDG_CACHE_HOME/etcdscope/code`
 * (`~/.cache` by default) once the program has started. Code from there is run, so only this process's user
 * may be able to write there. Otherwise, for example under `sudo` with the caller's home, the program starts
 * without it. `NODE_DISABLE_COMPILE_CACHE=1` turns both off.
 *
 * V8 checks that code is for this version and its settings. Of the source text it checks only the length.
 */
export class CompiledCode {
  readonly #isOff: boolean;
  readonly #shipped: CodePlaces['shipped'];
  readonly #build: string;
  readonly #prefix: string;
  readonly #kept: string;
  readonly #onNew: () => void;
  readonly #tag = cachedDataVersionTag();
  readonly #compiled: Compiled[] = [];

  constructor({ shipped, build, command, environment, onNew }: CodePlaces) {
    this.#isOff = environment['NODE_DISABLE_COMPILE_CACHE'] !== undefined;
    this.#shipped = shipped;
    this.#build = build;
    this.#prefix = command === undefined ? '' : `${command}.`;
    this.#onNew = onNew;
    const caches = environment['XDG_CACHE_HOME'] || path.join(userHome(), '.cache');
    this.#kept = path.join(caches, 'etcdscope', 'code');
  }

  compile(part: string, filename: string, text: string): Script {
    const cachedData = this.#isOff ? undefined : this.#find(part);
    const script = new vm.Script(text, { filename, ...(cachedData !== undefined && { cachedData }) });
    const isNew = !this.#isOff && script.cachedDataRejected !== false;
    if (isNew && !this.#compiled.some((each) => each.isNew)) {
      this.#onNew();
    }
    this.#compiled.push({ part, script, isNew });
    return script;
  }

  /**
   * Saves all parts, including unchanged parts: code that another command saved has only the functions which
   * that command called.
   */
  saveAll(): void {
    // The settings of V8 have changed since the start. They are part of the file's name, so no start would
    // find it.
    if (cachedDataVersionTag() !== this.#tag) {
      return;
    }
    try {
      makeFolder(this.#kept);
      if (!isOwn(this.#kept)) {
        return;
      }
      this.#removeOtherBuilds();
      for (const { part, script } of this.#compiled) {
        replaceFile(path.join(this.#kept, this.#prefix + this.#fileOf(part)), script.createCachedData());
      }
    } catch {
      // The home cannot be written to. Starts take longer, and nothing else changes.
    }
  }

  #fileOf(part: string): string {
    const { platform, arch } = process;
    return `${part}-${this.#build}-${platform}-${arch}-${this.#tag.toString(16)}${suffix}`;
  }

  /**
   * Finds code for a part. Saved code comes first, because it exists only if V8 did not accept the build's.
   * A command has no code of its own for a part that it rarely loads.
   */
  #find(part: string): Buffer | undefined {
    const file = this.#fileOf(part);
    const own = this.#prefix + file;
    return this.#findKept(path.join(this.#kept, own)) ?? this.#shipped(own) ?? this.#shipped(file);
  }

  #findKept(file: string): Buffer | undefined {
    // Usually there is no such file, and the error of a read takes longer than this check.
    const kept = fs.existsSync(file) ? read(file) : undefined;
    if (kept === undefined || kept.length < sumBytes || !isOwn(this.#kept)) {
      return undefined;
    }
    const data = kept.subarray(sumBytes);
    return kept.readUInt32LE() === checksumOf(data) ? data : undefined;
  }

  #removeOtherBuilds(): void {
    for (const file of fs.readdirSync(this.#kept)) {
      if (file.endsWith(suffix) && !file.includes(`-${this.#build}-`)) {
        fs.rmSync(path.join(this.#kept, file));
      }
    }
  }
}

/**
 * Avoids Node's recursive `mkdirSync`, which never ends below /proc (see
 * `node-core/shared/make-directory.ts`).
 */
function makeFolder(folder: string): void {
  if (fs.existsSync(folder)) {
    return;
  }
  makeFolder(path.dirname(folder));
  fs.mkdirSync(folder, 0o700);
}

function read(file: string): Buffer | undefined {
  try {
    return fs.readFileSync(file);
  } catch {
    return undefined;
  }
}

/** Returns true when no other user can write to the folder or replace it. */
function isOwn(folder: string): boolean {
  const places = [folder, path.dirname(folder), path.dirname(path.dirname(folder))];
  return places.every((place) => {
    const stat = fs.statSync(place, { throwIfNoEntry: false });
    return stat !== undefined && stat.uid === process.getuid?.() && (stat.mode & othersMayWrite) === 0;
  });
}

/**
 * A checksum that detects files which a power cut left half written. V8 would run them. undefined before Node
 * 22.2.
 */
function checksumOf(data: Buffer): number | undefined {
  const { crc32 } = requireFromNode('node:zlib') as Partial<typeof import('node:zlib')>;
  return crc32?.(data);
}

function replaceFile(file: string, data: Buffer): void {
  const sum = checksumOf(data);
  if (sum === undefined) {
    return;
  }
  const head = Buffer.alloc(sumBytes);
  head.writeUInt32LE(sum);
  const draft = `${file}.${process.pid}.part`;
  fs.writeFileSync(draft, Buffer.concat([head, data]), { mode: 0o600 });
  fs.renameSync(draft, file);
}
