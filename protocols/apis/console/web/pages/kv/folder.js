// The keys and folders in a folder.
import { notice } from "../../lib/blocks.js";
import { consulTokenBar, lacksToken } from "../../lib/consul.js";
import { anchor, fill, h, text } from "../../lib/dom.js";
import { filters, searchField } from "../../lib/form.js";
import { signalSequence } from "../../lib/page.js";
import { LongTable } from "../../lib/table.js";
import { t } from "../../lib/words.js";
import { createButton, deleteFolderButton } from "./actions.js";
import { configOf, folderHref, isReachable, keyHref, pathOf, reachOf, trail } from "./names.js";

/**
 * @param {string} folder
 * @returns {import("../../lib/table.js").Column<string>[]}
 */
function columns(folder) {
  // A key that ends with a slash is listed inside the folder of the same name.
  const isFolder = (/** @type {string} */ name) => name.endsWith("/") && name !== folder;
  /** @param {string} name */
  const kindOf = (name) => (isFolder(name) ? t("Folder") : configOf(name) ? t("Config") : t("Key"));
  /** @param {string} name */
  const link = (name) =>
    anchor(
      isFolder(name) ? folderHref(name) : keyHref(name),
      name === folder ? t("(the folder's own key)") : text(name.slice(folder.length)),
    );
  return [
    { title: t("Name"), cell: link },
    { title: t("Type"), cell: kindOf, width: "90px" },
  ];
}

/**
 * Computes the server's listing for a prefix that cannot be expressed as a
 * path.
 * @param {string[]} all
 * @param {string} prefix
 */
function below(all, prefix) {
  const cut = (/** @type {string} */ key) => key.slice(0, key.indexOf("/", prefix.length) + 1);
  return [...new Set(all.filter((key) => key.startsWith(prefix)).map((key) => cut(key) || key))];
}

/** @param {import("../../lib/page.js").Page} page */
export function showFolder(page) {
  const folder = page.param("folder").replace(/[^/]$/, "$&/");
  const empty = lacksToken()
    ? t("No keys are visible without a Consul token.")
    : t("No keys found.");
  const list = new LongTable(page, { label: t("Consul KV"), empty, columns: columns(folder) });
  const canDelete = folder !== "" && isReachable(folder) && !configOf(folder);
  const deletion = h("span", { hidden: true }, canDelete && deleteFolderButton(folder));
  const nextSignal = signalSequence();
  /** @param {string[]} names */
  const take = (names) => {
    list.show(names);
    deletion.hidden = !canDelete || names.length === 0;
  };
  const search = searchField("search", t("Name begins with"));
  const form = filters(page, [search], (values) => {
    const prefix = folder + values.search;
    const isPlain = isReachable(prefix);
    const canCreate = isPlain && (configOf(prefix)?.length ?? 3) === 3;
    page.head(folder ? text(folder) : t("Consul KV"), deletion, canCreate && createButton(prefix));
    const signal = nextSignal();
    const isFlat = prefix.slice(reachOf(prefix).length).includes("/");
    page.watch(
      { path: pathOf(reachOf(prefix)), query: { keys: true, separator: isFlat ? null : "/" } },
      (names) => take(isPlain ? names : below(names, prefix)),
      {
        signal,
        onRefusal(why) {
          take([]);
          return why.status === 404;
        },
      },
    );
  });
  const ofConfigs = t("These keys are Nacos configs, organized by namespace, group and data ID.");
  fill(
    page.body,
    folder && trail(folder),
    consulTokenBar(t("Consul ACLs hide the keys that anonymous users cannot read.")),
    configOf(folder) && notice(ofConfigs),
    form,
    list.element,
  );
}
