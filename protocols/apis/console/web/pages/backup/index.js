// The commands that back up and restore this cluster. There is no download:
// musterctl reads each partition from a member that has it, and builds the
// archive itself.
import { dimmed, paragraph, warningNotice } from "../../lib/blocks.js";
import { copyable } from "../../lib/commands.js";
import { card, fill, h } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
import { moment, t } from "../../lib/words.js";

/**
 * @param {string} about
 * @param {string} [line]
 */
function step(about, line) {
  const { row } = copyable(line, `${t("Copy")} ${line}`);
  return h("li", {}, about, line && h("div", { class: "commands" }, row));
}

/** @param {string[]} lines */
const bullets = (...lines) =>
  h(
    "ul",
    {},
    lines.map((line) => h("li", {}, line)),
  );

/** @param {string} word */
const quoted = (word) =>
  /^\w[\w.:/@-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/** @param {string} file */
function backupSteps(file) {
  // A backup needs a member's own address, and the browser may use a load balancer's.
  const node = `--node ${quoted((session.isTls ? "https://" : "") + session.address)}`;
  const user = session.user ? ` --user ${quoted(session.user)}` : "";
  return h(
    "ol",
    { class: "stack" },
    session.asksWho && step(t("Log in as an administrator."), `musterctl login${user} ${node}`),
    session.consul?.hasAcl &&
      step(t("Set CONSUL_HTTP_TOKEN to a Consul token that has acl:write.")),
    step(
      t("Create the archive on a host that can reach all members."),
      `musterctl backup ${file} ${node}`,
    ),
    step(t("Verify the archive."), `musterctl verify ${file}`),
  );
}

/** @param {string} file */
const restoreSteps = (file) =>
  h(
    "ol",
    { class: "stack" },
    step(t("On every host, stop Muster and move its data directory aside.")),
    step(
      t("On one host only, restore the archive. The node's user must own the directory."),
      `musterctl restore ${file} --data /var/lib/muster`,
    ),
    step(
      t(
        "Set storage.partitions to the printed number. If db.url is set, point it at an empty database.",
      ),
    ),
    step(
      session.isStandalone
        ? t("Start the node.")
        : t(
            "Start it with cluster.bootstrap-expect=1, or as the only entry of a fixed member list. Then add the other nodes with empty data directories, and change the setting back.",
          ),
    ),
  );

/** @param {import("../../lib/page.js").Page} page */
export function show(page) {
  const file = `muster-${moment(Date.now()).slice(0, 16).replace(" ", "-").replace(":", "")}.archive`;
  page.head(t("Backup"));
  fill(
    page.body,
    card(
      t("Create a backup"),
      backupSteps(file),
      !session.asksWho &&
        dimmed(t("If apollo.admin-token is set, pass that token in APOLLO_TOKEN.")),
    ),
    card(
      t("What an archive contains"),
      paragraph(
        t(
          "It contains all stored data of all APIs, including history and accounts. Clients register ephemeral instances again.",
        ),
      ),
      warningNotice(
        t("An archive contains tokens. Treat it as a secret, unless backup.public-key is set."),
      ),
    ),
    card(
      t("What to back up separately"),
      bullets(
        t("The settings, certificates and rate limit rules"),
        t("The audit log of each node"),
        t("The Conflux key file (conflux.encryption.key-file) or its Vault keys"),
      ),
    ),
    card(
      t("Restore a backup"),
      warningNotice(
        t("A restore creates a new cluster. Everything written after the backup is lost."),
      ),
      restoreSteps(file),
    ),
  );
}
