// Imports and exports archives.
import { inform, openAction } from "../../lib/action.js";
import { transfer, unwrap } from "../../lib/api.js";
import { dimmed, paragraph } from "../../lib/blocks.js";
import { facts, fill, h } from "../../lib/dom.js";
import { download } from "../../lib/download.js";
import { checkboxField, field } from "../../lib/form.js";
import { isAllowed } from "../../lib/permissions.js";
import { session } from "../../lib/session.js";
import { bytes, t } from "../../lib/words.js";
import { policyField, selectedList } from "./manage.js";
import { configPath, keyIn, options } from "./names.js";
import { Preview, outcome } from "./preview.js";

/** @typedef {import("./names.js").Key & {configDetail?: string, configTags?: string, type?: string, appName?: string, ignoreCase?: boolean}} Search */

/** In base64, this fits the request limit of 32 MiB. */
const uploadMax = 23 * 2 ** 20;

function meter() {
  const bar = h("progress", { "aria-label": t("Progress") });
  const words = dimmed();
  const element = h("div", { hidden: true }, bar, words);
  return {
    element,
    /**
     * @param {string} what
     * @param {number} [share] omitted if the progress is unknown
     */
    show(what, share) {
      element.hidden = false;
      fill(words, what);
      if (share === undefined) bar.removeAttribute("value");
      else bar.value = share;
    },
    hide: () => (element.hidden = true),
  };
}

/**
 * @param {Search & {ids?: string}} query
 * @param {(HTMLElement | false)[]} about
 * @param {string[]} [flags] of musterctl's own command, if it can do this
 */
function exportArchive(query, about, flags) {
  const saveAs = `configs-${query.namespaceId.replace(/[^\w-]/g, "_")}.zip`;
  const progress = meter();
  openAction({
    title: t("Export configs"),
    confirm: t("Export"),
    namespace: query.namespaceId,
    about: [...about, progress.element],
    request: () => ({ path: `${configPath}/export2`, query, saveAs }),
    musterctl: () => flags && { words: ["config", "export", saveAs, ...flags] },
    async perform(request) {
      progress.show(t("Creating the archive…"));
      const { status, content } = await transfer(request, (direction, done, total) => {
        if (direction === "down")
          progress.show(
            t("Received: {size}", { size: bytes(done) }),
            total ? done / total : undefined,
          );
      }).finally(progress.hide);
      if (status === 200 && (await content.slice(0, 2).text()) === "PK")
        return download(saveAs, content);
      unwrap(status, await content.text());
      throw new Error(t("The response is not a ZIP archive."));
    },
    success: t("Exported."),
  });
}

/**
 * @param {import("./manage.js").Named[]} all from one namespace
 */
export function openExportOf(all) {
  // The names only admit the request. The server checks each ID's permission.
  exportArchive({ ...keyIn(all[0]), ids: all.map((one) => one.id).join() }, [selectedList(all)]);
}

/** @param {Search} search */
export function openExport(search) {
  const { namespaceId, groupName, dataId, configTags, configDetail, type, appName } = search;
  /** @type {[string, string | undefined][]} */
  const conditions = [
    [t("Group"), groupName],
    [t("Data ID"), dataId],
    [t("Application"), appName],
    [t("Content"), configDetail],
    [t("Tags"), configTags],
    [t("Format"), type],
  ];
  const flags = options({
    "-n": namespaceId,
    "-g": groupName,
    "--data-id": dataId,
    "--tags": configTags,
  });
  const about = [
    paragraph(t("Exports the main versions of all matching configs as a ZIP archive.")),
    facts(conditions.filter(([, value]) => value)),
  ];
  exportArchive(search, about, search.ignoreCase || type ? undefined : flags);
}

/**
 * @param {File} file
 * @returns {Promise<string>}
 */
const base64Of = (file) =>
  new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result).split(",")[1] ?? "");
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(file);
  });

/**
 * @param {import("../../lib/api.js").Call} request
 * @param {File} file
 * @param {ReturnType<typeof meter>} progress
 */
async function upload(request, file, progress) {
  if (file.size > uploadMax)
    throw new Error(
      t("The console accepts archives of up to {size}. Use the musterctl command for this one.", {
        size: bytes(uploadMax),
      }),
    );
  progress.show(t("Uploading the archive…"), 0);
  const whole = { ...request, upload: { name: file.name, base64: await base64Of(file) } };
  const { status, content } = await transfer(whole, (direction, done, total) => {
    if (direction === "up" && done < total)
      progress.show(t("Uploading the archive…"), done / total);
    else progress.show(t("Processing the archive…"));
  });
  return unwrap(status, await content.text());
}

const importChoices = () => [
  policyField(),
  checkboxField("validate", t("Import nothing if any config has a syntax error")),
];

/** @param {{namespaceId: string, groupName: string}} place */
export async function openImport({ namespaceId, groupName: group }) {
  const path = `${configPath}/import`;
  // A user with permission for only one group must name that group.
  const isFree = await isAllowed({ method: "POST", path, query: { namespaceId } });
  const groupName = isFree ? undefined : group;
  const chooser = field({
    name: "file",
    label: t("ZIP archive"),
    type: "file",
    required: true,
    attributes: { accept: ".zip" },
  });
  const chosen = () => chooser.querySelector("input")?.files?.[0];
  const name = () => chosen()?.name.replace(/^-/, "./-") ?? "configs.zip";
  const progress = meter();
  const preview = new Preview(
    (request) => upload(request, /** @type {File} */ (chosen()), progress).finally(progress.hide),
    t("Unrecognized files"),
  );
  /** @param {Record<string, string>} entered */
  const queryOf = ({ policy, validate }) => ({
    namespaceId,
    ...(groupName && { groupName }),
    policy,
    validate,
  });
  /** @type {import("../../lib/action.js").Action["request"]} */
  const request = (entered) => ({
    method: "POST",
    path,
    query: queryOf(entered),
    upload: { name: name(), base64: "" },
  });
  openAction({
    title: t("Import configs"),
    namespace: namespaceId,
    confirm: t("Import"),
    isWide: true,
    about: [
      h("div", { class: "filters" }, chooser, importChoices().map(field)),
      progress.element,
      preview.element,
    ],
    onInput: (entered) =>
      preview.follow(chosen() && { request: request(entered), namespaceId, file: chosen() }),
    request,
    musterctl(entered) {
      const target = `${path.replace("/nacos", () => session.contextPath)}?${new URLSearchParams(queryOf(entered))}`;
      if (groupName) return { words: ["api", "POST", target, "--body-file", name()] };
      const flags = [
        "--policy",
        entered.policy.toLowerCase(),
        entered.validate === "true" && "--validate",
      ];
      return { words: ["config", "import", name(), "-n", namespaceId, ...flags] };
    },
    perform: (confirmed) => preview.write(confirmed),
    success: t("The import is complete."),
    onDone: (receipt) => inform(t("Import result"), outcome(receipt)),
  });
}
