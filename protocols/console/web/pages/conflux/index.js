// Conflux configs, their releases and their proposals. These pages watch nothing,
// because every request counts against the quota that the tenant's applications need.
import { inform, openAction } from "../../lib/action.js";
import { call, messageOf } from "../../lib/api.js";
import { badge, button, card, fill, h, text } from "../../lib/dom.js";
import { field, filters, valuesOf } from "../../lib/form.js";
import { href, tabs } from "../../lib/page.js";
import { session } from "../../lib/session.js";
import { LongTable, table } from "../../lib/table.js";
import { moment, t, useWords } from "../../lib/words.js";
import { changes, veil } from "../configs/changes.js";

/** @typedef {import("../../lib/page.js").Page} Page */
/**
 * @typedef {{namespace: {tenant: string, app: string, env: string}, name: string}} Named
 * @typedef {Record<string, string>} Labels
 * @typedef {{labels: Labels, version_id: number, priority: number}} Rule
 */

/**
 * @typedef {object} Stored
 * @property {number} id
 * @property {string} format
 * @property {Rule[]} releases
 * @property {number} revision of the rules
 * @property {{required: boolean}} approval_settings
 * @property {boolean} is_encrypted
 * @property {{version_id: number, at: string} | null} next_default
 * @property {string | null} mirror_note
 * @typedef {Named & Stored} Config
 */

const api = "/api/v1";
const rowsAtOnce = 100;
const requestsAtOnce = 10;

/** @param {Named} of */
const partsOf = ({ namespace: { tenant, app, env }, name }) => [tenant, app, env, name];
/** @param {Named} of */
const pathOf = (of) => `${api}/configs/${partsOf(of).map(encodeURIComponent).join("/")}`;
/** @param {Named} of */
const placeOf = (of) => partsOf(of).slice(0, 3).join(" / ");
/** @param {Named} of */
const linkTo = (of) =>
  h("a", { href: href("conflux", { ...of.namespace, name: of.name }) }, text(of.name));

/** @param {number} id */
const versionName = (id) => t("Version {id}", { id: String(id) });
/** @param {Labels} labels */
const clientsOf = (labels) =>
  Object.entries(labels)
    .map((pair) => pair.join("="))
    .join(", ") || t("Default release");
/** @param {Rule} rule */
const isDefault = (rule) => Object.keys(rule.labels).length === 0;
/** @param {Config} config */
const defaultVersion = (config) => config.releases.find(isDefault)?.version_id ?? 0;

/**
 * Parses `region=eu, canary=true`.
 * @param {string} entered
 * @returns {Labels}
 */
function labelsIn(entered) {
  const pairs = entered.split(",").filter((pair) => pair.trim());
  return Object.fromEntries(
    pairs.map((pair) => {
      const match = /^([^=]+)=(.*)$/.exec(pair.trim());
      if (!match)
        throw new Error(t('Write the label "{pair}" as name=value.', { pair: pair.trim() }));
      return [match[1].trim(), match[2].trim()];
    }),
  );
}

/** @param {unknown} error */
const problemOf = (error) => h("p", { class: "notice bad" }, text(messageOf(error)));

/**
 * An element that is filled once its content has loaded.
 * @param {Promise<import("../../lib/dom.js").Child>} content
 */
function later(content) {
  const box = h("div", { class: "stack" }, t("Loading…"));
  content.catch(problemOf).then((shown) => fill(box, shown));
  return box;
}

/**
 * @param {Named} of
 * @param {number} id
 * @returns {Promise<{content: string, is_encrypted: boolean}>}
 */
const loadVersion = (of, id) => call({ path: `${pathOf(of)}/versions/${id}` });

/**
 * The diff of two versions. It hides encrypted content until the user asks for it.
 * @param {Named} of
 * @param {number} from 0 for none
 * @param {number} to
 */
async function compare(of, from, to) {
  const [before, after] = await Promise.all(
    [from, to].map(async (id) => {
      const found = id ? await loadVersion(of, id) : null;
      return found && { content: found.content, encryptedDataKey: found.is_encrypted ? "*" : "" };
    }),
  );
  const title = [from, to].flatMap((id) => (id ? versionName(id) : [])).join(" → ");
  return changes({ namespaceId: "", groupName: "", dataId: "" }, title, before, after);
}

/** @type {Map<string, Promise<boolean>>} */
const permitted = new Map();

/**
 * Conflux checks its roles in the handlers, so `gate` cannot know the result.
 * @param {Named} of
 */
