#include "protocols/federation/api/status.hpp"

#include <utility>
#include <vector>

#include <prometheus/collectable.h>

#include "protocols/common/metric_list.hpp"
#include "protocols/common/text/json_out.hpp"

namespace muster::federation {

namespace {
namespace reporting {

using common::json_out;

template <class Texts>
void write_texts(json_out& out, std::string_view name, const Texts& all) {
  out.key(name).array();
  for (const auto& one : all)
    out.value(one);
  out.end();
}

std::string_view state_of(const site& here, const wire::Link& link) {
  if (link.is_removed())
    return "removing";
  if (link.progress().is_stale())
    return "stale";
  return here.is_connected(link.progress()) ? "connected" : "disconnected";
}

void write_link(json_out& out, const site& here, const wire::Link& link) {
  const auto& progress = link.progress();
  out.object()
      .member("name", link.name())
      .member("state", state_of(here, link))
      .member("lagMs", here.lag_ms(progress))
      .member("roundTripMs", progress.round_trip_ms())
      .member("takesRequests", progress.forwards_requests())
      .member("entries", progress.entries())
      .member("comparisons", progress.comparisons())
      .member("error", progress.error());
  write_texts(out, "addresses", link.addresses());
  write_texts(out, "problems", progress.problems());
  out.end();
}

void add_link_warnings(const site& here, const wire::Link& link,
                       std::vector<std::string>& out) {
  const auto& progress = link.progress();
  if (link.is_removed())
    return;
  if (progress.is_stale() || !here.is_connected(progress))
    out.push_back(
        "the link to " + link.name()
        + (here.is_connected(progress) ? " is catching up" : " is down")
        + ", and its data is " + (progress.is_stale() ? "stale, " : "")
        + std::to_string(here.lag_ms(progress) / 1'000) + " s old"
        + (progress.error().empty() ? "" : ": " + progress.error()));
  out.insert(out.end(), progress.problems().begin(), progress.problems().end());
}

std::vector<std::string> warnings_of(const site& here, const wire::State& state,
                                     std::size_t conflicts) {
  std::vector<std::string> out;
  if (const auto named = here.check_name(state);
      !named && !state.links().empty())
    out.push_back(named.error().message);
  for (const auto& link : state.links())
    add_link_warnings(here, link, out);
  for (const auto& home : state.homes())
    if (!home.heir().empty())
      out.push_back("the namespace " + home.space()
                    + " takes no writes while it moves to " + home.heir());
    else if (!home.datacenter().empty()
             && find_link(state, home.datacenter()) == nullptr)
      out.push_back("the namespace " + home.space() + " is a copy from "
                    + home.datacenter()
                    + ", which is not linked. To write it here, run `musterctl "
                      "federation promote "
                    + home.space() + " --force`");
  if (conflicts != 0)
    out.emplace_back("local writes were replaced by those of their namespace's "
                     "home; see `musterctl federation conflicts`");
  return out;
}

class collector final : public prometheus::Collectable {
public:
  explicit collector(site_ptr here) : here_(std::move(here)) {}

  std::vector<prometheus::MetricFamily> Collect() const override {
    const auto number = [](auto value) { return static_cast<double>(value); };
    common::metric_list out;
    out.gauge("muster_federation_conflicts",
              "Replaced local writes that are kept for the operator",
              number(here_->conflicts.load()));
    const auto state = here_->state.load();
    for (const auto& link : state->links()) {
      if (link.is_removed())
        continue;
      const common::metric_labels of{{"datacenter", link.name()}};
      const auto& has = link.progress();
      out.gauge("muster_federation_connected",
                "1 while this cluster follows the datacenter",
                number(here_->is_connected(has)), of);
      out.gauge("muster_federation_stale",
                "1 while the datacenter's data is marked as stale",
                number(has.is_stale()), of);
      out.gauge("muster_federation_lag_seconds",
                "Time since the copy was last known to be complete",
                number(here_->lag_ms(has)) / 1000, of);
      out.gauge("muster_federation_problems",
                "Namespaces and entries that cannot be copied",
                number(has.problems_size()), of);
      out.counter("muster_federation_entries_total",
                  "Services and configs that this cluster has received",
                  number(has.entries()), of);
      out.counter("muster_federation_comparisons_total",
                  "Comparisons of the copy with its home",
                  number(has.comparisons()), of);
    }
    return out.take();
  }

private:
  const site_ptr here_;
};

} // namespace reporting
} // namespace

std::string status_json(const site& here, const wire::State& state,
                        std::optional<std::size_t> conflicts) {
  using namespace reporting;
  std::string json;
  json_out out(json);
  out.object().member("datacenter", here.name);
  write_texts(out, "addresses", here.addresses());
  write_texts(out, "services", state.site().services());
  out.member("takesRequests", state.site().forwards_requests());
  out.key("links").array();
  for (const auto& link : state.links())
    write_link(out, here, link);
  out.end().key("namespaces").array();
  for (const auto& home : state.homes())
    out.object()
        .member("namespace", home.space())
        .member("home",
                home.datacenter().empty() ? here.name : home.datacenter())
        .member("movingTo", home.heir())
        .end();
  out.end();
  if (conflicts)
    out.member("conflicts", *conflicts);
  write_texts(out, "warnings", warnings_of(here, state, conflicts.value_or(0)));
  out.end();
  return json;
}

std::shared_ptr<prometheus::Collectable> make_metrics(site_ptr here) {
  return std::make_shared<reporting::collector>(std::move(here));
}

} // namespace muster::federation
