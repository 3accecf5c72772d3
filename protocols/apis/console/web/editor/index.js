// Everything that needs CodeMirror. It is loaded at once, so that a draft can
// still be compared and merged after a request for a file would have failed.
export { Buffer } from "./buffer.js";
export { showDiff } from "./diff.js";
export { asOriginal, forTyping } from "./line_ends.js";
export { changesOf, merge } from "./lines.js";