function mayPublish(of) {
  const [tenant, app, env, name] = partsOf(of);
  const resource = `/tenants/${tenant}/apps/${app}/envs/${env}/configs/${name}`;
  const body = JSON.stringify({ user_id: session.user, tenant, resource, action: "publish" });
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
 * A button for a change that needs the permission to publish the config.
 * @param {string} label
 * @param {Named} of
 * @param {() => import("../../lib/action.js").Action} make
 */
function publishButton(label, of, make) {
  const place = { where: placeOf(of), isProduction: /^pro(d|duction)?$/i.test(of.namespace.env) };
  const shown = button(label, () => openAction({ ...place, ...make() }));
  if (!session.asksWho || session.isAdmin) return shown;
  shown.hidden = true;
  shown.dataset.gate = "asked";
  mayPublish(of).then((allowed) => {
    shown.hidden = !allowed;
    delete shown.dataset.gate;
  });
  return shown;
}

/** @param {Config} config */
const marksOf = (config) => [
  config.approval_settings.required && badge(t("Approval required"), "warn"),
  config.is_encrypted && badge(t("Encrypted")),
];

/**
 * Loads a list that has a cursor, and continues it with a button.
 * @template Row
 * @param {string} member the response's member with the rows
 * @param {(all: Row[]) => void} onRows
 */
function pager(member, onRows) {
  let list = { wanted: /** @type {import("../../lib/api.js").Call} */ ({}), cursor: null };
  /** @type {Row[]} */
  let rows = [];
  const problem = h("div", { role: "alert" });
  const more = h("p", { class: "row dim", hidden: true });

  async function proceed() {
    const own = list;
    const enough = rows.length + rowsAtOnce;
    more.hidden = true;
    fill(problem);
    try {
      // The server filters after it has cut a page, so a page can be nearly empty.
      for (let left = requestsAtOnce; left > 0; left--) {
        const said = await call({
          ...own.wanted,
          query: { ...own.wanted.query, cursor: own.cursor },
        });
        if (own !== list) return;
        rows = [...rows, ...said[member]];
        own.cursor = said.pagination.next_cursor;
        if (!own.cursor || rows.length >= enough) break;
      }
    } catch (error) {
      if (own !== list) return;
      fill(problem, problemOf(error));
    }
    const note = t("Only the first {count} are loaded.", { count: rows.length });
    fill(more, note, button(t("Load more"), proceed)).hidden = !own.cursor;
    onRows(rows);
  }

  return {
    problem,
    more,
    /** @param {import("../../lib/api.js").Call} wanted */
    load(wanted) {
      list = { wanted, cursor: null };
      rows = [];
      return proceed();
    },
  };
}

/**
 * @typedef {object} Plan
 * @property {"publish" | "rollback" | "releases"} type
 * @property {number} version_id
 * @property {Labels} [canary_labels]
 * @property {number} [make_default_after_mins]
 * @property {string} [mode]
 * @property {Rule[]} [releases]
 * @property {string} comment
 */

/**
 * @typedef {object} Proposed
 * @property {string} id
 * @property {keyof ReturnType<typeof statusNames>} status
 * @property {string} proposer
 * @property {string} created_at
 * @property {number} base_revision
 * @property {Plan} proposed_changes
 * @property {{actor: string, comment: string}[]} history
 * @typedef {Named & Proposed} Proposal
 */

const proposalsPath = `${api}/mgt/proposals`;

const statusNames = () => ({
  PENDING: t("In review"),
  APPROVED: t("Approved"),
  EXECUTED: t("Executed"),
  REJECTED: t("Rejected"),
  CANCELED: t("Canceled"),
  FAILED: t("Failed"),
});

/** @param {Pick<Rule, "labels" | "version_id">} rule */
const ruleLine = (rule) => `${clientsOf(rule.labels)} → ${versionName(rule.version_id)}`;

/** @param {Plan} plan */
function planOf(plan) {
  const { version_id, canary_labels: labels = {}, make_default_after_mins: minutes } = plan;
  const lines = [
    ...(plan.releases
      ? [
          t("Replace all rules with {count}:", { count: plan.releases.length }),
          ...plan.releases.map((rule) => `${ruleLine(rule)} (${t("Priority")} ${rule.priority})`),
        ]
      : [ruleLine({ labels, version_id })]),
    plan.mode === "emergency" && t("All other rules are removed."),
    minutes && t("It becomes the default release after {minutes} min.", { minutes }),
  ];
  return h(
    "div",
    {},
    lines.map((line) => (line ? h("p", {}, text(line)) : null)),
    plan.comment && h("small", {}, text(plan.comment)),
  );
}

/**
 * Compares the proposal with what is released now.
 * @param {Proposal} one
 */
async function effectOf(one) {
  /** @type {Config} */
  const config = await call({ path: pathOf(one) });
  const { version_id, releases } = one.proposed_changes;
  const outdated = t("The rules have changed since this was proposed, so it will fail.");
  return [
    config.revision !== one.base_revision && h("p", { class: "notice warn" }, outdated),
    releases
      ? h(
          "div",
          { class: "dim" },
          t("Current rules:"),
          config.releases.map((rule) => h("p", {}, text(ruleLine(rule)))),
        )
      : await compare(one, defaultVersion(config), version_id),
  ];
}

/**
 * The leader executes an approved proposal shortly after the decision.
 * @param {Proposal} decided
 */
async function outcomeOf(decided) {
  let now = decided;
  for (let pause = 100; now.status === "APPROVED" && pause < 2000; pause *= 2) {
    await new Promise((go) => setTimeout(go, pause));
    now = await call({ path: `${proposalsPath}/${now.id}` }).catch(() => now);
  }
  return now;
}

/**
 * @param {Proposal} one
 * @param {"approve" | "reject"} verb
 * @param {() => unknown} reload
 */
function decisionButton(one, verb, reload) {
  const approves = verb === "approve";
  const label = approves ? t("Approve") : t("Reject");
  return publishButton(label, one, () => ({
    title: `${label} · ${one.id} · ${one.name}`,
    confirm: label,
    isDangerous: !approves,
    isWide: approves,
    about: [planOf(one.proposed_changes), approves && later(effectOf(one))],
    fields: [{ name: "comment", label: t("Comment") }],
    request: ({ comment }) => ({
      method: "POST",
      path: `${proposalsPath}/${one.id}/${verb}`,
      body: JSON.stringify({ comment }),
    }),
    perform: async (request) => outcomeOf(await call(request)),
    success: t("The decision was recorded."),
    onDone: (/** @type {Proposal} */ now) => {
      if (now.status === "FAILED")
        inform(t("The approved proposal was not released"), text(now.history.at(-1)?.comment));
      reload();
    },
  }));
}

/**
 * @param {Proposal} one
 * @param {() => unknown} reload
 */
function statusOf(one, reload) {
  const tones = /** @type {const} */ ({ PENDING: "warn", EXECUTED: "good", FAILED: "bad" });
  const tone = tones[/** @type {keyof tones} */ (one.status)];
  const steps = one.history.slice(1).map((step) => [step.actor, step.comment].filter(Boolean));
  return h(
    "div",
    { class: "row" },
    badge(statusNames()[one.status], tone),
    one.status === "PENDING" && [
      decisionButton(one, "approve", reload),
      decisionButton(one, "reject", reload),
    ],
    h("small", {}, text(steps.flatMap((step) => step.join(": ") || []).join("; "))),
  );
}

/**
 * @param {boolean} withConfig whether the rows are of different configs
 * @param {() => unknown} reload called after a decision
 */
function proposalList(withConfig, reload) {
  /** @type {import("../../lib/table.js").Column<Proposal>[]} */
  const columns = [
    {
      title: t("Proposal"),
      cell: (row) => [
        h("p", {}, row.id, " ", withConfig && linkTo(row)),
        withConfig && h("small", {}, placeOf(row)),
      ],
    },
    { title: t("Proposed change"), cell: (row) => planOf(row.proposed_changes) },
    {
      title: t("Proposed by"),
      cell: (row) => [
        h("p", {}, text(row.proposer || "–")),
        h("small", {}, moment(row.created_at)),
      ],
      width: "180px",
      isMinor: true,
    },
    { title: t("Status"), cell: (row) => statusOf(row, reload), width: "36%" },
  ];
  const empty = t(
    "No proposals found. A release becomes a proposal if its config requires approval.",
  );
  const list = table({ label: t("Proposals"), empty, columns });
  const pages = pager("proposals", (/** @type {Proposal[]} */ rows) => list.show(rows));
  return {
    element: h("div", { class: "stack" }, pages.problem, list.element, pages.more),
    /** @param {import("../../lib/api.js").Values} query */
    load(query) {
      return pages.load({ path: proposalsPath, query: { ...query, limit: 200 } });
    },
  };
}

/** @typedef {{id: number, creator: string, description: string, created_at: string}} Version */

/**
 * The config as it was last loaded.
 * @typedef {{config: Config, versions: Version[], reload: () => unknown}} Shown
 */

const example = { placeholder: "region=eu, canary=true" };

/**
 * The parts that all changes to the rules share. The revision makes the server
 * refuse a change if someone else has changed the rules since they were shown.
 * @param {Shown} shown
 * @param {"POST" | "PUT"} method
 * @param {string} ending
 * @param {(entered: Record<string, string>) => object} bodyOf
 */
function ruleChange({ config, reload }, method, ending, bodyOf) {
  const { required } = config.approval_settings;
  return {
    ...(required && { confirm: t("Request approval") }),
    request: (/** @type {Record<string, string>} */ entered) => ({
      method,
      path: pathOf(config) + ending,
      body: JSON.stringify({
        ...bodyOf(entered),
        comment: entered.comment,
        if_revision: config.revision,
      }),
    }),
    perform: (/** @type {import("../../lib/api.js").Call} */ request) =>
      call(request).catch((why) => {
        if (why.status === 409) reload();
        throw why;
      }),
    success: required ? t("The change is waiting for approval.") : t("The rules were changed."),
    onDone: reload,
  };
}

/**
 * @param {Shown} shown
 * @param {number} id
 */
const releaseButton = (shown, id) =>
  publishButton(t("Publish"), shown.config, () => ({
    title: t("Publish version {id} of {name}", { id: String(id), name: shown.config.name }),
    confirm: t("Publish"),
    isWide: true,
    about: later(compare(shown.config, defaultVersion(shown.config), id)),
    fields: [
      {
        name: "labels",
        label: t("Canary labels"),
        hint: t(
          "Only clients with all of these labels get the version. Without labels, it becomes the default release, and canary rules stay in place.",
        ),
        attributes: example,
      },
      { name: "comment", label: t("Comment") },
    ],
    ...ruleChange(shown, "POST", "/publish", ({ labels }) => ({
      version_id: id,
      strategy: labels.trim() ? { type: "canary", canary_labels: labelsIn(labels) } : undefined,
    })),
  }));

/**
 * @param {Shown} shown
 * @param {Rule} rule
 */
const removeButton = (shown, rule) =>
  publishButton(t("Remove rule"), shown.config, () => {
    const { name, releases } = shown.config;
    // A row survives a reload, so its rule is equal to the config's but not the same object.
    const others = releases.filter((one) => JSON.stringify(one) !== JSON.stringify(rule));
    return {
      title: `${t("Remove rule")} · ${name}`,
      confirm: t("Remove rule"),
      isDangerous: true,
      about: [
        h("p", {}, text(ruleLine(rule))),
        h(
          "p",
          { class: "notice warn" },
          t("Its clients will get the next rule that matches, or no config if there is none."),
        ),
      ],
      fields: [{ name: "comment", label: t("Comment") }],
      ...ruleChange(shown, "PUT", "/releases", () => ({ releases: others })),
    };
  });

/**
 * @param {Config} config
 * @param {number} id
 */
async function contentOf(config, id) {
  const { content, is_encrypted } = await loadVersion(config, id);
  const attributes = { readonly: true, rows: 16 };
  const show = () =>
    fill(
      box,
      field({ name: "content", label: t("Content"), type: "textarea", value: content, attributes }),
    );
  const box = h("div");
  return is_encrypted ? fill(box, veil(show)) : show();
}

/**
 * Shows a version's content, or its differences from another version.
 * @param {Shown} shown
 * @param {number} id
 * @param {number} from 0 for the content
 */
function openVersion({ config, versions }, id, from) {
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

/** @param {Shown} shown */
function ruleTable(shown) {
  /** @type {import("../../lib/table.js").Column<Rule>[]} */
  const columns = [
    { title: t("Canary labels"), cell: (row) => clientsOf(row.labels) },
    { title: t("Version"), cell: (row) => row.version_id, width: "22%" },
    { title: t("Priority"), cell: (row) => row.priority, isMinor: true },
    { title: t("Actions"), cell: (row) => removeButton(shown, row), width: "132px" },
  ];
  const empty = t("There are no rules, so no client gets this config.");
  return table({ label: t("Release rules"), empty, columns });
}

/** @param {Shown} shown */
function versionTable(shown) {
  /** @typedef {Version & {rules: Rule[], previous: number}} Row */
  /** @type {import("../../lib/table.js").Column<Row>[]} */
  const columns = [
    {
      title: t("Version"),
      cell: ({ id, rules }) =>
        h(
          "div",
          { class: "row" },
          id,
          rules.some(isDefault) && badge(t("Default"), "good"),
          !rules.every(isDefault) && badge(t("Canary"), "warn"),
        ),
    },
    { title: t("Description"), cell: (row) => row.description },
    {
      title: t("Created by"),
      cell: (row) => [h("p", {}, text(row.creator || "–")), h("small", {}, moment(row.created_at))],
      isMinor: true,
    },
    {
      title: t("Actions"),
      cell: ({ id, previous }) =>
        h(
          "div",
          { class: "row" },
          button(t("Content"), () => openVersion(shown, id, 0)),
          previous > 0 && button(t("Diff"), () => openVersion(shown, id, previous)),
          releaseButton(shown, id),
        ),
      width: "clamp(104px, 20vw, 250px)",
    },
  ];
  const list = table({ label: t("Versions"), empty: "", columns });
  const pages = pager("versions", (/** @type {Version[]} */ all) => {
    shown.versions = all;
    const rowOf = (/** @type {Version} */ one, /** @type {number} */ at) => ({
      ...one,
      rules: shown.config.releases.filter((rule) => rule.version_id === one.id),
      previous: all[at + 1]?.id ?? 0,
    });
    list.show(all.map(rowOf));
  });
  return {
    ...pages,
    element: h("div", { class: "stack" }, pages.problem, list.element, pages.more),
  };
}

/**
 * Asks the server which rule a client with the entered labels matches.
 * @param {Shown} shown
 */
function resolver(shown) {
  const result = h("div", { role: "status" });
  const labels = field({ name: "labels", label: t("Labels of a client"), attributes: example });
  let asked = 0;
  async function resolve() {
    const pairs = Object.entries(labelsIn(valuesOf(form).labels));
    const query = Object.fromEntries(pairs.map(([name, value]) => [`label.${name}`, value]));
    const { rule } = await call({ path: `${pathOf(shown.config)}/resolve`, query });
    const values = { id: String(rule.version_id), labels: clientsOf(rule.labels) };
    const said = isDefault(rule)
      ? t("This client gets version {id}, the default release.", values)
      : t("This client gets version {id}, by the rule for {labels}.", values);
    return h("p", { class: "notice good" }, said);
  }
  async function ask() {
    const own = ++asked;
    const said = await resolve().catch(problemOf);
    if (own === asked) fill(result, said);
  }
  const form = h("form", { class: "filters" }, labels, h("button", {}, t("Find the version")));
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    ask();
  });
  return { element: card(t("Who gets what"), form, result), update: () => asked > 0 && ask() };
}

