// musterctl database
#include <array>
#include <chrono>
#include <cstdio>
#include <map>
#include <string>
#include <thread>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/hex.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/nacos_api.hpp"

namespace muster::ctl {

namespace {
namespace database_commands {

using boost::json::value;
using std::chrono::steady_clock;

constexpr milliseconds poll_interval{200};
/// Enough for an election, or for a mirror to reconnect.
constexpr milliseconds obstacle_timeout{15'000};
/// Members learn of `musterctl resume` a moment after it has returned.
constexpr milliseconds resume_timeout{3'000};

struct database_request {
  node_options at;
  std::string format = "table";
  bool repairs = false;
};

struct partition_results {
  /// The results of the partitions that are done.
  std::map<std::int64_t, value> done;
  /// The latest report of each member and partition. If a partition's leader
  /// changes, several members repair rows of it.
  std::map<std::pair<std::string, std::int64_t>, value> reports;
};

std::string suspended_member(const value& progress) {
  for (const auto& member : items_at(progress, {"members"}))
    if (flag_at(member, {"suspended"}))
      return string_at(member, "address");
  return {};
}

/// An operation on the server, which continues for as long as it is polled.
class operation {
public:
  explicit operation(const node_client& node) : node_(node) {
    std::array<unsigned char, 12> bytes{};
    accounts::fill_random(bytes);
    id_ = to_hex(std::string(bytes.begin(), bytes.end()));
  }

  result<value> start(const std::string& name, parameters query) const {
    query.emplace_back("id", id_);
    const node_request request{.method = "POST",
                               .path = "/muster/v1/database/" + name,
                               .query = std::move(query)};
    for (const auto until = steady_clock::now() + resume_timeout;;
         std::this_thread::sleep_for(poll_interval)) {
      auto progress = call(request);
      const auto member = progress ? suspended_member(*progress) : "";
      if (member.empty())
        return progress;
      if (steady_clock::now() > until)
        return fail(errc::failed_precondition,
                    "the SQL mirror is suspended on " + printable(member)
                        + "; run `musterctl resume sql-mirror` first");
    }
  }

  result<value> poll() const {
    std::this_thread::sleep_for(poll_interval);
    return call(
        {.path = "/muster/v1/database/progress", .query = {{"id", id_}}});
  }

private:
  result<value> call(const node_request& request) const {
    const auto body = node_.ask(request);
    MUSTER_TRY(body);
    auto parsed = object_in(*body);
    MUSTER_TRY(parsed);
    return value(std::move(*parsed));
  }

  const node_client& node_;
  std::string id_;
};

/// Adds the finished partitions. Returns why another one does not advance, or
/// "" if all do.
std::string collect(const value& progress, partition_results& results) {
  for (const auto& member : items_at(progress, {"members"}))
    for (const char* list : {"partitions", "interrupted"})
      for (const auto& each : items_at(member, {list}))
        results.reports[{string_at(member, "address"),
                         number_at(each, {"partition"})}] = each;
  auto& done = results.done;
  std::map<std::int64_t, std::string> errors; // of the leaders
  for (const auto& member : items_at(progress, {"members"}))
    for (const auto& each : items_at(member, {"partitions"})) {
      const auto number = number_at(each, {"partition"});
      const auto problem = string_at(member, "error");
      if (flag_at(each, {"done"}))
        done.try_emplace(number, each);
      else
        errors[number] = problem.empty()
                             ? ""
                             : string_at(member, "address") + ": " + problem;
    }
  for (std::int64_t p = 0; p < number_at(progress, {"partitions"}); ++p) {
    if (done.contains(p))
      continue;
    if (!errors.contains(p))
      return "no member compares partition " + std::to_string(p)
             + ". Check with `musterctl status` that it has a leader of this "
               "version with db.url, and try again";
    if (!errors[p].empty())
      return errors[p];
  }
  return {};
}

result<partition_results> compare(const node_client& node, const char* repair) {
  const operation work(node);
  partition_results results;
  auto advanced_at = steady_clock::now();
  for (auto progress = work.start("verify", {{"repair", repair}});;
       progress = work.poll()) {
    MUSTER_TRY(progress);
    const auto obstacle = collect(*progress, results);
    if (std::ssize(results.done) >= number_at(*progress, {"partitions"}))
      return results;
    if (obstacle.empty())
      advanced_at = steady_clock::now();
    else if (steady_clock::now() - advanced_at > obstacle_timeout)
      return fail(errc::unavailable,
                  "cannot compare the database: " + printable(obstacle));
  }
}

struct summary {
  std::string text;
  std::int64_t differences = 0;
};

summary summarize(const partition_results& all, const std::string& format) {
  text_table rows{{"kind", "name", "state", "problem"}, {}};
  std::int64_t compared = 0;
  std::map<std::string, std::int64_t> counts;
  const auto add = [&](const value& report, const char* list,
                       const char* state) {
    counts[state] += number_at(report, {list, "count"});
    for (const auto& example : items_at(report, {list, "examples"}))
      rows.rows.push_back({string_at(example, "kind"),
                           string_at(example, "name"), state,
                           string_at(example, "problem")});
  };
  for (const auto& [_, report] : all.done) {
    compared += number_at(report, {"compared"});
    add(report, "differences", "differs");
  }
  for (const auto& [_, report] : all.reports)
    add(report, "repaired", "repaired");
  const auto differences = counts["differs"];
  const auto unlisted =
      differences + counts["repaired"] - std::ssize(rows.rows);
  const bool is_table = format == "table";
  std::string text;
  if (!is_table || !rows.rows.empty())
    text = shown(sorted(std::move(rows)), format);
  if (is_table && unlisted > 0)
    text += "... and " + std::to_string(unlisted) + " more\n";
  if (is_table)
    text += "Records compared: " + std::to_string(compared)
            + ", repaired: " + std::to_string(counts["repaired"])
            + ", different: " + std::to_string(differences) + ".\n";
  return {std::move(text), differences};
}

constexpr const char* conflict_advice =
    "Import the rows of other writers with `musterctl migrate --from URL`, or "
    "replace them with `musterctl database verify --repair`";

result<std::string> verify(const node_client& node,
                           const database_request& options) {
  const auto results = compare(node, options.repairs ? "all" : "none");
  MUSTER_TRY(results);
  const auto found = summarize(*results, options.format);
  if (found.differences == 0)
    return found.text;
  std::fputs(found.text.c_str(), stdout);
  std::fflush(stdout);
  return fail(errc::failed_precondition,
              std::string("the database differs from the cluster. ")
                  + (options.repairs
                         ? "Change the values that it refuses, or "
                           "alter its tables to fit them"
                         : conflict_advice
                               + std::string(". A skipped value must be "
                                             "changed, or its table altered")));
}

result<void> claim_database(const node_client& node) {
  const operation work(node);
  for (auto progress = work.start("claim", {});; progress = work.poll()) {
    MUSTER_TRY(progress);
    const value* state = nullptr;
    for (const auto& member : items_at(*progress, {"members"}))
      if (member.is_object() && member.get_object().contains("claim"))
        state = &member.at("claim");
    if (state == nullptr)
      return fail(errc::aborted,
                  "the node has restarted or dropped the claim; try again");
    if (const auto problem = string_at(*state, "error"); !problem.empty())
      return fail(errc::unavailable,
                  "cannot claim the database: " + printable(problem));
    if (flag_at(*state, {"done"}))
      return {};
  }
}

result<std::string> claim(const node_client& node,
                          const database_request& /*options*/) {
  MUSTER_TRY(claim_database(node));
  const auto results = compare(node, "safe");
  if (!results)
    return fail(results.error().code,
                "claimed the database, but " + results.error().message);
  const auto found = summarize(*results, "table");
  return "The database is now the mirror of this cluster.\n" + found.text
         + (found.differences == 0 ? "" : conflict_advice + std::string(".\n"));
}

} // namespace database_commands
} // namespace

void add_database(CLI::App& app, action& chosen) {
  const command_group<database_commands::database_request> commands(
      app, chosen, "database", "Verify, repair or claim the SQL mirror");
  auto& options = commands.options();

  auto* verify = commands.add(
      "verify", "Compare the database with the cluster; fails if they differ",
      &database_commands::verify);
  verify->add_flag("--repair", options.repairs,
                   "Make the database match the cluster. Rows of other writers "
                   "are copied to the table muster_replaced first");
  add_output_option(*verify, options.format);

  commands.add("claim",
               "Make this cluster the writer of the database, and keep the "
               "rows that differ",
               &database_commands::claim);
}

} // namespace muster::ctl
