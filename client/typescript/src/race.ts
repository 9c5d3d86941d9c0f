// Reads from the fastest node, so that a node cannot hold back a reader by responding just before each timeout.

// How long a reader initially waits for one node before it also sends the request to another node.
const minDelayMs = 2_000;

/** The first successful response and the index of its node, or else the errors of all nodes. */
export type RaceResult<T> = { node: number; value: T } | { errors: unknown[] };

export class Racer {
  // The delay doubles while races do not help, because on a slow link they only divide the bandwidth.
  private delayMs = minDelayMs;
  private waitedMs = 0; // the duration of the successful requests since the last one that started with two nodes
  private turn = 0;

  constructor(
    private readonly nodes: number,
    private readonly timeoutMs: number,
  ) {}

  /**
   * Sends a request to the preferred node, and adds another node after each failure and after each delay. Once earlier
   * requests have taken as long as the delay in total, it starts with two nodes. Slower requests are not canceled.
   */
  async first<T>(preferred: number, request: (node: number) => Promise<T>): Promise<RaceResult<T>> {
    const startTwo = this.waitedMs >= this.delayMs;
    const others = Array.from({ length: this.nodes - 1 }, (_, i) => (preferred + 1 + i) % this.nodes);
    if (startTwo) {
      this.waitedMs = 0;
      others.push(...others.splice(0, this.turn++ % others.length)); // Every node gets a turn.
    }
    const began = Date.now();
    const result = await staggered([preferred, ...others], this.delayMs, startTwo, request);
    const tookMs = Math.max(0, Date.now() - began);
    if ("value" in result) this.waitedMs += tookMs;
    if ("value" in result && result.node !== preferred) this.delayMs = minDelayMs;
    else if (startTwo || tookMs >= this.delayMs) this.delayMs = Math.min(2 * this.delayMs, this.timeoutMs);
    return result;
  }
}

function staggered<T>(nodes: number[], delayMs: number, startTwo: boolean, request: (node: number) => Promise<T>) {
  return new Promise<RaceResult<T>>((resolve) => {
    const waiting = [...nodes];
    const errors: unknown[] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const startNext = () => {
      clearTimeout(timer);
      const node = waiting.shift();
      if (node === undefined) return;
      if (waiting.length > 0) timer = setTimeout(startNext, delayMs);
      request(node).then(
        (value) => {
          waiting.length = 0;
          clearTimeout(timer);
          resolve({ node, value });
        },
        (err) => {
          errors.push(err);
          if (errors.length === nodes.length) resolve({ errors });
          else startNext();
        },
      );
    };
    startNext();
    if (startTwo) startNext();
  });
}
