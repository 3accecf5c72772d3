// Shows the content of versions and their differences.
import { inform } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { fill, h } from "../../lib/dom.js";
import { field, textViewer } from "../../lib/form.js";
import { masked } from "../../lib/masks.js";
import { t } from "../../lib/words.js";
import { changes, veil } from "../configs/changes.js";
import { later } from "./loading.js";
import { pathOf, targetOf, versionName } from "./names.js";

/** @import { Config, Named, Shown } from "./names.js" */

/**
 * @typedef {object} Content
 * @property {string} content
 * @property {"text" | "base64"} content_encoding
 * @property {string} format
 * @property {boolean} is_encrypted
 * @property {string | null} kek_id
 */

/**
 * @param {Named} of
 * @param {number} id
 * @returns {Promise<Content>}
 */
export const loadVersion = (of, id) => call({ path: `${pathOf(of)}/versions/${id}` });

/**
 * The diff of two versions. It hides encrypted content until the user asks for it.
 * @param {Named} of
 * @param {number} from 0 for none
 * @param {number} to
 */
export async function compare(of, from, to) {
  const [before, after] = await Promise.all(
    [from, to].map(async (id) => {
      const found = id ? await loadVersion(of, id) : null;
      return (
        found && { ...found, type: found.format, encryptedDataKey: found.is_encrypted ? "*" : "" }
      );
    }),
  );
  const title = [from, to].flatMap((id) => (id ? versionName(id) : [])).join(" → ");
  return changes({ namespaceId: "", groupName: "", dataId: "" }, title, before, after, [
    targetOf(of),
  ]);
}

/**
 * @param {Config} config
 * @param {number} id
 */
async function contentOf(config, id) {
  const { content, format, is_encrypted } = await loadVersion(config, id);
  const view = () => textViewer("content", t("Content"), content, 16, format);
  const covered = { target: targetOf(config), texts: [content], type: format };
  const show = () => fill(box, masked([covered], view));
  const box = h("div");
  return is_encrypted ? fill(box, veil(show)) : show();
}

/**
 * Shows a version's content, or its differences from another version.
 * @param {Shown} shown
 * @param {number} id
 * @param {number} from 0 for the content
 */
export function openVersion({ config, versions }, id, from) {
  const view = h("div");
  const draw = (/** @type {number} */ other) =>
    fill(view, later(other ? compare(config, other, id) : contentOf(config, id)));
  /** @type {[string, string][]} */
  const others = versions.flatMap((one) =>
    one.id === id ? [] : [[`${one.id}`, versionName(one.id)]],
  );
  const choice = field({
    name: "from",
    label: t("Compare with version"),
    options: [["0", t("None: show the content")], ...others],
    value: String(from),
    attributes: { onchange: (event) => draw(Number(event.target.value)) },
  });
  inform(`${config.name} · ${versionName(id)}`, choice, draw(from)).classList.add("wide");
}
