// A namespace as the server describes it, and the values that its clients get.
import { call } from "../../lib/api.js";
import { t } from "../../lib/words.js";
import { pathAt, write } from "./place.js";

/** @import { Place } from "./place.js" */
/** @import { Line } from "./text.js" */
/** @typedef {{clientAppId: string, clientIpList: string[], clientLabelList: string[]}} Rule */
/**
 * @typedef {Line & {type: number, dataChangeLastModifiedBy?: string,
 *   dataChangeLastModifiedTime?: string, extendInfo: {isModified: boolean, isDeleted: boolean,
 *   isNewlyAdded: boolean, oldValue?: string}}} Item
 */
/**
 * @typedef {object} Release
 * @property {string} appId
 * @property {string} clusterName
 * @property {boolean} isGray
 * @property {number} [id] this and the rest are absent if the user may not read the release
 * @property {string} [name]
 * @property {Record<string, string>} [configurations]
 */
/**
 * A namespace or its gray branch.
 * @typedef {object} Version
 * @property {string} appId
 * @property {string} namespaceName
 * @property {string} clusterName for a branch, the branch's name
 * @property {string} [parentClusterName] of a branch
 * @property {Rule[]} [ruleItems] of a branch
 * @property {string} format
 * @property {boolean} isPublic
 * @property {Item[]} items
 * @property {string} revision
 * @property {Release} [release]
 * @property {{itemModifiedCnt: number, parentAppId?: string}} extendInfo
 */
/**
 * @typedef {Version & {canModify: boolean, canRelease: boolean, nacosDataId?: string,
 *   hasEnabledAccessKey: boolean, servedReleases: Release[], branch?: Version}} Details
 */

/** @param {Place} place */
export const detailsAt = (place) => ({ path: pathAt(place, "details") });

/** @param {Version} version */
const savedItems = (version) => version.items.filter((item) => !item.extendInfo.isDeleted);

/** @param {Release | undefined} release */
export const linesOf = (release) =>
  Object.entries(release?.configurations ?? {}).map(([key, value]) => ({ key, value }));

/**
 * Returns one line for each key. Later lists override earlier ones.
 * @template {Line} Entry
 * @param {Entry[][]} lists
 */
export const overlay = (...lists) =>
  [...new Map(lists.flat().map((line) => [line.key, line])).values()].filter((line) => line.key);

/**
 * The values of these releases, each with its source. The first release wins.
 * @param {(Release | undefined)[]} releases
 */
export const valuesIn = (releases) =>
  overlay(
    ...releases.toReversed().map((release) => {
      if (!release) return [];
      const source = { ...release, configurations: undefined };
      return linesOf(release).map((line) => ({ ...line, source }));
    }),
  );

/** The main version or the gray branch of a namespace, at one moment. */
export class Snapshot {
  /**
   * @param {Place} place
   * @param {Details} main
   * @param {Version} version
   */
  constructor(place, main, version = main) {
    this.place = place;
    this.main = main;
    this.version = version;
    this.isGray = version !== main;
    this.items = savedItems(version);
    this.canModify = main.canModify && !main.nacosDataId;
    this.canRelease = main.canRelease && !main.nacosDataId;
    /** The release of the public namespace that this one overrides. */
    this.shared = main.servedReleases.find(({ appId }) => appId !== main.appId);
    /** The default cluster's release, which applies only until the first one here. */
    this.fallback = main.servedReleases.find(
      ({ appId, clusterName }) =>
        !version.release && appId === main.appId && clusterName !== main.clusterName,
    );
  }

  async reload() {
    /** @type {Details} */
    const main = await call(detailsAt(this.place));
    if (this.isGray && main.branch?.clusterName !== this.version.clusterName)
      throw new Error(t("Someone else has merged or abandoned this gray branch."));
    return new Snapshot(this.place, main, this.isGray ? main.branch : main);
  }

  /** @param {string} key */
  item(key) {
    return this.items.find((item) => item.key === key);
  }

  /** What the clients of this version get now. */
  get served() {
    return valuesIn([this.version.release ?? this.main.release ?? this.fallback, this.shared]);
  }

  /** What they get after a publish. */
  get afterPublish() {
    return overlay(linesOf(this.shared), this.isGray ? linesOf(this.main.release) : [], this.items);
  }

  /** The values that an item here would override. */
  get inherited() {
    return valuesIn([(this.isGray && this.main.release) || this.fallback, this.shared]);
  }

  /**
   * A request that the server rejects if this version has changed.
   * @param {"POST" | "PUT" | "DELETE"} method
   * @param {string[]} below
   * @param {unknown} [body]
   */
  write(method, below, body) {
    const { clusterName: cluster, revision: expectedRevision } = this.version;
    return write(method, pathAt({ ...this.place, cluster }, ...below), body, { expectedRevision });
  }

  /**
   * The same for the routes of a branch, which also depend on the main version.
   * @type {Snapshot["write"]}
   */
  writeBranch(method, below, body) {
    return write(method, pathAt(this.place, "branches", this.version.clusterName, ...below), body, {
      expectedRevision: this.main.revision,
      expectedBranchRevision: this.version.revision,
    });
  }
}
