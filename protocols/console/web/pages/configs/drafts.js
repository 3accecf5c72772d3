// What was typed outlives a new log-in. It is kept in memory only: contents hold passwords.
import { session } from "../../lib/session.js";

/** @type {Map<string, any>} */
const drafts = new Map();

/**
 * Gives what this user had typed at this address when the session ended.
 * @template Draft
 * @param {import("../../lib/page.js").Page} page
 * @param {() => Draft | null} current null: nothing would be lost
 * @returns {Draft | undefined}
 */
export function keepDraft(page, current) {
  const address = location.hash;
  const name = `${session.user} ${address}`;
  page.hasDraft = () => current() !== null;
  page.signal.addEventListener("abort", () => {
    // Who goes to another address was asked, and has given it up.
    if (location.hash === address && page.hasDraft()) drafts.set(name, current());
  });
  const kept = drafts.get(name);
  drafts.delete(name);
  return kept;
}
