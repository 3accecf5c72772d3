#include "actors/node/limits.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/node/rule_files.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/settings/text_file.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster {

namespace {

namespace fs = std::filesystem;

/// Returns the distinct control points of HTTP and gRPC.
std::vector<std::string_view> points() {
  std::vector<std::string_view> out;
  for (const auto& entry : module_entries()) {
    const auto tables = entry.make()->tables();
    for (const auto& product : tables.main)
      for (const auto& row : product.routes)
        out.push_back(row.point);
    for (const auto& message : tables.sdk)
      out.push_back(message.point);
  }
  std::erase(out, std::string_view{});
  std::ranges::sort(out);
  out.erase(std::ranges::unique(out).begin(), out.end());
  return out;
}

/// Watching the directory itself detects new files in it.
std::vector<std::string> files_of(const fs::path& clients,
                                  const fs::path& by_point) {
  std::vector<std::string> out{clients, by_point};
  for (const auto name : points())
    out.push_back(by_point / name);
  return out;
}

/// Temporary and backup files are not rules.
bool is_left_over(std::string_view name) {
  return name.starts_with('.') || name.ends_with('~');
}

/// Reads and parses a file. An error names the file.
template <class Rule>
result<Rule> read_file(const fs::path& file,
                       result<Rule> (*parse)(std::string_view)) {
  const auto text = source::read_text(file);
  MUSTER_TRY(text);
  auto rule = parse(*text);
  if (!rule)
    return fail(rule.error().code, file.string() + ": " + rule.error().message);
  return rule;
}

void complain(const error& why) {
  spdlog::error("cannot read a rate limit rule; keeping its previous value: {}",
                why.message);
}

std::string name_busiest(const common::traffic_control& traffic) {
  std::string text;
  for (const auto& [address, percent] : traffic.most_affected())
    text += (text.empty() ? "; of those requests, " : ", ")
            + std::to_string(percent) + "% came from " + address;
  return text;
}

} // namespace

std::shared_ptr<common::traffic_control> traffic_control_of(const settings& s) {
  common::traffic_limits wanted;
  wanted.address_requests = s.limits.requests_per_address;
  wanted.user_requests = s.limits.requests_per_user;
  wanted.address_connections = s.limits.connections_per_address;
  wanted.read_hold = s.limits.read_hold;
  return std::make_shared<common::traffic_control>(wanted, points(),
                                                   system_clock());
}

common::overload_rules overload_rules_of(const settings& s) {
  return {.calls = s.limits.overload_calls,
          .after = s.limits.overload_after,
          .max_wait = s.limits.overload_max_wait};
}

void warn_of_overload(common::metrics_registry& into, const std::string& node,
                      std::shared_ptr<const common::traffic_control> traffic) {
  into.add_warnings([node, traffic = std::move(traffic)](auto& warnings) {
    if (traffic->was_overloaded(std::chrono::minutes{1}))
      warnings.push_back(
          {"grpc_overloaded",
           "requests were refused or late within the last minute because "
               + node
               + " is overloaded; add cores or nodes, or limit busy clients "
                 "with --limits.requests-per-address"
               + name_busiest(*traffic)});
  });
}

limit_files::limit_files(const std::string& data_directory,
                         std::shared_ptr<common::traffic_control> into)
    : clients_(fs::path(data_directory) / "connection" / "limitRule"),
      points_(fs::path(data_directory) / "tps"), into_(std::move(into)),
      watch_(files_of(clients_, points_)) {
  read();
}

void limit_files::reload_if_changed() {
  if (watch_.changed())
    read();
}

void limit_files::read() {
  common::traffic_rules fresh;
  read_clients(fresh);
  read_points(fresh);
  if (fresh == rules_)
    return;
  std::string told;
  for (const auto& [name, rule] : fresh.points)
    told += ", " + name + " " + std::to_string(rule.limit.count) + " in "
            + std::to_string(rule.limit.per.count() / 1000) + " s"
            + (rule.only_counts ? " (monitor only)" : "");
  if (fresh.clients_max)
    told += ", clients " + std::to_string(*fresh.clients_max);
  rules_ = fresh;
  into_->apply(std::move(fresh));
  spdlog::info("rate limit rules: {}",
               told.empty() ? "none" : std::string_view(told).substr(2));
}

void limit_files::read_clients(common::traffic_rules& into) const {
  std::error_code failed;
  if (!fs::exists(clients_, failed) && !failed)
    return;
  if (auto rule = read_file(clients_, rule_files::read_connection_rule)) {
    into.clients_max = rule->clients_max;
    into.watched = std::move(rule->watched);
  } else {
    into.clients_max = rules_.clients_max;
    into.watched = rules_.watched;
    complain(rule.error());
  }
}

void limit_files::read_points(common::traffic_rules& into) const {
  std::error_code failed;
  if (!fs::exists(points_, failed) && !failed)
    return;
  for (fs::directory_iterator it{points_, failed}, end; !failed && it != end;
       it.increment(failed))
    if (!is_left_over(it->path().filename().string()))
      read_point(it->path(), into);
  if (!failed)
    return;
  into.points = rules_.points;
  complain({errc::unavailable, points_.string() + ": " + failed.message()});
}

void limit_files::read_point(const fs::path& file,
                             common::traffic_rules& into) const {
  const auto name = file.filename().string();
  if (!into_->has_point(name))
    return spdlog::warn(
        "{}: this rule has no effect, because no limit point has that name",
        file.string());
  const auto rule = read_file(file, rule_files::read_point_rule);
  if (rule && *rule)
    into.points.emplace(name, **rule);
  if (rule)
    return;
  if (const auto before = rules_.points.find(name);
      before != rules_.points.end())
    into.points.insert(*before);
  complain(rule.error());
}

} // namespace muster
