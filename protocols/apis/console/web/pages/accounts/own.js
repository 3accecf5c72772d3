// The logged-in user's account.
import { actionButton, inform } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { inRow, paragraph } from "../../lib/blocks.js";
import { badge, card, facts, text } from "../../lib/dom.js";
import { session, sessionEvents } from "../../lib/session.js";
import { table } from "../../lib/table.js";
import { moment, t } from "../../lib/words.js";
import { auth, isFromElsewhere, loginNameOf, newPassword } from "./passwords.js";
import { secretBox, shellAdvice } from "./secret.js";
import { accessName } from "./users.js";

const logIn = /** @type {const} */ ({ method: "POST", path: `${auth}/user/login` });

/** @returns {import("../../lib/action.js").Action} */
function issueToken() {
  const username = loginNameOf(session.user);
  const attributes = { autocomplete: "current-password" };
  return {
    title: t("Token for scripts"),
    confirm: t("Issue a token"),
    about: paragraph(
      t("The token has all your permissions until it expires or you change your password."),
    ),
    fields: [
      { name: "password", label: t("Password"), type: "password", required: true, attributes },
    ],
    request: ({ password }) => ({ ...logIn, form: { username, password }, secrets: ["password"] }),
    musterctl: () => ({ words: ["login", "--user", username], input: { shell: '"$PASSWORD"' } }),
    perform: (wanted) =>
      call(wanted).catch((why) => {
        throw why.status === 403 ? new Error(t("Incorrect username or password.")) : why;
      }),
    success: t("The token was issued."),
    onDone: ({ accessToken, tokenTtl }) =>
      inform(
        t("Token for scripts"),
        facts([[t("Expires"), moment(Date.now() + tokenTtl * 1000)]]),
        secretBox(() => accessToken),
        shellAdvice("MUSTER_TOKEN"),
      ),
  };
}

/** @param {import("../../lib/page.js").Page} page */
export function showOwn(page) {
  const { user } = session;
  /** @type {import("../../lib/table.js").Column<{resource: string, action: string}>[]} */
  const columns = [
    { title: t("Resource"), cell: (row) => row.resource },
    { title: t("Access"), width: "130px", cell: (row) => accessName(row.action) },
  ];
  const empty = t("You have no permissions yet. Ask an administrator to grant them.");
  const permissions = table({ label: t("My permissions"), empty, columns });
  const everything = paragraph(
    badge(t("Administrator"), "good"),
    " ",
    t("You have all permissions."),
  );
  const draw = () => {
    permissions.show(session.permissions);
    permissions.element.hidden = session.isAdmin;
    everything.hidden = !session.isAdmin;
  };
  draw();
  sessionEvents.addEventListener("change", draw, { signal: page.signal });
  const change = /** @type {const} */ ({ method: "PUT", path: `${auth}/user` });
  const buttons = [
    !isFromElsewhere(user) &&
      actionButton(t("Change my password"), change, () => newPassword(user)),
    !user.startsWith("oauth_") && actionButton(t("Token for scripts"), logIn, issueToken),
  ];
  page.body.append(
    card(
      text(user),
      isFromElsewhere(user) &&
        paragraph(t("Your password is managed by your organization's identity provider.")),
      inRow(buttons),
    ),
    card(t("My permissions"), everything, permissions.element),
  );
}
