#include "actors/node/monitoring/access_files.hpp"

#include <chrono>
#include <filesystem>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fnmatch.h>

#include <spdlog/spdlog.h>

#include "actors/core/base/utc_text.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/frontend/http/access_log.hpp"
#include "storage/journal/line_file.hpp"

namespace muster {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view nacos_pattern =
    R"(%h %l %u %t "%r" %s %b %D %{User-Agent}i %{Request-Source}i)";

/// Only parameters with names, addresses and switches are logged.
std::span<const std::string_view> shown_params() {
  static const auto all = [] {
    std::vector<std::string_view> out;
    for (const auto* spec : module_specs())
      out.insert(out.end(), spec->logged_params.begin(),
                 spec->logged_params.end());
    return out;
  }();
  return all;
}

/// These are Tomcat's file names, which sort by date.
std::string name_of(wall_time day) {
  constexpr std::size_t date_size = 10;
  return "access_log." + utc_text(to_unix_ms(day)).substr(0, date_size)
         + ".log";
}
constexpr auto any_name =
    "access_log.[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9].log";

/// Writes one file per UTC day. It is used by one thread.
class daily_files {
public:
  daily_files(fs::path directory, std::chrono::days kept, const clock& time,
              std::function<bool()> is_time_confirmed)
      : directory_(std::move(directory)), kept_(kept), time_(time),
        is_time_confirmed_(std::move(is_time_confirmed)) {}

  result<void> write(std::string_view lines) {
    const auto now = time_.wall();
    if (auto name = name_of(now); name != name_) {
      name_ = std::move(name);
      file_.emplace(storage::line_file_options{
          .path = directory_ / name_,
          .bytes_max = std::numeric_limits<std::uint64_t>::max()});
      is_removal_due_ = kept_.count() != 0 && kept_ < now.time_since_epoch();
    }
    if (is_removal_due_ && is_time_confirmed_()) {
      is_removal_due_ = false;
      remove_before(name_of(time_.wall() - kept_));
    }
    return file_->write(lines);
  }

private:
  void remove_before(const std::string& oldest) const {
    std::error_code ec;
    for (fs::directory_iterator at(directory_, ec), end; at != end;
         at.increment(ec)) {
      const auto name = at->path().filename().string();
      if (name < oldest && ::fnmatch(any_name, name.c_str(), 0) == 0
          && !fs::remove(at->path(), ec))
        spdlog::warn("cannot remove {}: {}", at->path().string(), ec.message());
    }
  }

  const fs::path directory_;
  const std::chrono::days kept_; ///< 0 keeps files forever
  const clock& time_;
  const std::function<bool()> is_time_confirmed_;
  bool is_removal_due_ = false;
  std::string name_;
  std::optional<storage::line_file> file_;
};

} // namespace

std::shared_ptr<prometheus::Collectable>
open_access_log(const settings& s, const clock& time,
                std::function<bool()> is_time_confirmed) {
  if (!s.access_log.enabled)
    return nullptr;
  http::access_pattern pattern(
      s.access_log.pattern.empty() ? nacos_pattern : s.access_log.pattern,
      {shown_params(), s.auth.identity_key});
  if (!pattern.unknown().empty())
    spdlog::warn(
        "server.http.access-log.pattern: unknown fields are written as '-': {}",
        pattern.unknown());
  const auto files = std::make_shared<daily_files>(
      s.access_log.directory.empty() ? s.log.directory : s.access_log.directory,
      std::chrono::days(s.access_log.retention_days), time,
      std::move(is_time_confirmed));
  return std::make_shared<http::access_log>(
      std::move(pattern),
      [files](std::string_view lines) { return files->write(lines); });
}

} // namespace muster
