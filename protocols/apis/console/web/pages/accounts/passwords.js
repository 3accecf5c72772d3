// Actions that set a password. Their commands use a variable instead of the
// password.
import { call } from "../../lib/api.js";
import { paragraph } from "../../lib/blocks.js";
import { toast } from "../../lib/dom.js";
import { changeCookie, session } from "../../lib/session.js";
import { t } from "../../lib/words.js";

/** @import { Action, Entered } from "../../lib/action.js" */

export const auth = "/nacos/v3/auth";

/**
 * The prefixes that the server gives to users from LDAP, a module's provider
 * and single sign-on. The APIs do not report a user's source otherwise.
 */
const externalPrefix = /^(LDAP_|module_[^_]+_|oauth_)/;

/**
 * Users with an external source have no local password.
 * @param {string} user
 */
export const isFromElsewhere = (user) => externalPrefix.test(user);

/**
 * An external source knows its users without the prefix.
 * @param {string} user
 */
export const loginNameOf = (user) => user.replace(externalPrefix, "");

/**
 * False for a name that musterctl would parse as a flag.
 * @param {string} name
 */
export const isArgument = (name) => !/^[-+]/.test(name);

/**
 * @param {Action & {parameter?: string, words: (entered: Entered) => string[] | false}} action
 *   `parameter` is the password's name in the request; `words` are musterctl's
 * @returns {Action}
 */
export function passwordAction({ parameter = "password", words, ...action }) {
  const secret = /** @type {const} */ ({
    type: "password",
    required: true,
    attributes: { autocomplete: "new-password" },
  });
  const hint = t(
    "By default: at least 8 characters, including three of a–z, A–Z, digits and other characters.",
  );
  /** @param {Entered} entered */
  const request = (entered) => {
    const plain = action.request(entered);
    const form = { ...plain.form, [parameter]: entered.password };
    return { ...plain, form, secrets: [parameter] };
  };
  return {
    ...action,
    fields: [
      ...(action.fields ?? []),
      { name: "password", label: t("Password"), hint, ...secret },
      { name: "again", label: t("Confirm password"), ...secret },
    ],
    request,
    musterctl(entered) {
      const own = words(entered);
      return own ? { words: own, input: { shell: `"$${parameter.toUpperCase()}"` } } : undefined;
    },
    // This check is not in `request`, where it would hide the commands while
    // the password is typed.
    async perform(wanted, entered) {
      if (entered.password !== entered.again) throw new Error(t("The passwords do not match."));
      // For the first administrator, the server would generate a password.
      if (!entered.password.trim()) throw new Error(t("A password cannot consist only of spaces."));
      return action.perform ? action.perform(wanted, entered) : call(wanted);
    },
  };
}

/** @param {string} username */
export function newPassword(username) {
  const isOwn = username === session.user;
  return passwordAction({
    title: t("New password for {user}", { user: username }),
    confirm: t("Set password"),
    about: paragraph(
      isOwn
        ? t(
            "All your tokens are revoked, including those in scripts and other browsers. You stay logged in here.",
          )
        : t(
            "All tokens of this user are revoked. Clients can no longer log in with the old password.",
          ),
    ),
    parameter: "newPassword",
    request: () => ({ method: "PUT", path: `${auth}/user`, form: { username } }),
    words: () => isArgument(username) && ["user", "password", username],
    async perform(wanted, { password }) {
      await call(wanted);
      if (!isOwn) return;
      await changeCookie("POST", "session", { username, password }).catch(() =>
        toast(t("Log in again with the new password.")),
      );
    },
    success: t("The password was changed."),
  });
}
