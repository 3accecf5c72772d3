#include "tools/musterctl/debug/debug_archive.hpp"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <future>
#include <iterator>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <unistd.h>

#include <boost/json/value.hpp>

#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/base/formats/zip.hpp"
#include "tools/musterctl/accounts/cluster_login.hpp"
#include "tools/musterctl/backup/backup_client.hpp"
#include "tools/musterctl/cluster/cluster_client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace debug_archive {

constexpr std::size_t members_max = 64;
constexpr common::zip_limits recording_limits{.entries_max = 64,
                                              .bytes_max = 64U << 20U};
/// A node's own limit for the work that follows the sampling.
constexpr std::chrono::seconds finishing_time{5};

/// A node's view of the cluster.
struct member_view {
  /// `entered` is false if credentials would go to an address that the node has
  /// never reached, which may be a typo.
  member_table members;
  std::string own_address;
  /// False for a node of an older version.
  bool can_record = true;
};

struct member_outcome {
  std::vector<common::zip_entry> files;
  std::vector<std::string> problems;

  const char* verdict() const {
    return files.empty()      ? "missing"
           : problems.empty() ? "complete"
                              : "partial";
  }
};

/// Names come from servers, and must be safe to extract on any system.
std::string safe_file_name(std::string name) {
  for (char& letter : name)
    if (std::isalnum(static_cast<unsigned char>(letter)) == 0 && letter != '.'
        && letter != '-')
      letter = '_';
  return name.starts_with('.') || name.empty() ? "_" + name : name;
}

/// Sends every request to the member itself. Nothing then depends on the links
/// between members, which may be what is broken.
class collector {
public:
  collector(const debug_request& request, parameters headers)
      : duration_(request.duration_s), timeout_(request.timeout_s),
        headers_(std::move(headers)) {}

  result<member_view> read_view(const node_client& node) const {
    auto response = node.send(request_for("/muster/v1/debug/members"));
    member_view view;
    view.can_record = !response || response->status != 404;
    if (!view.can_record)
      response = node.send(request_for("/muster/v1/cluster/status"));
    MUSTER_TRY(response);
    if (response->status != 200)
      return std::unexpected(node.failure(*response));
    const auto parsed = parse_or_null(response->body);
    const bool has_credentials =
        !node.login().token.empty() || !headers_.empty();
    for (const auto& member : items_at(parsed, "members")) {
      auto& row = view.members.rows.emplace_back();
      row.address = connectable_address(string_at(member, "address"));
      const bool was_seen = !text_at(member, "version").empty();
      row.entered = was_seen || !has_credentials ? "true" : "false";
      if (flag_at(member, "isSelf"))
        view.own_address = row.address;
    }
    if (view.own_address.empty() || view.members.rows.size() > members_max)
      return fail(errc::data_loss,
                  node.name() + " is not the main port of a Muster node");
    return view;
  }

  /// Uses the first of `candidates` that leads to the member.
  member_outcome collect(const std::string& address,
                         const std::vector<node_client>& candidates) const {
    std::string problem =
        "not contacted, because the node has not seen it since its start or "
        "lists it with a loopback address; add it to --node";
    for (const auto& node : candidates) {
      const auto view = read_view(node);
      if (view && view->own_address == address)
        return collect_from(node, view->can_record);
      problem = view ? node.name() + " leads to the member " + view->own_address
                     : view.error().message;
    }
    return {{}, {problem}};
  }

private:
  node_request request_for(const char* path) const {
    return {.path = path, .headers = headers_, .at_most = timeout_};
  }

  member_outcome collect_from(const node_client& node, bool can_record) const {
    member_outcome outcome;
    // The status is read meanwhile, so that it cannot delay the recording.
    auto reading = std::async(std::launch::async,
                              [&] { return read_status(node, can_record); });
    if (!can_record)
      outcome.problems.emplace_back(
          "this version has only its status and metrics");
    else if (const auto recorded = record(node, outcome); !recorded)
      outcome.problems.push_back(recorded.error().message);
    auto status = reading.get();
    std::ranges::move(status.files, std::back_inserter(outcome.files));
    std::ranges::move(status.problems, std::back_inserter(outcome.problems));
    return outcome;
  }

  member_outcome read_status(const node_client& node, bool can_record) const {
    member_outcome outcome;
    const auto add = [&](const std::string& name, result<std::string> body) {
      if (body)
        outcome.files.push_back({name, std::move(*body)});
      else
        outcome.problems.push_back(name + ": " + body.error().message);
    };
    // A node that is not ready gives the reason with status 503.
    const auto health = node.send(request_for("/health"));
    add("health.json", health ? result<std::string>(health->body)
                              : std::unexpected(health.error()));
    add("status.json",
        node.ask(request_for(can_record ? "/muster/v1/debug/status"
                                        : "/muster/v1/cluster/status")));
    if (!can_record)
      add("metrics-00s.txt", node.ask(request_for("/metrics")));
    return outcome;
  }

