#include "protocols/apis/nacos/naming/explain_route.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/ip_ranges.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/service_sources.hpp"
#include "actors/core/naming/explanation.hpp"
#include "actors/core/naming/override_lifetime.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/naming/probe_routes.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/module/delivery.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::nacos {

namespace {
namespace explaining_instances {

using common::json_out;
template <class T>
using async = boost::asio::awaitable<result<T>>;

constexpr std::size_t instances_max = 20;
constexpr std::size_t near_matches_max = 10;
constexpr std::size_t text_bytes_max = 1'024;

struct question {
  service_key service;
  std::string ip;
  std::uint16_t port = 0; ///< 0: any
  std::string clusters;
  /// Consul's ACLs can hide its checks from a caller that Nacos admits.
  bool sees_catalog = false;
  std::optional<ip_ranges::address> numeric = ip_ranges::address_of(ip);

  bool names(std::string_view address, std::uint32_t own_port) const {
    return has_address(address) && (port == 0 || own_port == port);
  }
  /// An IPv6 address has several spellings.
  bool has_address(std::string_view address) const {
    return address == ip
           || (numeric && address.contains(':')
               && ip_ranges::address_of(address) == numeric);
  }
};

result<question> read_question(common::context& call) {
  const auto& params = call.request.params();
  for (const auto* name : {"namespace", "group", "service", "ip", "clusters"})
    if (params.get(name).size() > text_bytes_max)
      return fail(errc::invalid_argument,
                  std::string(name) + " must have at most 1024 bytes");
  const auto text = [&params](const char* name, std::string_view if_blank) {
    const auto value = common::trim(params.get(name));
    return std::string(value.empty() ? if_blank : value);
  };
  const auto port = parse_number<std::uint16_t>(text("port", "0"));
  question asked{{text("namespace", "public"), text("group", "DEFAULT_GROUP"),
                  text("service", "")},
                 text("ip", ""),
                 port.value_or(0),
                 text("clusters", "")};
  if (asked.service.service.empty() || asked.ip.empty() || !port)
    return fail(errc::invalid_argument,
                "pass service and ip; port is optional, and at most 65535");
  call.admission->is_checked = true;
  const auto& caller = call.request.caller;
  if (!is_readable(caller, naming_type, asked.service.view()))
    return fail(errc::permission_denied,
                "no permission to read "
                    + resource_name(naming_type, asked.service.view()));
  asked.sees_catalog = access::may_everything(caller)
                       && call.dependencies<explain_dependencies>()
                              .all_data(call.request)
                              .has_value();
  return asked;
}

/// Consul's catalog has the services of the default namespace.
std::vector<catalog::instance> catalog_instances(const api::node& node,
                                                 const question& asked) {
  std::vector<catalog::instance> found;
  const auto snapshot = node.catalog();
  const auto service = snapshot && asked.service.space == "public"
                           ? snapshot->find_service(
                               catalog::name_in_catalog(asked.service.view()))
                           : nullptr;
  if (service)
    for (const auto& instance : service->instances)
      if (found.size() < instances_max
          && (asked.names(catalog::ip_of(instance), instance.what->port())
              || asked.names(instance.what->address(), instance.what->port())))
        found.push_back(instance);
  return found;
}

std::string id_of(const catalog::instance& instance) {
  return instance.on->record->name() + '/' + instance.what->id();
}

void add_findings(const std::vector<naming::finding>& findings, json_out& out) {
  out.key("findings").array();
  for (const auto& finding : findings)
    out.object()
        .member("code", finding.code)
        .member("text", finding.text)
        .end();
  out.end();
}

/// The output of a failed check ends with the members that probed it.
void add_checks(const catalog::instance& instance, json_out& out) {
  out.key("checks").array();
  for (const auto* check : catalog::checks_of(instance))
    out.object()
        .member("id", check->id())
        .member("type", check->type())
        .member("status",
                ascii::lower(pb::CheckRecord::Status_Name(check->status())))
        .member("output",
                check->output().empty() ? check->notes() : check->output())
        .end();
  out.end();
}

void add_consul(bool is_listed, bool is_passing, json_out& out) {
  out.key("consul")
      .object()
      .member("isListed", is_listed)
      .member("takesTraffic", is_listed && is_passing)
      .end();
}

/// `host` is the same instance in its service, if that lists it.
void add_consul(const catalog::instance& stored, const naming::hosted_ptr& host,
                json_out& out) {
  const bool is_taken_out =
      host && catalog::is_overridden(*host)
      && !catalog::overridden_instance{&stored, host}.record();
  add_consul(!is_taken_out,
             catalog::status_of(stored) != pb::CheckRecord::CRITICAL, out);
}

naming::finding warning_finding() {
  return {"check_warning",
          "a check has a warning, so Consul clients that ask only for passing "
          "instances do not get it"};
}

naming::finding why_only_in_catalog(const catalog::instance& instance,
                                    const service_key& service) {
  if (!catalog::is_for_services(*instance.what))
    return {"consul_only", "Nacos clients get no proxy, no copy that a sync "
                           "tool has made, and no instance without a port"};
  if (instance.what->name() != catalog::name_in_catalog(service.view()))
    return {"consul_only", "its service is spelled " + instance.what->name()
                               + ", and only Consul ignores the case"};
  if (catalog::parse_catalog_name(instance.what->name()) != service.view())
    return {"consul_only", "Nacos clients must name its group and its service "
                           "separately"};
  return {"consul_only", "another instance has its address and port, and "
                         "Nacos clients get only that one"};
}

void add_override(const pb::OverrideRecord& values, milliseconds by_default,
                  json_out& out) {
  out.key("override").object();
  if (values.has_weight())
    out.member("weight", values.weight());
  if (values.has_enabled())
    out.member("enabled", values.enabled());
  const auto kept =
      naming::override_lifetime(values.keep_seconds(), by_default);
  out.member("hasMetadata", !values.metadata().empty())
      .member("lapsesAfterSecondsAway", kept.count() / 1'000)
      .end();
}

class explainer {
public:
  explainer(common::context& call, question asked)
      : call_(call), parts_(call.dependencies<explain_dependencies>()),
        asked_(std::move(asked)),
        view_(common::view_of(call.node, asked_.service.view())),
        in_catalog_(catalog_instances(call.node, asked_)) {}

  async<std::string> explain() {
    api::load_service load{call_.request.meta, asked_.service};
    const auto stored = co_await common::ask(call_.node.tables(partition_id{0}),
                                             std::move(load));
    MUSTER_CO_TRY(stored);
    std::vector<std::pair<naming::hosted_ptr, naming::standing>> hosts;
    std::function<result<void>()> task = [&]() -> result<void> {
      hosts = find_hosts();
      return {};
    };
    MUSTER_CO_TRY(co_await common::run_on_worker(std::move(task)));
    out_.object().key("instances").array();
    for (const auto& [host, standing] : hosts) {
      add_host(host, standing);
      add_first_override(*stored, [&at = *host->registered](const auto& laid) {
        return laid.ip == at.ip.view() && laid.port == at.port
               && laid.cluster == at.cluster.view();
      });
      MUSTER_CO_TRY(co_await add_probe(*host));
      out_.end();
    }
    const bool is_found = add_catalog_only() || !hosts.empty();
    out_.end().member("hasService", view_ && !view_->hosts.empty());
    // It will apply to the next instance at this address.
    if (!is_found)
      add_first_override(*stored, [this](const auto& laid) {
        return asked_.names(laid.ip, laid.port);
      });
    out_.key("nearMatches").array();
    task = [&]() -> result<void> {
      add_near_matches();
      return {};
    };
    if (!is_found) {
      MUSTER_CO_TRY(co_await common::run_on_worker(std::move(task)));
    }
    out_.end().end();
    co_return std::move(body_);
  }

private:
  void add_first_override(const api::service_state& stored,
                          const auto& is_wanted) {
    if (const auto found = std::ranges::find_if(stored.overrides, is_wanted);
        found != stored.overrides.end())
      add_override(found->values, parts_.nacos->override_kept, out_);
  }

  std::vector<std::pair<naming::hosted_ptr, naming::standing>>
  find_hosts() const {
    std::vector<std::pair<naming::hosted_ptr, naming::standing>> found;
    if (!view_)
      return found;
    const naming::selection wanted{.clusters = asked_.clusters};
    const auto listed = naming::select_with_remote(*view_, wanted);
    // The catalog also knows an instance by its host name.
    const auto is_meant = [this](const naming::hosted_instance& host) {
      return asked_.names(host.shown->ip, host.shown->port)
             || std::ranges::contains(in_catalog_,
                                      std::string_view(host.client_id), id_of);
    };
    for (const auto* hosts : {&view_->hosts, &view_->remote})
      for (const auto& host : *hosts)
        if (found.size() < instances_max && is_meant(*host))
          found.emplace_back(host,
                             naming::standing_of(*view_, wanted, listed, host));
    return found;
  }

  void add_host(const naming::hosted_ptr& hosted, naming::standing standing) {
    const auto& host = *hosted;
    const auto& shown = *host.shown;
    out_.object()
        .member("ip", std::string_view(shown.ip))
        .member("port", shown.port)
        .member("cluster", std::string_view(shown.cluster))
        .member("weight", shown.weight)
        .member("source", naming::source_name(host))
        .member("registrant", std::string_view(host.client_id));
    const auto members = call_.node.members();
    if (const auto* owner =
            host.from ? members->find(host.from->owner.node) : nullptr)
      out_.member("member", owner->address());
    out_.key("nacos")
        .object()
        .member("isListed", standing.is_listed)
        .member("takesTraffic", standing.takes_traffic)
        .end();
    const auto stored =
        std::ranges::find(in_catalog_, std::string_view(host.client_id), id_of);
    if (stored != in_catalog_.end()
            ? catalog::status_of(*stored) == pb::CheckRecord::WARNING
            : catalog::has_warning(shown))
      standing.findings.push_back(warning_finding());
    add_findings(standing.findings, out_);
    if (stored != in_catalog_.end()) {
      add_consul(*stored, hosted, out_);
      if (asked_.sees_catalog)
        add_checks(*stored, out_);
      in_catalog_.erase(stored);
    } else if (asked_.service.space == "public" && !host.is_remote()) {
      add_consul(catalog::is_for_catalog(host), shown.healthy, out_);
    }
  }

  /// Returns whether there are any.
  bool add_catalog_only() {
    if (!asked_.sees_catalog)
      return false;
    for (const auto& instance : in_catalog_) {
      out_.object()
          .member("ip", catalog::ip_of(instance))
          .member("port", instance.what->port())
          .member("source", "consul")
          .member("registrant", id_of(instance));
      out_.key("nacos")
          .object()
          .member("isListed", false)
          .member("takesTraffic", false)
          .end();
      add_findings({why_only_in_catalog(instance, asked_.service)}, out_);
      add_consul(instance, nullptr, out_);
      add_checks(instance, out_);
      out_.end();
    }
    return !in_catalog_.empty();
  }

  async<void> add_probe(const naming::hosted_instance& host) {
    if (!host.is_own() || host.shown->ephemeral)
      co_return result<void>{};
    // The code that finds a cluster's checker expects the Nacos dependencies.
    auto as_nacos = call_;
    as_nacos.parts = parts_.nacos.get();
    const auto probe =
        co_await describe_probe(as_nacos, *parts_.checks, *view_, host);
    MUSTER_CO_TRY(probe);
    out_.member_raw("probe", *probe);
    co_return result<void>{};
  }

  /// The services with a similar name, and the instances at the same address.
  void add_near_matches() {
    const auto& services = call_.node.services();
    std::size_t count = 0;
    for (const auto& space : services.spaces())
      for (const auto& slot : services.in_space(space)) {
        const auto& key = slot->key();
        const bool is_near =
            frontend::is_near_name(asked_.service.service, key.service)
            || key.view()
                   == catalog::parse_catalog_name(asked_.service.service);
        if (!is_near
            || !is_readable(call_.request.caller, naming_type, key.view()))
          continue;
        const auto view = slot->view();
        for (const auto& host : view->hosts)
          if (asked_.has_address(host->shown->ip) && count++ < near_matches_max)
            out_.object()
                .member("namespace", key.space)
                .member("group", key.group)
                .member("service", key.service)
                .member("ip", std::string_view(host->shown->ip))
                .member("port", host->shown->port)
                .end();
      }
  }

  common::context& call_;
  const explain_dependencies& parts_;
  const question asked_;
  const naming::service_view_ptr view_;
  /// Those that have not been described yet.
  std::vector<catalog::instance> in_catalog_;
  std::string body_;
  json_out out_{body_};
};

async<std::string> explain(common::context& call) {
  auto asked = read_question(call);
  MUSTER_CO_TRY(asked);
  explainer answering(call, std::move(*asked));
  co_return co_await answering.explain();
}

constexpr common::route rows[] = {{.verb = http::method::get,
                                   .pattern = "/v1/explain/instance",
                                   .needs = {.where = common::scope::accounts,
                                             .what = common::action::read,
                                             .of = common::resource::identity,
                                             .fixed_name = "explain",
                                             .checked_in_handler = true},
                                   .call = &frontend::json_handler<explain>}};

} // namespace explaining_instances
} // namespace

common::product
explain_product(std::shared_ptr<const explain_dependencies> dependencies) {
  return {.name = "explain",
          .context_path = "/muster",
          .routes = explaining_instances::rows,
          .parts = std::move(dependencies)};
}

} // namespace muster::nacos
