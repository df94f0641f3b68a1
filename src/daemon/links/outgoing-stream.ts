/**
 * The send buffer for one peer. Messages are numbered from 1 and kept until the peer acknowledges them.
 *
 * After a reconnect, sending resumes behind the last message that the peer received. If the buffer overflows, all of it
 * is dropped and a stream with a new number begins, so the peer can detect the loss. The layer above notices missed
 * messages through the acknowledgements that each view waits for.
 */
const MAX_UNACKNOWLEDGED_BYTES = 32 * 1024 * 1024;

export interface NumberedMessage {
  readonly number: number;
  readonly message: Uint8Array;
}

export class OutgoingStream {
  /** The stream number. Incremented by `restart`, and never 0. */
  stream = 1;
  private unacknowledged: NumberedMessage[] = [];
  private unacknowledgedBytes = 0;
  private lastNumber = 0;

  constructor(private readonly limitBytes: number = MAX_UNACKNOWLEDGED_BYTES) {}

  /** Returns false on overflow. The message and the whole buffer are then dropped, and a new stream begins. */
  push(message: Uint8Array): boolean {
    if (this.unacknowledgedBytes + message.length > this.limitBytes) {
      this.restart();
      return false;
    }
    this.lastNumber += 1;
    this.unacknowledged.push({ number: this.lastNumber, message });
    this.unacknowledgedBytes += message.length;
    return true;
  }

  /** Releases all messages up to and including `number`. */
  acknowledge(number: number): void {
    let acknowledgedCount = 0;
    for (const entry of this.unacknowledged) {
      if (entry.number > number) break;
      acknowledgedCount += 1;
      this.unacknowledgedBytes -= entry.message.length;
    }
    this.unacknowledged.splice(0, acknowledgedCount);
  }

  /** Returns the next message after that number, if there is one. */
  after(number: number): NumberedMessage | undefined {
    const first = this.unacknowledged[0];
    return first && this.unacknowledged[Math.max(0, number + 1 - first.number)];
  }

  /** Drops all messages, so that none reaches a later incarnation of the peer. */
  restart(): void {
    this.stream += 1;
    this.unacknowledged = [];
    this.unacknowledgedBytes = 0;
    this.lastNumber = 0;
  }
}
