#include "tools/musterctl/apply/nacos_folder.hpp"

#include <map>
#include <set>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/md5.hpp"
#include "protocols/nacos/codec/config_type.hpp"
#include "tools/musterctl/apply/file_tree.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/environment.hpp"
#include "tools/musterctl/io/text_diff.hpp"

namespace muster::ctl::gitops {

namespace {
namespace nacos_apply {

using namespace conflux;

constexpr layout nacos_layout{"NAMESPACE/GROUP/DATA_ID", 2, ".nacos"};
constexpr const char* configs_path = "/v3/admin/cs/config";

struct config_name {
  std::string space, group, data_id;

  auto operator<=>(const config_name&) const = default;
  std::string path() const { return space + '/' + group + '/' + data_id; }
  parameters key() const {
    return {{"namespaceId", space}, {"groupName", group}, {"dataId", data_id}};
  }
};

/// What a file wants, and after `compare` what must change for that.
struct config_file {
  std::string content;
  /// By the API's names. Metadata that is absent here stays as it is.
  std::map<std::string, std::string> metadata;
  json::value there; ///< null if the config does not exist or was not read
  std::string action = "none";
  std::string diff;
};

void describe(const json::value& side, config_file& to) {
  static const std::set<std::string> types{"text", "json",       "yaml", "xml",
                                           "toml", "properties", "html"};
  allow_only(side, "an options file",
             {"type", "description", "app", "tags", "verbatim"});
  for (const auto& [ours, theirs] : {std::pair{"type", "type"},
                                     {"description", "desc"},
                                     {"app", "appName"},
                                     {"tags", "configTags"}}) {
    if (!side.get_object().contains(ours))
      continue;
    const auto& given = member(side, ours);
    auto& value = to.metadata[theirs] = given.is_array() ? "" : text_of(given);
    for (const auto& each : list_of(given))
      value.append(value.empty() ? "" : ",").append(text_of(each));
  }
  if (const auto type = to.metadata.find("type"); type != to.metadata.end()) {
    const auto word = ascii::lower(type->second);
    type->second = word == "yml" ? "yaml" : word;
    if (!types.contains(type->second))
      refuse("type must be text, json, yaml, xml, toml, properties or html");
  }
}

class run {
public:
  explicit run(const wishes& wanted)
      : scopes_(
          read_tree(wanted.file, nacos_layout,
                    [this](file_tree& tree, const std::filesystem::path& file) {
                      read(tree, file);
                    })),
        node_(must(node_client::of_user({wanted.server, wanted.ca}))),
        done_(wanted) {
    plan(wanted.prunes);
  }

  void carry_out() {
    for (const auto& [name, file] : files_)
      try {
        if (file.action != "none" && !done_.is_dry())
          change_one(name, file);
        done_.add(name.path(), file.action, "", file.diff);
      } catch (const stop& refusal) {
        done_.abort(name.path(), refusal.why);
      }
    done_.finish();
  }

private:
  void read(file_tree& tree, const std::filesystem::path& file) {
    const std::vector<std::string> parts(file.begin(), file.end());
    for (const auto& part : parts)
      if (!ascii::is_made_of(part, "-_.:"))
        refuse(file.string() + ": a name has only letters, digits and -_.:");
    config_file one;
    bool is_verbatim = false;
    tree.read_side_file(file, [&](const json::value& side) {
      describe(side, one);
      is_verbatim = truth_at(side, "verbatim").value_or(false);
    });
    one.content = tree.text_in(file, is_verbatim);
    if (one.content.find_first_not_of(" \t\r\n") == std::string::npos)
      refuse(file.string() + ": a config cannot be empty");
    files_[{parts[0], parts[1], parts[2]}] = std::move(one);
  }

  /// Returns the MD5 of each config in the folder's groups.
  std::map<config_name, std::string> stored() const {
    std::set<std::string> spaces{"public"};
    const auto listed =
        must(ask_data(node_, {.path = "/v3/console/core/namespace/list"}));
    for (const auto& each : list_of(listed))
      spaces.insert(text_at(each, "namespace"));
    std::map<config_name, std::string> out;
    for (const auto& [space, group] : scopes_) {
      if (!spaces.contains(space))
        refuse("the namespace " + space
               + " does not exist; create it with "
                 "'musterctl namespace add'. Nothing was changed");
      const auto rows = must(list(node_, {configs_path, {"dataId", "md5"}},
                                  {{"namespaceId", space},
                                   {"groupName", group},
                                   {"search", "accurate"}}));
      for (const auto& row : rows.rows)
        out[{space, group, row[0]}] = row[1];
    }
    return out;
  }

  json::value fetch(const config_name& name) const {
    return must(ask_data(node_, {.path = configs_path,
                                 .query = name.key(),
                                 .answer_bytes_max = file_bytes_max}));
  }

