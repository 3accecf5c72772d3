#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "protocols/apis/consul/dns/catalog.hpp"
#include "protocols/apis/consul/http/effects.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/base/metrics/metrics.hpp"

namespace muster::consul {

/// Warns while ACLs turn service queries into NXDOMAIN, which a DNS client
/// cannot tell from absence. It sees the queries as an empty catalog of the
/// zone, so a cluster that does not use this domain needs no token.
class dns_token_monitor final : public catalog {
public:
  dns_token_monitor(const api::node& node,
                    std::shared_ptr<const v1::api_context> context,
                    std::shared_ptr<const catalog> monitored)
      : node_(node), context_(std::move(context)),
        monitored_(std::move(monitored)) {}

  void add_warnings(std::vector<common::warning>& to) const {
    if (current_second() >= warns_until_.load())
      return;
    if (const auto problem = token_problem(); !problem.empty())
      to.push_back({"dns_token_unusable",
                    "member " + node_.members()->own().address()
                        + " returns NXDOMAIN for Consul services, because "
                        + problem
                        + ". The token in consul.acl.tokens.dns must exist, "
                          "and have the templated policy builtin/dns"});
  }

  std::shared_ptr<const instance_list>
  service(std::string_view name) const override {
    // Writing once per second keeps the threads from competing for this value.
    if (const auto until = current_second() + warning_lifetime;
        warns_until_.load() != until)
      warns_until_ = until;
    if (!has_resolved_ && monitored_->service(name))
      has_resolved_ = true;
    return nullptr;
  }
  std::optional<listed_node> node(std::string_view /*name*/) const override {
    return std::nullopt;
  }
  std::optional<listed_node>
  node_at(const ip_address& /*address*/) const override {
    return std::nullopt;
  }
  std::vector<std::string>
  services_at(const ip_address& /*address*/) const override {
    return {};
  }

private:
  /// Shorter than the alert's delay, so that one stray query pages nobody.
  static constexpr std::chrono::seconds warning_lifetime{300};

  std::chrono::seconds current_second() const {
    return std::chrono::floor<std::chrono::seconds>(
        node_.time().steady().time_since_epoch());
  }

  /// Empty if the token is usable.
  std::string token_problem() const {
    const common::params none;
    v1::call call{*context_, none};
    refresh(call, node_);
    if (!call.stored)
      return {};
    const auto secret = context_->dns_token.load();
    const bool is_set = secret && !secret->empty();
    try {
      call.who = v1::resolve_token(call, is_set ? *secret : std::string());
    } catch (const v1::refused&) {
      call.who = nullptr;
    }
    // A token that has resolved a service is restricted on purpose.
    if ((call.who && has_resolved_)
        || (call.may(access::action::read, acl::kind::service)
            && call.may(access::action::read, acl::kind::node)))
      return {};
    if (!is_set)
      return "it has no DNS token";
    return call.who ? "its DNS token cannot read services and nodes"
                    : "its DNS token does not exist or has expired";
  }

  const api::node& node_;
  const std::shared_ptr<const v1::api_context> context_;
  const std::shared_ptr<const catalog> monitored_;
  mutable std::atomic<std::chrono::seconds> warns_until_{};
  mutable std::atomic<bool> has_resolved_{false};
};

} // namespace muster::consul
