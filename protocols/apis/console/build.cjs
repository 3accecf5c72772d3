// build.cjs MODULES OUTPUT: writes the files that musterd embeds to OUTPUT/web, and the licenses of
// the bundled packages to OUTPUT/licenses.txt. MODULES is where npm installed package-lock.json.
const fs = require("node:fs");
const path = require("node:path");

const [modules, output] = process.argv.slice(2).map((folder) => path.resolve(folder));
const esbuild = require(path.join(modules, "esbuild"));
const sources = path.join(__dirname, "web");
const options = {
  outbase: sources,
  outdir: path.join(output, "web"),
  format: "esm",
  charset: "utf8",
  minify: true,
  logLevel: "warning",
};

/**
 * @param {string} folder
 * @returns {string[]}
 */
const filesBelow = (folder) =>
  fs.readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(folder, entry.name);
    return entry.isDirectory() ? filesBelow(file) : [file];
  });

/** @param {string} name of a package */
function licenseOf(name) {
  const { version } = require(path.join(modules, name, "package.json"));
  return `${name} ${version}\n\n${fs.readFileSync(path.join(modules, name, "LICENSE"), "utf8")}`;
}

/** @param {RegExp} pattern */
const matching = (pattern) =>
  filesBelow(sources).filter((file) => pattern.test(path.relative(sources, file)));

/**
 * In a bundle, esbuild repeats each module's imports of the shared code, under other aliases. One
 * import of each name compresses much better.
 * @param {string} code minified
 */
function mergeImports(code) {
  const bindings = {};
  const define = {};
  const body = code.replace(/import\{([^}]+)\}from"(\.\.\/\.\.\/[^"]+)";/g, (_, list, file) => {
    for (const [name, alias = name] of list.split(",").map((binding) => binding.split(" as "))) {
      define[alias] = `${file.replace(/\W/g, "_")}_${name}`;
      (bindings[file] ??= new Set()).add(`${name} as ${define[alias]}`);
    }
    return "";
  });
  const imports = Object.entries(bindings).map(
    ([file, names]) => `import{${[...names]}}from"${file}";`,
  );
  const { format, charset, minify } = options;
  return esbuild.transformSync(imports.join("") + body, { format, charset, minify, define }).code;
}

/** Replaces the English keys of the translations with their hashes. */
async function shortenTranslations() {
  const load = (file) => import(`data:text/javascript;base64,${fs.readFileSync(file, "base64")}`);
  const { textKey } = await load(path.join(sources, "lib/text_key.js"));
  const texts = new Map();
  for (const file of filesBelow(options.outdir).filter((name) => path.basename(name) === "zh.js")) {
    const members = Object.entries((await load(file)).default).map(([english, chinese]) => {
      const key = textKey(english);
      if ((texts.get(key) ?? english) !== english)
        throw new Error(`"${english}" and "${texts.get(key)}" have the same hash; reword one`);
      texts.set(key, english);
      return `${key}:${JSON.stringify(chinese)}`;
    });
    fs.writeFileSync(file, `export default{${members}}`);
  }
}

fs.rmSync(options.outdir, { recursive: true, force: true });
esbuild.buildSync({
  ...options,
  entryPoints: matching(/^(?!pages\/|editor\/libraries)|\.css$|\/zh\.js$/),
  loader: { ".html": "copy", ".svg": "copy" },
});
// An area's modules compress better together. The chunks are as deep as the areas, so that their
// imports of the shared code stay valid.
esbuild.buildSync({
  ...options,
  entryPoints: matching(/^pages\/\w+\/index\.js$/),
  bundle: true,
  splitting: true,
  chunkNames: "pages/chunks/[name]-[hash]",
  external: ["../../lib/*", "../../shell/*"],
});
for (const file of filesBelow(path.join(options.outdir, "pages")))
  if (file.endsWith(".js")) fs.writeFileSync(file, mergeImports(fs.readFileSync(file, "utf8")));
const { metafile } = esbuild.buildSync({
  ...options,
  entryPoints: [path.join(sources, "editor/libraries.js")],
  bundle: true,
  nodePaths: [modules],
  metafile: true,
});
const packages = Object.keys(metafile.inputs).flatMap(
  (file) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? [],
);
fs.writeFileSync(
  path.join(output, "licenses.txt"),
  [...new Set(packages)].sort().map(licenseOf).join("\n\n"),
);
// Node exits with an error if this fails.
shortenTranslations();