  static bool is_managed(const json::value& config) {
    const auto description = text_at(config, "desc");
    return description == "Managed by Conflux"
           || description == "Managed by Apollo"
           || description == "Managed by Kubernetes";
  }

  void compare(const config_name& name, config_file& file, bool exists) const {
    if (exists)
      file.there = fetch(name);
    else
      file.metadata.try_emplace("type", nacos::type_by_ending(name.data_id));
    if (!text_at(file.there, "encryptedDataKey").empty())
      refuse("its clients encrypt it, so they must publish it");
    const auto before = text_at(file.there, "content");
    // Logs of pipelines must not show secrets.
    if (name.data_id.starts_with("cipher-"))
      file.diff = before == file.content ? "" : "The content differs.\n";
    else
      file.diff = unified_diff({exists ? name.path() : "/dev/null", before},
                               {name.path(), file.content});
    for (const auto& [field, value] : file.metadata)
      if (const auto was = text_at(file.there, field); exists && was != value)
        file.diff.append(field)
            .append(": '" + was)
            .append("' -> '" + value + "'\n");
    if (file.diff.empty())
      return;
    if (is_managed(file.there))
      refuse("it is a copy (" + text_at(file.there, "desc") + ")");
    file.action = exists ? "update" : "create";
    validate(name, file);
  }

  static std::string field_of(const config_file& file,
                              const std::string& field) {
    const auto given = file.metadata.find(field);
    return given != file.metadata.end() ? given->second
                                        : text_at(file.there, field);
  }

  /// In a dry run, a user with read-only access still sees the differences.
  void validate(const config_name& name, const config_file& file) const {
    const auto type = field_of(file, "type");
    if (type.empty() || type == "text" || type == "html")
      return;
    auto form = name.key();
    form.insert(form.end(), {{"type", type}, {"content", file.content}});
    const auto verdict =
        ask_data(node_, {.method = "POST",
                         .path = std::string(configs_path) + "/validate",
                         .form = form});
    if (!verdict && done_.is_dry()
        && verdict.error().code == errc::permission_denied)
      return say(name.path()
                 + " was not validated: " + verdict.error().message);
    if (const auto found = must(verdict); member(found, "valid") == false)
      refuse("invalid " + type + " in line " + text_at(found, "line") + ": "
             + text_at(found, "cause"));
  }

  void plan(bool prunes) {
    const auto md5s = stored();
    std::vector<std::string> faults;
    for (auto& [name, file] : files_)
      try {
        const auto md5 = md5s.find(name);
        if (md5 == md5s.end() || !file.metadata.empty()
            || md5->second != plain_md5_hex(file.content))
          compare(name, file, md5 != md5s.end());
      } catch (const stop& refusal) {
        if (refusal.why.code == errc::unauthenticated
            || refusal.why.code == errc::unavailable)
          refuse(without_unknown_outcome(refusal.why).message
                     + "; nothing was changed",
                 refusal.why.code);
        faults.push_back(name.path() + ": " + refusal.why.message);
      }
    stop_for(faults);
    for (const auto& [name, md5] : md5s)
      if (prunes && !files_.contains(name)
          && nacos_layout.can_be_config(name.data_id)
          && !is_managed(fetch(name)))
        files_[name].action = "delete";
  }

  void change_one(const config_name& name, const config_file& file) const {
    if (file.action == "delete") {
      if (const auto removed =
              change(node_, "DELETE", configs_path, name.key());
          !removed)
        throw stop{removed.error()};
      return;
    }
    node_request sent{
        .method = "POST", .path = configs_path, .form = name.key()};
    for (const char* field :
         {"type", "desc", "appName", "configTags", "use", "effect", "schema"})
      if (auto value = field_of(file, field); !value.empty())
        sent.form.emplace_back(field, std::move(value));
    sent.form.emplace_back("content", file.content);
    // A change that someone has made since the comparison is not overwritten.
    if (!file.there.is_null())
      sent.headers.emplace_back("casMd5",
                                printable(text_at(file.there, "md5")));
    must(ask_data(node_, sent));
  }

  std::map<config_name, config_file> files_;
  const scope_list scopes_;
  const node_client node_;
  report done_;
};

} // namespace nacos_apply
} // namespace

result<std::string> apply_nacos_folder(conflux::wishes wanted) {
  if (wanted.server.empty())
    wanted.server = variable("MUSTER_ADDR");
  if (wanted.server.empty())
    wanted.server = node_options().node;
  if (wanted.output.empty())
    wanted.output = "table";
  try {
    nacos_apply::run(wanted).carry_out();
    return std::string();
  } catch (const conflux::stop& ended) {
    return fail(ended.why.code, printable(ended.why.message));
  }
}

} // namespace muster::ctl::gitops
