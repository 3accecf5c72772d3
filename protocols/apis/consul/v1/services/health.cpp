// Instances with their checks.
#include <algorithm>

#include "actors/core/base/text.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/apis/consul/v1/services/filters.hpp"
#include "protocols/apis/consul/v1/services/selection.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {
namespace health_api {

bool wants_passing(const call& c) {
  const auto given = c.query.find("passing");
  if (!given || given->empty())
    return given.has_value();
  const auto value = filter::read_boolean(*given);
  if (!value)
    refuse(400, "Invalid value for ?passing");
  return *value;
}

/// Returns the service if the response is the same for every such request, and
/// otherwise null.
std::shared_ptr<const catalog::service> asked_plainly(const call& c) {
  for (const auto* narrows :
       {"tag", "filter", "near", "node-meta", "peer", "sg", "sameness-group"})
    if (c.has(narrows))
      return nullptr;
  return service_if_fully_visible(c, c.name);
}

std::string list(call& c, bool in_mesh, bool only_passing) {
  const auto fits = health_filter(c);
  return written([&](json_out& out) {
    out.array();
    for (const auto* each : select_instances(c, in_mesh))
      if ((!only_passing || status_of(*each) == pb::CheckRecord::PASSING)
          && fits(*each))
        write_health(out, *each, c.datacenter());
    out.end();
  });
}

reply service(call& c) {
  const bool only_passing = wants_passing(c);
  const auto plain = asked_plainly(c);
  if (!plain)
    return of_service(c, json_reply(list(c, false, only_passing)));
  const std::size_t slot = only_passing ? 1 : 0;
  auto kept = plain->rendered.find(slot);
  if (!kept)
    kept = plain->rendered.keep(slot, list(c, false, only_passing));
  return of_service(c, {.type = json_type, .kept = std::move(kept)});
}

reply connect(call& c) {
  return of_service(c, json_reply(list(c, true, wants_passing(c))), true);
}

/// `each_check` calls its argument for every check, so that a list of the whole
/// catalog need not hold all records at once.
template <class Source>
reply show(call& c, const Source& each_check) {
  const auto fits = check_filter(c);
  return json_reply(written([&](json_out& out) {
    out.array();
    each_check([&](const pb::CheckRecord& one) {
      if (shows_check(c, one) && fits(one))
        write_check(out, one);
    });
    out.end();
  }));
}

reply node(call& c) {
  const auto bare = select_host(c);
  catalog::check_map all;
  if (bare && c.shows(kind::node, bare->record->name()))
    all = c.merged->with_instances(*bare).checks;
  auto said = show(c, [&all](const auto& add) {
    for (const auto& each : all)
      add(*each.second);
  });
  return of_groups(c, std::move(said), {groups::all_checks});
}

/// Instances that were renamed, and still have a check from before. As in
/// Consul, that check is listed under the former name until it is updated.
std::vector<catalog::instance> formerly_named(call& c, std::string_view name) {
  std::vector<catalog::instance> out;
  const auto has_name = [name](const auto& check) {
    return common::same_letters(check.second->service_name(), name);
  };
  const auto& hosts = c.merged->stored().hosts_with_renamed_services();
  hosts.visit({}, [&](const catalog::host& bare) {
    const auto on = c.merged->with_instances(bare);
    for (const auto& [id, what] : on.renamed_services)
      if (auto one = on.instance_of(what);
          !common::same_letters(what->name(), name)
          && std::ranges::any_of(one.own_checks, has_name)
          && is_wanted(c, *on.record) && c.shows(kind::node, on.record->name()))
        out.push_back(std::move(one));
    return true;
  });
  return out;
}

reply checks(call& c) {
  auto listed = select_instances(c, false);
  const auto name =
      listed.empty() ? c.name : std::string_view(listed.front()->what->name());
  const auto renamed = formerly_named(c, name);
  if (!renamed.empty()) {
    for (const auto& each : renamed)
      listed.push_back(&each);
    std::ranges::stable_sort(listed, {},
                             [](const auto* one) { return one->on->name; });
    sort_near(c, c.get("near"), listed);
  }
  std::vector<const pb::CheckRecord*> all;
  for (const auto* one : listed)
    for (const auto* each : checks_of(*one))
      if (common::same_letters(each->service_name(), name))
        all.push_back(each);
  // Sort by ID within each node; the nodes may be ordered by `near`.
  for (auto first = all.begin(); first != all.end();) {
    const auto last = std::find_if(first, all.end(), [&](const auto* each) {
      return each->host() != (*first)->host();
    });
    first = std::ranges::sort(first, last, {}, &pb::CheckRecord::id);
  }
  auto said = of_service(c, show(c, [&all](const auto& add) {
                           for (const auto* each : all)
                             add(*each);
                         }));
  // Checks of renamed instances do not move the index of their former name. The
  // caller may have listed some if its index is greater or the name is gone.
  const auto known = parse_number<std::uint64_t>(c.get("index")).value_or(0);
  if (!renamed.empty() || known > said.index || (known != 0 && listed.empty()))
    return std::move(said)
        .of(*c.stored, groups::all_checks)
        .when(renamed.empty() ? wait_end::other_body : wait_end::greater_index);
  return std::move(said).when(wait_end::other_body);
}

reply state(call& c) {
  const auto wanted = c.named("Missing check state");
  const auto among = wanted == "any" || wanted == "passing"
                         ? catalog::instance_filter::all
                         : catalog::instance_filter::unhealthy;
  auto said = show(c, [&](const auto& add) {
    const auto add_checks = [&](const catalog::host& bare) {
      const auto on = c.merged->with_instances(bare, among);
      for (const auto& each : on.checks)
        if (wanted == "any" || wanted == status_text(each.second->status()))
          add(*each.second);
    };
    visit_selected_hosts(c, add_checks, among);
  });
  return of_groups(c, std::move(said), {groups::all_checks});
}

constexpr auto read = reads(kind::service);
constexpr unsigned query = blocks | discovers | scoped;
constexpr endpoint table[] = {
    {"GET", "/v1/health/service/{service...}", service, read, query},
    {"GET", "/v1/health/connect/{service...}", connect, read, query},
    {"GET", "/v1/health/checks/{service...}", checks, read, query},
    {"GET", "/v1/health/node/{node...}", node, reads(kind::node), query},
    {"GET", "/v1/health/state/{state...}", state, reads(kind::node), query},
};

} // namespace health_api
} // namespace

endpoint_list health_endpoints() {
  return health_api::table;
}

} // namespace muster::consul::v1
