/**
 * The send buffer for one peer. Messages are numbered from 1 and kept until the peer acknowledges them.
 *
 * After a reconnect, sending resumes behind the last message that the peer received. If the buffer overflows, all of it
 * is dropped and a stream with a new number begins, so the peer can detect the loss. The layer above notices missed
 * messages through the acknowledgements that each view waits for.
 */
const MAX_WAITING_BYTES = 32 * 1024 * 1024;

export interface NumberedMessage {
  readonly number: number;
  readonly message: Uint8Array;
}

export class OutgoingStream {
  /** The stream number. Incremented by `restart`, and never 0. */
  stream = 1;
  private waiting: NumberedMessage[] = [];
  private waitingBytes = 0;
  private lastNumber = 0;

  constructor(private readonly limitBytes: number = MAX_WAITING_BYTES) {}

  /** Returns false on overflow. The message and the whole buffer are then dropped, and a new stream begins. */
  push(message: Uint8Array): boolean {
    if (this.waitingBytes + message.length > this.limitBytes) {
      this.restart();
      return false;
    }
    this.lastNumber += 1;
    this.waiting.push({ number: this.lastNumber, message });
    this.waitingBytes += message.length;
    return true;
  }

  /** Releases all messages up to and including `number`. */
  acknowledge(number: number): void {
    let arrived = 0;
    for (const entry of this.waiting) {
      if (entry.number > number) break;
      arrived += 1;
      this.waitingBytes -= entry.message.length;
    }
    this.waiting.splice(0, arrived);
  }

  /** The next message after that number, if there is one. */
  after(number: number): NumberedMessage | undefined {
    const first = this.waiting[0];
    return first && this.waiting[Math.max(0, number + 1 - first.number)];
  }

  /** Drops all messages, so that none reaches a later incarnation of the peer. */
  restart(): void {
    this.stream += 1;
    this.waiting = [];
    this.waitingBytes = 0;
    this.lastNumber = 0;
  }

  get isEmpty(): boolean {
    return this.waiting.length === 0;
  }
}
