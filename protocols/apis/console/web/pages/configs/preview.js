// Lets an import or a clone write only what its dialog has shown.
import { Refusal } from "../../lib/api.js";
import { dimmed, errorNotice, stack } from "../../lib/blocks.js";
import { debounce, facts, fill, h } from "../../lib/dom.js";
import { isUncreated } from "../../lib/spaces.js";
import { count, t } from "../../lib/words.js";
import { reviewOf } from "./review.js";
import { nameList } from "./subject.js";

/** @import { Call } from "../../lib/api.js" */
/**
 * @typedef {{group: string, dataId: string, itemName?: string}} Item
 * @typedef {{succCount: number, skipCount?: number, failData?: Item[], skipData?: Item[], unrecognizedData?: Item[]}} Receipt
 * @typedef {{request: Call, namespaceId: string, file?: File}} Transfer
 */

/** @param {Item[]} [items] */
const namesOf = (items) => items?.map((item) => item.itemName ?? `${item.group}/${item.dataId}`);

/** @param {Receipt} receipt */
export const outcome = (receipt) => [
  facts([
    [t("Configs written"), count(receipt.succCount)],
    [t("Skipped"), count(receipt.skipCount ?? 0)],
  ]),
  nameList(t("Stopped at"), namesOf(receipt.failData)),
  nameList(t("Skipped"), namesOf(receipt.skipData)),
];

export class Preview {
  #review = stack();
  #partial = h("div", { class: "stack", hidden: true });
  element = h("div", { class: "stack config-preview" }, this.#review, this.#partial);
  /** @type {Transfer | undefined} */
  #transfer;
  /** Of the preview that is shown, or empty. */
  #digest = "";
  #loadSoon = debounce(150, () => this.element.isConnected && this.#load());
  #send;
  #omittedTitle;

  /**
   * @param {(request: Call) => Promise<any>} send
   * @param {string} omittedTitle for the sources that are not configs
   */
  constructor(send, omittedTitle) {
    this.#send = send;
    this.#omittedTitle = omittedTitle;
  }

  /** @param {Transfer} [transfer] omitted while the dialog's fields are incomplete */
  follow(transfer) {
    const shown = this.#transfer;
    if (JSON.stringify(transfer) === JSON.stringify(shown) && transfer?.file === shown?.file)
      return;
    this.#transfer = transfer;
    this.#digest = "";
    this.#partial.hidden = true;
    this.#allowConfirming(!transfer);
    fill(this.#review, transfer && dimmed(t("Loading…")));
    this.#loadSoon();
  }

  /** @param {boolean} isAllowed */
  #allowConfirming(isAllowed) {
    const confirm = this.element.closest("form")?.querySelector(".buttons .primary");
    confirm?.toggleAttribute("disabled", !isAllowed);
  }

  /** @param {Transfer} transfer */
  async #fetch({ request, namespaceId }) {
    if (isUncreated(namespaceId))
      throw new Error(t("Create the namespace {name} first.", { name: namespaceId }));
    const path = `${request.path}/preview`;
    const from = (contentFrom = 0) =>
      this.#send({ ...request, path, query: { ...request.query, contentFrom } });
    const { digest, items, unrecognized } = await from();
    let loaded = items;
    const writes = items.map((/** @type {any} */ item, /** @type {number} */ at) => ({
      key: { namespaceId, groupName: item.groupName, dataId: item.dataId },
      target: item.target,
      load: async () => loaded[at].version ?? (loaded = (await from(at)).items)[at].version,
    }));
    const review = await reviewOf(writes, String(request.query?.policy));
    return { digest, parts: [...review, nameList(this.#omittedTitle, unrecognized)] };
  }

  async #load() {
    const transfer = this.#transfer;
    if (!transfer) return;
    const { digest, parts } = await this.#fetch(transfer).catch((error) => ({
      digest: "",
      parts: errorNotice(error),
    }));
    if (transfer !== this.#transfer) return;
    this.#digest = digest;
    fill(this.#review, parts);
    this.#allowConfirming(true);
  }

  /**
   * After a failure, the preview shows what another attempt would change.
   * @param {Call} request
   * @returns {Promise<Receipt>}
   */
  async write(request) {
    this.#partial.hidden = true;
    const previewDigest = this.#digest;
    try {
      if (!previewDigest) throw new Error(t("Nothing was written. Check the preview above."));
      const receipt = await this.#send({ ...request, query: { ...request.query, previewDigest } });
      const [name] = namesOf(receipt.failData) ?? [];
      if (!name) return receipt;
      throw new Refusal(
        200,
        t("Writing stopped at {name}, which already exists.", { name }),
        receipt,
      );
    } catch (error) {
      await this.#load();
      if (!(error instanceof Refusal)) throw error;
      if (error.data?.failData) fill(this.#partial, outcome(error.data)).hidden = false;
      if (error.status !== 409) throw error;
      throw new Error(
        t("Someone else has changed a config. Nothing was written. Review the changes again."),
      );
    }
  }
}
