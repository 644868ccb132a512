/** Each step takes this share of what is left, because it is not known beforehand how many a salvage needs. */
const stepShare = 0.25;

/** Joins the progress of steps into a single value that never goes back. */
export class Progress {
  readonly #onProgress: (share: number) => void;
  #done = 0;

  constructor(onProgress: (share: number) => void) {
    this.#onProgress = onProgress;
  }

  /** Begins the next step. @returns a function that gets the share of it that is done, from 0 to 1 */
  begin(): (share: number) => void {
    const start = this.#done;
    const length = (1 - start) * stepShare;
    this.#done += length;
    let told = -1;
    return (share) => {
      if (share >= told + 0.01) {
        told = share;
        this.#onProgress(start + length * share);
      }
    };
  }
}