/** @param {Config} config */
function summaryOf(config) {
  const { tenant, app, env } = config.namespace;
  const { next_default: next, mirror_note: note } = config;
  const trail = [{ tenant }, { tenant, app }, { tenant, app, env }].flatMap((params) => [
    "›",
    h("a", { href: href("conflux", params) }, Object.values(params).at(-1)),
  ]);
  const promotion =
    next &&
    t("Version {id} becomes the default release at {time}.", {
      id: String(next.version_id),
      time: moment(next.at),
    });
  return [
    h(
      "nav",
      { class: "row dim", "aria-label": t("Breadcrumb") },
      h("a", { href: href("conflux") }, "Conflux"),
      trail,
      badge(config.format),
      marksOf(config),
    ),
    promotion && h("p", { class: "notice" }, promotion),
    note && h("p", { class: "notice warn" }, t("Copy for Nacos clients: {note}", { note })),
  ];
}

/** @param {Page} page */
async function showConfig(page) {
  const [tenant, app, env, name] = ["tenant", "app", "env", "name"].map((one) => page.param(one));
  const path = pathOf({ namespace: { tenant, app, env }, name });
  page.head(text(name), button(t("Refresh"), reload));
  const shown = /** @type {Shown} */ ({ reload });
  const [problem, summary] = [h("div", { role: "alert" }), h("div", { class: "stack" })];
  const [rules, versions, who] = [ruleTable(shown), versionTable(shown), resolver(shown)];
  const proposals = proposalList(false, reload);
  const pending = card(t("In review"), proposals.element);
  const order = t("A client gets the first rule whose labels it has.");
  const content = h(
    "div",
    { class: "stack", hidden: true },
    summary,
    pending,
    card(t("Release rules"), h("p", { class: "dim" }, order), rules.element),
    who.element,
    card(t("Versions"), versions.element),
  );

  async function reload() {
    try {
      shown.config = await call({ path });
    } catch (error) {
      return fill(problem, problemOf(error));
    }
    const { config } = shown;
    fill(problem);
    fill(summary, summaryOf(config));
    content.hidden = false;
    pending.hidden = !config.approval_settings.required;
    if (!pending.hidden) proposals.load({ tenant, config_id: config.id, status: "PENDING" });
    rules.show([...config.releases].sort((a, b) => b.priority - a.priority));
    versions.load({ path: `${path}/versions` });
    who.update();
  }

  fill(page.body, problem, content);
  await reload();
}

