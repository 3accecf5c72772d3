// Buttons that depend on the user's Conflux roles.
import { openAction } from "../../lib/action.js";
import { call } from "../../lib/api.js";
import { button } from "../../lib/dom.js";
import { session } from "../../lib/session.js";
import { api, bannerOf, partsOf } from "./names.js";

/** @import { Named } from "./names.js" */

/** @type {Map<string, Promise<boolean>>} */
const permitted = new Map();

export const forgetPermissions = () => permitted.clear();

/**
 * Conflux checks its roles in the handlers, so `gate` cannot know the result.
 * @param {Named} of
 * @param {string} action
 */
function isAllowed(of, action) {
  const [tenant, app, env, name] = partsOf(of);
  const resource = `/tenants/${tenant}/apps/${app}/envs/${env}/configs/${name}`;
  const body = JSON.stringify({ user_id: session.user, tenant, resource, action });
  // If the check fails, the button stays, and the server decides when it is used.
  const result =
    permitted.get(body) ??
    call({ method: "POST", path: `${api}/_auth/check`, body }).then(
      (said) => said.allowed,
      () => true,
    );
  permitted.set(body, result);
  return result;
}

/**
 * Hides the element unless the user has all of these permissions for the config.
 * @param {HTMLElement} element
 * @param {Named} of
 * @param {("write" | "publish")[]} actions
 */
export function restrict(element, of, actions) {
  if (!session.asksWho || session.isAdmin) return element;
  element.hidden = true;
  element.dataset.gate = "asked";
  Promise.all(actions.map((action) => isAllowed(of, action))).then((results) => {
    element.hidden = results.includes(false);
    delete element.dataset.gate;
  });
  return element;
}

/**
 * A button for a change that needs the permission to publish the config.
 * @param {string} label
 * @param {Named} of
 * @param {() => import("../../lib/action.js").Action} make
 */
export const publishButton = (label, of, make) =>
  restrict(
    button(label, () => openAction({ ...bannerOf(of), ...make() })),
    of,
    ["publish"],
  );
