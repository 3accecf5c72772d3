#include "actors/node/database/seed_directory.hpp"

#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/node/config_folder/nacos_files.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster {

namespace {

namespace fs = std::filesystem;
using config_folder::nacos_file;

/// All records are held in memory until they are imported.
constexpr std::size_t seed_entries_max = 10'000;
constexpr std::size_t seed_bytes_max = std::size_t{32} << 20U;

/// Applies the modules' rules to the files, and turns them into records. Throws
/// `config_folder::stop`.
class seed_reader {
public:
  explicit seed_reader(const settings& s) : settings_(s) {
    for (const auto& entry : module_entries())
      modules_.push_back(entry.make());
  }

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
      for (const auto& product : modules_)
        if (const auto valid = product->check_seed_namespace(settings_, space);
            !valid)
          reject(space + ": " + valid.error().message);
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

  /// The result has views into `file`.
  result<frontend::seed_config> prepare(const nacos_file& file) const {
    const auto option = [&file](const char* name) {
      const auto found = file.metadata.find(name);
      return found == file.metadata.end() ? std::string_view()
                                          : std::string_view(found->second);
    };
    frontend::seed_config config{.space = file.space,
                                 .group = file.group,
                                 .data_id = file.data_id,
                                 .content = file.content,
                                 .content_bytes_max =
                                     settings_.config.content_bytes_max,
                                 .has_options = !file.metadata.empty(),
                                 .type = option("type"),
                                 .description = option("desc"),
                                 .app_name = option("appName"),
                                 .tags = option("configTags")};
    for (const auto& product : modules_)
      MUSTER_TRY(product->prepare_seed_config(settings_, config));
    return config;
  }

  void add_config(const config_folder::file_tree& tree, nacos_file& file) {
    auto seed = prepare(file);
    if (!seed) {
      const auto text = file.space + '/' + file.group + '/' + file.data_id
                        + ": " + seed.error().message;
      file.metadata.clear();
      seed = prepare(file);
      if (!seed)
        config_folder::refuse(text);
      tree.tolerate(text, "the metadata of its options file is ignored");
    }
    auto& record = configs_.emplace_back();
    record.mutable_key()->set_namespace_id(file.space);
    record.mutable_key()->set_group(file.group);
    record.mutable_key()->set_data_id(file.data_id);
    auto& config = *record.mutable_config();
    config.set_type(std::string(seed->type));
    config.set_description(std::string(seed->description));
    config.set_app_name(std::string(seed->app_name));
    config.set_tags(std::string(seed->tags));
    config.set_md5(plain_md5_hex(file.content));
    config.set_content(std::move(file.content));
  }

  const settings& settings_;
  std::vector<std::unique_ptr<frontend::api_module>> modules_;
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