  result<void> record(const node_client& node, member_outcome& outcome) const {
    auto request = request_for("/muster/v1/debug/recording");
    request.method = "POST";
    request.query = {{"seconds", std::to_string(duration_.count())}};
    request.at_most += duration_ + finishing_time;
    const auto archive = node.ask(request);
    if (!archive)
      return std::unexpected(without_unknown_outcome(archive.error()));
    auto files = common::read_zip(*archive, recording_limits);
    MUSTER_TRY(files);
    outcome.files = std::move(*files);
    for (const auto& file : outcome.files)
      if (file.name == "problems.txt")
        for (const auto line : split(file.content, '\n'))
          if (!line.empty())
            outcome.problems.emplace_back(line);
    return {};
  }

  const std::chrono::seconds duration_;
  const std::chrono::seconds timeout_;
  const parameters headers_;
};

/// The clients that may lead to a member. The caller's credentials go only to
/// addresses that a login trusts too, or that the user has named.
std::vector<node_client> candidates_for(const std::string& address,
                                        const node_client& node,
                                        const member_view& view,
                                        const node_options& options) {
  const auto is_named = [&](const std::string& entry) {
    const auto named = address_in(entry);
    return named && cluster::address_text(named->host, named->port) == address;
  };
  const auto trusted = trusted_members(view.members, node.name());
  const bool is_allowed =
      std::ranges::count(trusted, address) != 0
      || std::ranges::any_of(addresses_in(options.node), is_named);
  std::vector<node_client> candidates;
  // The given address may be a tunnel, or the only name in a certificate.
  if (address == view.own_address)
    candidates.push_back(node);
  if (auto direct = node.at(address);
      direct && is_allowed && (candidates.empty() || address != node.name()))
    candidates.push_back(std::move(*direct));
  return candidates;
}

/// Fails early, so that no recording is made in vain.
result<void> check_new_file(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::exists(std::filesystem::symlink_status(path, ignored)))
    return fail(errc::already_exists, printable(path) + " already exists");
  const auto folder = std::filesystem::absolute(path, ignored).parent_path();
  if (::access(folder.c_str(), W_OK) != 0)
    return fail(errc::failed_precondition,
                printable(path) + " cannot be created: "
                    + std::generic_category().message(errno));
  return {};
}

} // namespace debug_archive
} // namespace

result<std::vector<std::string>> other_members(const node_client& node) {
  auto headers = product_tokens();
  MUSTER_TRY(headers);
  const auto view =
      debug_archive::collector({}, std::move(*headers)).read_view(node);
  MUSTER_TRY(view);
  return trusted_members(view->members, node.name());
}

result<std::string> write_debug_archive(const node_client& node,
                                        const debug_request& request) {
  using debug_archive::safe_file_name;
  const auto time = rfc3339_seconds(to_unix_ms(system_clock().wall()));
  auto name = "muster-debug-" + time;
  std::erase(name, ':');
  const auto path = request.file.empty() ? name + ".zip" : request.file;
  MUSTER_TRY(debug_archive::check_new_file(path));
  auto headers = product_tokens();
  MUSTER_TRY(headers);
  const debug_archive::collector source(request, std::move(*headers));
  const auto view = source.read_view(node);
  MUSTER_TRY(view);
  const auto& members = view->members.rows;
  std::fprintf(stderr, "recording for %u s\n", request.duration_s);
  std::vector<std::future<debug_archive::member_outcome>> pending;
  pending.reserve(members.size());
  for (const auto& member : members)
    pending.push_back(
        std::async(std::launch::async, &debug_archive::collector::collect,
                   &source, member.address,
                   debug_archive::candidates_for(member.address, node, *view,
                                                 request.at)));
  std::vector<common::zip_entry> files;
  std::string summary;
  std::size_t collected = 0;
  for (std::size_t index = 0; index < members.size(); ++index) {
    const auto& address = members[index].address;
    auto outcome = pending[index].get();
    collected += outcome.files.empty() ? 0U : 1U;
    summary += printable(address + ": " + outcome.verdict()
                         + (outcome.problems.empty() ? "" : ": ")
                         + join(outcome.problems, "; "));
    summary += '\n';
    for (auto& file : outcome.files)
      files.push_back({name + '/' + safe_file_name(address) + '/'
                           + safe_file_name(file.name),
                       std::move(file.content)});
  }
  if (collected == 0) {
    summary.pop_back();
    return fail(errc::unavailable, "no member could be collected\n" + summary);
  }
  files.push_back({name + "/summary.txt", summary});
  const auto archive = common::write_zip(files);
  MUSTER_TRY(archive);
  MUSTER_TRY(write_file(path, *archive));
  return summary + "wrote " + printable(path) + " with "
         + std::to_string(collected) + " of " + std::to_string(members.size())
         + " members\n";
}

} // namespace muster::ctl
