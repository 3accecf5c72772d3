// Hides the secrets that a policy names until the user reveals them, which is audited. The page
// already has the real texts, so this is not access control.
import { inform } from "./action.js";
import { call, nullIfMissing } from "./api.js";
import { errorNotice, stack } from "./blocks.js";
import { differences } from "./diff_view.js";
import { button, fill, h, whenChanged } from "./dom.js";
import { textViewer } from "./form.js";
import { pageCache } from "./page.js";
import { t } from "./words.js";

/** @import { Target } from "./changes.js" */
/** @import { Child } from "./dom.js" */

/** What the current page knows about the masks of one config. */
class Masks {
  /** There are no masks, or the user has revealed the secrets. */
  isOpen = false;
  /** @type {(() => void)[]} */
  onRevealed = [];
  /** @type {Promise<unknown> | undefined} */
  #checked;
  #target;

  /** @param {Target} target */
  constructor(target) {
    this.#target = target;
  }

  /**
   * @param {string} ending
   * @param {object} [json]
   */
  #post(ending, json) {
    const path = `/muster/v1/masks${ending}`;
    return call({ method: "POST", path, query: this.#target, body: JSON.stringify(json) });
  }

  /**
   * Returns the masked texts, or null if the real ones can be shown.
   * @param {string[]} texts
   * @param {string | null} [type]
   * @returns {Promise<string[] | null>}
   */
  async apply(texts, type) {
    // Without masks, no content is sent.
    await (this.#checked ??= this.#post("")
      .catch(nullIfMissing)
      .then(
        (policy) => (this.isOpen ||= !policy?.hasMasks),
        (error) => {
          this.#checked = undefined;
          throw error;
        },
      ));
    if (this.isOpen) return null;
    const shown = await this.#post("", { texts, type });
    return shown.isMasked ? shown.texts : null;
  }

  async reveal() {
    await this.#post("/reveal");
    this.isOpen = true;
    for (const redraw of this.onRevealed.splice(0)) redraw();
  }
}

/** @type {(covered: Covered) => Masks | null} null if the texts are known to need no mask */
function masksFor({ target, texts }) {
  if (!target || !texts.some(Boolean)) return null;
  const key = JSON.stringify(target);
  if (!pageCache.has(key)) pageCache.set(key, new Masks(target));
  const masks = pageCache.get(key);
  return masks.isOpen ? null : masks;
}

/**
 * Says that secrets are hidden, and offers to reveal them.
 * @param {() => Promise<unknown>} reveal
 */
export function maskNotice(reveal, label = t("Reveal")) {
  const problem = h("div", { role: "alert" });
  const press = () => reveal().catch((error) => fill(problem, errorNotice(error)));
  const words = t("Secrets are masked. Revealing them is recorded in the audit log.");
  return [
    h("p", { class: "notice row linked" }, h("span", {}, words), button(label, press)),
    problem,
  ];
}

/**
 * @typedef {object} Covered
 * @property {Target} [target] without one, nothing is masked
 * @property {string[]} texts one version, or the two of a diff
 * @property {string | null} [type]
 * @property {boolean} [isEditable]
 */

/**
 * Shows masked texts in place of the view that has the real ones. The style sheet hides a dialog's
 * commands meanwhile, because they can contain the texts.
 * @param {() => Child} view is called whenever the real texts become visible
 */
export function maskCover(view) {
  const element = h("div", { class: "stack masked", tabindex: -1 });
  /** @type {Covered} */
  let latest;
  /** @param {Child[]} children */
  const close = (...children) => fill(element, ...children).classList.add("masked");
  const open = () => element.matches(".masked") && fill(element, view()).classList.remove("masked");

  async function draw() {
    const own = latest;
    const { texts, type, isEditable } = own;
    const masks = masksFor(own);
    if (!masks) return open();
    close(t("Loading…"));
    try {
      const shown = await masks.apply(texts, type);
      if (own !== latest) return;
      if (!shown) return open();
      masks.onRevealed.push(() => element.isConnected && draw());
      const reveal = () => masks.reveal().then(() => element.focus());
      close(
        maskNotice(reveal, isEditable ? t("Reveal and edit") : undefined),
        shown.length > 1
          ? differences(shown[0], shown[1])
          : textViewer("", t("Masked content"), shown[0], 16),
      );
    } catch (error) {
      const words = t("The content is hidden, because its secrets could not be masked.");
      if (own === latest)
        close(h("p", { class: "row" }, words, button(t("Refresh"), draw)), errorNotice(error));
    }
  }

  const show = whenChanged((/** @type {Covered} */ covered) => {
    latest = covered;
    draw();
  });
  return { element, show };
}

/**
 * The same for texts that do not change. If they are of several configs, each is revealed in turn.
 * @type {(all: Covered[], view: () => Child) => Child}
 */
export function masked([first, ...others], view) {
  if (!first) return view();
  const cover = maskCover(() => masked(others, view));
  cover.show(first);
  return cover.element;
}

/**
 * Runs `edit` at once if nothing is masked, and otherwise after the user has revealed it.
 * @param {string} title
 * @param {Covered} covered
 * @param {() => unknown} edit
 */
export async function afterReveal(title, covered, edit) {
  const masks = masksFor(covered);
  const address = location.hash;
  // If this fails, the dialog below tries again and shows the error.
  const isHidden = masks && (await masks.apply(covered.texts, covered.type).catch(() => true));
  if (address !== location.hash || document.querySelector("dialog[open]")) return;
  if (!isHidden) return edit();
  const proceed = () => {
    if (!box.open) return;
    box.close();
    edit();
  };
  const content = stack();
  const box = inform(title, content);
  box.classList.add("wide");
  fill(
    content,
    masked([{ ...covered, isEditable: true }], () => void proceed()),
  );
}
