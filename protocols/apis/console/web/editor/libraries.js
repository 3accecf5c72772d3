// What the console uses of its npm packages. The build replaces this file with
// a bundle, so no other file can import a package.
import { StyleModule } from "style-mod";

export {
  defaultKeymap,
  history,
  historyKeymap,
  indentLess,
  indentMore,
} from "@codemirror/commands";
export { jsonLanguage } from "@codemirror/lang-json";
export { xmlLanguage } from "@codemirror/lang-xml";
export { yamlLanguage } from "@codemirror/lang-yaml";
export {
  HighlightStyle,
  StreamLanguage,
  bracketMatching,
  foldGutter,
  foldKeymap,
  indentUnit,
  syntaxHighlighting,
} from "@codemirror/language";
export { properties } from "@codemirror/legacy-modes/mode/properties";
export { toml } from "@codemirror/legacy-modes/mode/toml";
export { lintGutter, setDiagnostics } from "@codemirror/lint";
export { Change, diff, unifiedMergeView } from "@codemirror/merge";
export {
  SearchQuery,
  openSearchPanel,
  search,
  searchKeymap,
  setSearchQuery,
} from "@codemirror/search";
export { Compartment, EditorState, Transaction } from "@codemirror/state";
export {
  EditorView,
  drawSelection,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from "@codemirror/view";
export { tags } from "@lezer/highlight";
export { diffArrays } from "diff";

// The content security policy forbids the `style` element that CodeMirror adds
// to a document. For a shadow root, it constructs a style sheet, which the
// document can share.
const root = document.createElement("div").attachShadow({ mode: "open" });
const { mount } = StyleModule;
StyleModule.mount = (_, modules) => {
  mount(root, modules);
  if (document.adoptedStyleSheets.length === 0)
    document.adoptedStyleSheets = [...root.adoptedStyleSheets];
};