/** @param {Page} page */
const sections = (page) =>
  tabs("Conflux", [
    { label: t("Configs"), href: href("conflux"), isCurrent: page.sub !== "proposals" },
    { label: t("Proposals"), href: href("conflux/proposals"), isCurrent: page.sub === "proposals" },
  ]);

/** @param {Config} config */
function releasesOf(config) {
  const canaries = config.releases.filter((rule) => !isDefault(rule));
  const others = [...new Set(canaries.map((rule) => rule.version_id))].join(", ");
  const usual = String(defaultVersion(config) || "–");
  return others ? t("{usual} (canary: {others})", { usual, others }) : usual;
}

/** @returns {import("../../lib/table.js").Column<Config>[]} */
const configColumns = () => [
  { title: t("Name"), cell: linkTo },
  { title: t("Environment"), cell: placeOf },
  { title: t("Released version"), cell: releasesOf, width: "160px", isMinor: true },
  {
    title: t("Protection"),
    cell: (row) => h("span", { class: "row" }, marksOf(row)),
    isMinor: true,
  },
];

/** @param {Page} page */
function showConfigs(page) {
  const empty = t(
    "No configs match or are visible to you. Add one with musterctl config create --tenant.",
  );
  const list = new LongTable(page, { label: t("Configs"), empty, columns: configColumns() });
  /** @type {Config[]} */
  let all = [];
  let search = "";
  /** @type {import("../../lib/api.js").Values} */
  let query = {};
  const draw = () =>
    list.show(all.filter((one) => `${placeOf(one)} / ${one.name}`.toLowerCase().includes(search)));
  const pages = pager("configs", (/** @type {Config[]} */ rows) => {
    all = rows;
    draw();
  });
  const load = () => pages.load({ path: `${api}/mgt/configs`, query });
  const attributes = { placeholder: t("Exact name") };
  /** @type {import("../../lib/form.js").Field[]} */
  const fields = [
    { name: "search", label: t("Search"), type: "search" },
    { name: "tenant", label: t("Tenant"), attributes },
    { name: "app", label: t("App"), attributes },
    { name: "env", label: t("Environment"), attributes },
  ];
  const form = filters(page, fields, (entered) => {
    search = entered.search.trim().toLowerCase();
    const [tenant, app, env] = [entered.tenant, entered.app, entered.env].map((one) => one.trim());
    const now = { tenant, app, env, limit: 1000 };
    if (JSON.stringify(now) === JSON.stringify(query)) return draw();
    query = now;
    load();
  });
  page.head("Conflux", button(t("Refresh"), load));
  fill(page.body, sections(page), form, pages.problem, list.element, pages.more);
}

/** @param {Page} page */
function showProposals(page) {
  /** @type {import("../../lib/api.js").Values} */
  let query = {};
  const load = () => list.load(query);
  const list = proposalList(true, load);
  /** @type {import("../../lib/form.js").Field[]} */
  const fields = [
    {
      name: "status",
      label: t("Status"),
      options: [...Object.entries(statusNames()), ["any", t("Any status")]],
    },
    { name: "tenant", label: t("Tenant"), attributes: { placeholder: t("Exact name") } },
  ];
  const form = filters(page, fields, ({ status, tenant }) => {
    query = { status: status === "any" ? null : status, tenant: tenant.trim() };
    load();
  });
  page.head("Conflux", button(t("Refresh"), load));
  fill(page.body, sections(page), form, list.element);
}

// The diff view belongs to the Nacos config pages, and so does its style.
document.head.append(h("link", { rel: "stylesheet", href: "ui/pages/configs/style.css" }));

/** @param {Page} page */
export async function show(page) {
  await useWords("pages/configs");
  if (page.signal.aborted) return;
  permitted.clear();
  if (page.sub === "proposals") showProposals(page);
  else if (page.param("name")) await showConfig(page);
  else showConfigs(page);
}
