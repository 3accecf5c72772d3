// Code shared by the lists of users, roles and permissions.
import { call } from "../../lib/api.js";
import { fill, h } from "../../lib/dom.js";
import { pagedRequest } from "../../lib/table.js";
import { auth } from "./passwords.js";

/** The routes for roles do not allow assigning, revoking or changing this role. */
export const adminRole = "ROLE_ADMIN";

/**
 * @param {"user" | "role" | "permission"} kind
 * @param {Record<string, string>} filter parts of names
 * @returns {(pageNo: number, pageSize: number) => import("../../lib/api.js").Call}
 */
export const pagesOf = (kind, filter) =>
  pagedRequest(`${auth}/${kind}/list`, { ...filter, search: "blur" });

/**
 * A field that suggests existing names. Place `list` next to it.
 * @param {"user" | "role"} kind
 * @param {string} label
 */
export function nameField(kind, label) {
  const name = kind === "user" ? "username" : "role";
  const list = h("datalist", { id: `known-${kind}s` });
  let latest = "";
  /** @param {{target: HTMLInputElement}} event */
  const offer = async ({ target: { value } }) => {
    latest = value;
    // The name can still be typed without suggestions.
    const found = await call(pagesOf(kind, { [name]: value })(1, 50)).catch(() => null);
    if (!found || value !== latest) return;
    const names = new Set(found.pageItems.map((/** @type {any} */ row) => row[name]));
    names.delete(adminRole);
    fill(
      list,
      [...names].map((one) => h("option", { value: one })),
    );
  };
  const attributes = { list: list.id, autocapitalize: "none", onfocus: offer, oninput: offer };
  return { list, field: { name, label, required: true, attributes } };
}
