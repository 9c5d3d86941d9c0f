// Durable storage for the payments of a reservation.
import { randomBytes } from "@noble/hashes/utils";
import { toHex } from "./bytes.js";

/** Holds one text across restarts. */
export interface PaymentStore {
  load(): Promise<string | null | undefined> | string | null | undefined;
  /**
   * Replaces the stored text by the result of `change`, and only finishes once that is durable. No other process may
   * write in between. If `change` throws, the text must stay as it is.
   */
  update(change: (text: string | null | undefined) => string): Promise<void> | void;
}

const abandonedMs = 30_000; // An older lock was left behind by a crash.
const lockAttempts = 20;

const builtin = (name: string) => import(/* webpackIgnore: true */ `node:${name}`);

function ignore(code: string) {
  return (err: { code?: string }) => {
    if (err.code !== code) throw err;
  };
}

// Node.js has no file locks. A writer therefore creates a file in `dir`, and holds the lock if it then finds no other
// one. That file later replaces the store, so a writer whose lock was removed as abandoned cannot write.
async function lock(dir: string): Promise<string> {
  const fs = await builtin("fs/promises");
  await fs.mkdir(dir, { mode: 0o700 }).catch(ignore("EEXIST"));
  for (let attempt = 0; attempt < lockAttempts; attempt++) {
    const own = `${Date.now()}-${toHex(randomBytes(8))}`;
    await fs.writeFile(`${dir}/${own}`, "", { flag: "wx", mode: 0o600 });
    const names: string[] = await fs.readdir(dir);
    if (names.every((name) => name === own)) return `${dir}/${own}`;
    for (const name of names) {
      const recent = Math.abs(Date.now() - parseInt(name)) < abandonedMs;
      if (name === own || !recent) await fs.rm(`${dir}/${name}`, { force: true });
    }
    await new Promise((done) => setTimeout(done, Math.random() * 50));
  }
  throw new Error(`another process is writing the payment store; its lock in ${dir} expires within 30 seconds`);
}

async function flush(name: string, text?: string): Promise<void> {
  const file = await (await builtin("fs/promises")).open(name, text ? "r+" : "r");
  try {
    if (text) await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Returns a store that locks a file and replaces it atomically. It needs Node.js. */
export function fileStore(path: string): PaymentStore {
  const load = async () => (await builtin("fs/promises")).readFile(path, "utf8").catch(ignore("ENOENT"));
  return {
    load,
    async update(change) {
      const [fs, next] = [await builtin("fs/promises"), await lock(`${path}.lock`)];
      try {
        await flush(next, change(await load()));
        await fs.rename(next, path);
      } finally {
        await fs.rm(next, { force: true });
      }
      // Windows cannot flush a directory.
      if ((await builtin("os")).platform() !== "win32") await flush((await builtin("path")).dirname(path));
    },
  };
}
