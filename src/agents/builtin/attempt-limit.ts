/** Collects what must be closed when an attempt ends, with or without a result. A cheaper AbortSignal. */
export class AttemptLimit {
  hasEnded = false;
  private readonly cleanUps: (() => void)[] = [];

  onEnd(cleanUp: () => void): void {
    if (this.hasEnded) cleanUp();
    else this.cleanUps.push(cleanUp);
  }

  end(): void {
    this.hasEnded = true;
    for (const cleanUp of this.cleanUps) cleanUp();
  }
}
