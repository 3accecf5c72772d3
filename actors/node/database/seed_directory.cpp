#include "actors/node/database/seed_directory.hpp"

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/node/config_folder/nacos_files.hpp"
#include "protocols/apis/nacos/codec/config_form.hpp"
#include "protocols/apis/nacos/codec/config_type.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/module.hpp"
#include "protocols/base/formats/syntax.hpp"

namespace muster {

namespace {

namespace fs = std::filesystem;
using config_folder::nacos_file;

/// All records are held in memory until they are imported.
constexpr std::size_t seed_entries_max = 10'000;
constexpr std::size_t seed_bytes_max = std::size_t{32} << 20U;

/// The result has views into `file`.
nacos::config_form seed_form(const nacos_file& file) {
  const auto option = [&file](const char* name) {
    const auto found = file.metadata.find(name);
    return found == file.metadata.end() ? std::string_view()
                                        : std::string_view(found->second);
  };
  nacos::config_form form;
  form.key = {file.space, file.group, file.data_id};
  form.content = file.content;
  form.type = option("type");
  if (form.type.empty())
    form.type = nacos::type_by_extension(file.data_id);
  form.description = option("desc");
  form.app_name = option("appName");
  form.tags = option("configTags");
  return form;
}

/// Applies the node's rules to the files, and turns them into records. Throws
/// `config_folder::stop`.
class seed_reader {
public:
  explicit seed_reader(const settings& s)
      : settings_(s), rules_(s.of<nacos::api_settings>().rules) {}

  std::vector<imports::record>
  read(const config_folder::read_options& options) && {
    const auto found = walk_tree(
        settings_.config.seed_dir, config_folder::nacos_layout, options,
        [this](config_folder::file_tree& tree, const fs::path& path) {
          for (auto& file : read_nacos_file(tree, path))
            add_config(tree, file);
        });
    if (!found.faults.empty())
      reject(found.faults.front());
    constexpr const char* advice =
        "each config must be a file at NAMESPACE/GROUP/DATA-ID, such as "
        "public/DEFAULT_GROUP/app.yml";
    // A path that is one level off must not start an empty cluster.
    if (!found.has_config && !found.ignored.empty())
      reject(found.ignored.front().string() + ": is misplaced; " + advice);
    for (const auto& file : found.ignored)
      options.warn(file.string() + " is ignored; " + advice);
    std::vector<imports::record> records;
    for (const auto& space : found.top_folders) {
      if (!is_valid(&nacos::checked_names::space, space))
        reject(space
               + ": invalid namespace ID; use at most 64 letters, digits, - "
                 "and _");
      if (space == public_namespace)
        continue;
      auto& record = records.emplace_back();
      record.set_name(space);
      record.mutable_space()->set_name(space);
    }
    for (auto& config : configs_)
      records.push_back(std::move(config));
    return records;
  }

private:
  /// `fault` starts with a relative path.
  [[noreturn]] void reject(const std::string& fault) const {
    config_folder::refuse(fs::path(settings_.config.seed_dir) / fault);
  }

  bool is_valid(std::string_view nacos::checked_names::*kind,
                const std::string& name) const {
    nacos::checked_names checked;
    checked.*kind = name;
    return is_utf8(name) && nacos::valid_config_name(name)
           && !nacos::check_names(checked, rules_);
  }

  std::optional<std::string> fault_of(const nacos_file& file) const {
    if (!is_valid(&nacos::checked_names::group, file.group)
        || !is_valid(&nacos::checked_names::data_id, file.data_id))
      return "invalid name; use letters, digits and - _ . : (at most 128 for a "
             "group, 256 for a data ID)";
    if (nacos::blank(file.content))
      return "a config cannot be empty";
    if (file.content.size() > settings_.config.content_bytes_max)
      return "is larger than config.maxContent ("
             + std::to_string(settings_.config.content_bytes_max) + " bytes)";
    const auto form = seed_form(file);
    if (const auto syntax = common::syntax_named(form.type);
        syntax && rules_.check_formats)
      if (const auto fault = common::check_syntax(*syntax, file.content))
        return "is not valid " + std::string(form.type) + ": " + fault->text();
    if (!file.metadata.empty())
      if (const auto fine = nacos::check_form(form, rules_); !fine)
        return fine.error().text;
    return std::nullopt;
  }

  void add_config(const config_folder::file_tree& tree, nacos_file& file) {
    if (const auto fault = fault_of(file)) {
      const auto text =
          file.space + '/' + file.group + '/' + file.data_id + ": " + *fault;
      file.metadata.clear();
      if (fault_of(file))
        config_folder::refuse(text);
      tree.tolerate(text, "the metadata of its options file is ignored");
    }
    const auto form = seed_form(file);
    auto& record = configs_.emplace_back();
    record.mutable_key()->set_namespace_id(file.space);
    record.mutable_key()->set_group(file.group);
    record.mutable_key()->set_data_id(file.data_id);
    auto& config = *record.mutable_config();
    config.set_type(std::string(form.type));
    config.set_description(std::string(form.description));
    config.set_app_name(std::string(form.app_name.value_or("")));
    config.set_tags(std::string(form.tags.value_or("")));
    config.set_md5(plain_md5_hex(file.content));
    config.set_content(std::move(file.content));
  }

  const settings& settings_;
  const nacos::request_rules& rules_;
  std::vector<imports::record> configs_;
};

} // namespace

result<std::vector<imports::record>>
read_seed_directory(const settings& s,
                    const std::function<void(const std::string&)>& warn) {
  const auto& directory = s.config.seed_dir;
  if (std::error_code failed;
      directory.empty()
      || fs::status(directory, failed).type() == fs::file_type::not_found)
    return {};
  const auto labeled = [](const std::string& text) {
    return to_utf8("config.seed-dir: " + text);
  };
  try {
    return seed_reader(s).read(
        {.warn = [&](const std::string& text) { warn(labeled(text)); },
         .is_lenient = true,
         .entries_max = seed_entries_max,
         .bytes_max = seed_bytes_max});
  } catch (const config_folder::stop& fault) {
    return fail(errc::invalid_argument, labeled(fault.why.message));
  }
}

} // namespace muster
