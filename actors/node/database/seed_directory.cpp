#include "actors/node/database/seed_directory.hpp"

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/keys.hpp"
#include "protocols/common/formats/syntax.hpp"
#include "protocols/nacos/codec/config_type.hpp"
#include "protocols/nacos/codec/names.hpp"
#include "protocols/nacos/module.hpp"

namespace muster {

namespace {

namespace fs = std::filesystem;

/// All records are held in memory until they are imported.
constexpr std::size_t seed_entries_max = 10'000;
constexpr std::uintmax_t seed_bytes_max = std::uintmax_t{32} << 20U;

std::unexpected<error> bad_seed(const fs::path& path, const std::string& why) {
  return fail(errc::invalid_argument,
              to_utf8("config.seed-dir: " + path.string() + ": " + why));
}

std::unexpected<error> unreadable_seed(const fs::path& path,
                                       std::error_code why) {
  return bad_seed(path, "cannot be read: " + why.message());
}

class seed_reader {
public:
  explicit seed_reader(const settings& s) : settings_(s) {}

  /// `names` leads from the seed directory to `directory`.
  result<void> read(const fs::path& directory,
                    const std::vector<std::string>& names) {
    std::error_code failed;
    std::vector<std::string> entries;
    for (fs::directory_iterator at(directory, failed), end;
         !failed && at != end; at.increment(failed)) {
      auto name = at->path().filename().string();
      // This also skips ..data, where Kubernetes keeps the links' targets.
      if (name.starts_with('.') || name == "lost+found")
        continue;
      if (++entries_ > seed_entries_max)
        return bad_seed(at->path(), "the seed directory has more than "
                                        + std::to_string(seed_entries_max)
                                        + " files and directories");
      entries.push_back(std::move(name));
    }
    if (failed)
      return unreadable_seed(directory, failed);
    std::ranges::sort(entries);
    for (const auto& name : entries) {
      auto longer = names;
      longer.push_back(name);
      if (auto done = read_entry(directory / name, longer); !done)
        return done;
    }
    return {};
  }

  std::vector<imports::record> take() { return std::move(records_); }

private:
  result<void> read_entry(const fs::path& path,
                          const std::vector<std::string>& names) {
    std::error_code failed;
    const auto status = fs::status(path, failed);
    if (failed)
      return unreadable_seed(path, failed);
    const bool is_config = names.size() == 3;
    if (is_config ? !fs::is_regular_file(status) : !fs::is_directory(status))
      return bad_seed(path, "is misplaced; each config must be a file at "
                            "NAMESPACE/GROUP/DATA-ID, such as "
                            "public/DEFAULT_GROUP/app.yml");
    if (auto fine = check_last_name(path, names); !fine)
      return fine;
    if (is_config)
      return add_config(path, names);
    if (names.size() == 1 && names[0] != public_namespace) {
      auto& space = records_.emplace_back();
      space.set_name(names[0]);
      space.mutable_space()->set_name(names[0]);
    }
    return read(path, names);
  }

  result<void> check_last_name(const fs::path& path,
                               const std::vector<std::string>& names) const {
    nacos::checked_names checked;
    (names.size() == 1   ? checked.space
     : names.size() == 2 ? checked.group
                         : checked.data_id) = names.back();
    const auto& rules = settings_.of<nacos::api_settings>().rules;
    if (is_utf8(names.back()) && nacos::valid_config_name(names.back())
        && !nacos::check_names(checked, rules))
      return {};
    return bad_seed(path, names.size() == 1
                              ? "invalid namespace ID; use at most 64 letters, "
                                "digits, - and _"
                              : "invalid name; use letters, digits and - _ . : "
                                "(at most 128 for a group, 256 for a data ID)");
  }

  result<std::string> read_content(const fs::path& path) {
    std::error_code failed;
    const auto size = fs::file_size(path, failed);
    if (failed)
      return unreadable_seed(path, failed);
    if (size > settings_.config.content_bytes_max)
      return bad_seed(path,
                      "is larger than config.maxContent ("
                          + std::to_string(settings_.config.content_bytes_max)
                          + " bytes)");
    bytes_ += size;
    if (bytes_ > seed_bytes_max)
      return bad_seed(path, "the seed directory holds more than "
                                + std::to_string(seed_bytes_max >> 20U)
                                + " MiB");
    std::string content(size, '\0');
    std::ifstream in(path, std::ios::binary);
    if (!in)
      return unreadable_seed(path, {errno, std::generic_category()});
    if (!in.read(content.data(), static_cast<std::streamsize>(size)))
      return unreadable_seed(path, std::make_error_code(std::errc::io_error));
    if (nacos::blank(content))
      return bad_seed(path, "is empty, but a config must have content");
    if (!is_utf8(content))
      return bad_seed(path, "is not UTF-8 text; save it as UTF-8");
    return content;
  }

  result<void> add_config(const fs::path& path,
                          const std::vector<std::string>& names) {
    auto content = read_content(path);
    if (!content)
      return std::unexpected(content.error());
    const std::string type(nacos::type_by_ending(names[2]));
    if (const auto syntax = common::syntax_named(type);
        syntax && settings_.of<nacos::api_settings>().rules.check_formats)
      if (const auto fault = common::check_syntax(*syntax, *content))
        return bad_seed(path, "is not valid " + type + ": " + fault->text());
    auto& record = records_.emplace_back();
    record.mutable_key()->set_namespace_id(names[0]);
    record.mutable_key()->set_group(names[1]);
    record.mutable_key()->set_data_id(names[2]);
    auto& config = *record.mutable_config();
    config.set_md5(plain_md5_hex(*content));
    config.set_content(std::move(*content));
    config.set_type(type);
    return {};
  }

  const settings& settings_;
  std::vector<imports::record> records_;
  std::size_t entries_ = 0;
  std::uintmax_t bytes_ = 0;
};

} // namespace

result<std::vector<imports::record>> read_seed_directory(const settings& s) {
  const auto& directory = s.config.seed_dir;
  seed_reader reader(s);
  if (std::error_code failed;
      !directory.empty()
      && fs::status(directory, failed).type() != fs::file_type::not_found)
    if (const auto done = reader.read(directory, {}); !done)
      return std::unexpected(done.error());
  return reader.take();
}

} // namespace muster
