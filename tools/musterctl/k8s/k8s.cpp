// musterctl k8s
#include <string>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/utc_text.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace k8s_commands {

struct k8s_request {
  node_options at;
  std::string format = "table";
  std::string filter;
  bool lists_items = false;
  std::string cluster;
};

result<boost::json::value> call(const k8s_request& wanted,
                                const node_request& request) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const auto response = node->send(request);
  MUSTER_TRY(response);
  if (response->status == 404 && !response->body.starts_with("{\"message\""))
    return fail(errc::failed_precondition,
                "the Kubernetes sync is not enabled on " + node->name()
                    + "; start the node with --k8s.sync.enabled=true");
  if (response->status != 200)
    return std::unexpected(node->failure(*response));
  return object_in(response->body);
}

std::string notes_of(const boost::json::value& task,
                     const std::string& cluster) {
  std::string out;
  const auto note = [&](const std::string& text) {
    out += printable(cluster + ", " + stringify(task, "name") + ": " + text)
           + '\n';
  };
  if (const auto& last = value_at(task, {"lastError"}); !last.is_null())
    note("last error at "
         + utc_text(static_cast<std::uint64_t>(number_at(last, {"time"}))) + 'Z'
         + ": " + stringify(last, "message"));
  if (number_at(task, {"held"}) != 0)
    note(stringify(task, "held")
         + " are kept although Kubernetes does not list them; if they are "
           "really gone, run `musterctl k8s prune "
         + cluster + '`');
  for (const auto& one : items_at(task, {"problems"}))
    note(stringify(one, "object") + ": " + stringify(one, "message"));
  return out;
}

std::string status_as_text(const boost::json::value& status,
                           const k8s_request& wanted) {
  text_table tasks{{"cluster", "task", "state", "synced", "problems", "lag"},
                   {}};
  text_table items{{"cluster", "task", "from", "to", "count"}, {}};
  std::string notes;
  bool has_more = false;
  for (const auto& cluster : items_at(status, {"clusters"}))
    for (const auto& task : items_at(cluster, {"tasks"})) {
      const auto name = stringify(cluster, "name");
      tasks.rows.push_back({name, stringify(task, "name"),
                            stringify(task, "state"), stringify(task, "synced"),
                            stringify(task, "problemCount"),
                            stringify(task, "lagMs") + " ms"});
      notes += notes_of(task, name);
      const auto& rows = items_at(task, {"items"});
      for (const auto& one : rows)
        items.rows.push_back({name, stringify(task, "name"),
                              stringify(one, "from"), stringify(one, "to"),
                              stringify(one, "count")});
      has_more |= std::cmp_less(rows.size(), number_at(task, {"itemCount"}));
    }
  for (const auto& one : items_at(status, {"formerClusters"}))
    notes += printable(stringify(one))
             + " is no longer in the settings; `musterctl k8s prune "
             + shell_word(stringify(one))
             + "` removes "
               "what was imported from it.\n";
  auto out = flag_at(status, {"running"})
                 ? as_table(tasks)
                 : "No member runs the sync at the moment. After a restore, it "
                   "waits for `musterctl resume`.\n";
  if (wanted.lists_items || !wanted.filter.empty())
    out += '\n' + as_table(items)
           + (has_more ? "There are more; select them with --filter.\n" : "");
  return notes.empty() ? out : out + '\n' + notes;
}

result<std::string> print_status(const k8s_request& wanted) {
  const auto status = call(wanted, {.path = "/muster/v1/k8s/status",
                                    .query = {{"filter", wanted.filter}}});
  MUSTER_TRY(status);
  return wanted.format == "table"
             ? status_as_text(*status, wanted)
             : conflux::shown_as(wanted.format, *status, {});
}

result<std::string> prune(const k8s_request& wanted) {
  const auto done = call(wanted, {.method = "POST",
                                  .path = "/muster/v1/k8s/prune",
                                  .query = {{"cluster", wanted.cluster}}});
  MUSTER_TRY(done);
  return printable(wanted.cluster + ": " + stringify(*done, "message")) + '\n';
}

} // namespace k8s_commands
} // namespace

void add_k8s(CLI::App& app, action& chosen) {
  const command_group<k8s_commands::k8s_request> commands(
      app, chosen, "k8s", "Inspect the sync with Kubernetes");
  auto& options = commands.options();

  auto* status = commands.add(
      "status", "Show what is synced, the lag, problems and the last error",
      &k8s_commands::print_status);
  status->add_flag("--items", options.lists_items, "List the synced objects");
  status->add_option("--filter", options.filter,
                     "List the objects whose names contain this text");
  add_output_option(*status, options.format);

  auto* pruning = commands.add(
      "prune", "Remove the imports that a Kubernetes cluster no longer lists",
      &k8s_commands::prune);
  pruning->add_option("cluster", options.cluster, "The cluster's name")
      ->required();
}

} // namespace muster::ctl
