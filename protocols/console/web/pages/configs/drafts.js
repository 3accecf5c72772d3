// Drafts survive a new login. They are kept only in memory, because contents
// include passwords.
import { session } from "../../lib/session.js";

/** @type {Map<string, any>} */
const drafts = new Map();

/**
 * Returns what this user had typed at this URL when the session ended.
 * @template Draft
 * @param {import("../../lib/page.js").Page} page
 * @param {() => Draft | null} current returns null if nothing would be lost
 * @returns {Draft | undefined}
 */
export function keepDraft(page, current) {
  const address = location.hash;
  const name = `${session.user} ${address}`;
  page.hasDraft = () => current() !== null;
  page.signal.addEventListener("abort", () => {
    // A user who navigates elsewhere has already confirmed discarding the
    // draft.
    if (location.hash === address && page.hasDraft()) drafts.set(name, current());
  });
  const kept = drafts.get(name);
  drafts.delete(name);
  return kept;
}
