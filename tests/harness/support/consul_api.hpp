#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/model/consul/domain.hpp"
#include "protocols/apis/consul/v1/endpoints.hpp"
#include "tests/harness/support/logged_catalog.hpp"

namespace muster::test {

/// Consul's handlers over tables in memory, with a clock that tests set.
struct consul_api : logged_catalog {
  using reply = consul::v1::reply;

  consul::v1::api_context api_context;
  std::string from = "127.0.0.1";
  std::string secret;
  /// Runs once between a handler's decision and its change, like a request
  /// through another node. A change that it aborts is not retried.
  std::function<void()> meanwhile;
  /// Stores records as version 0.2.0 did, without building their indexes.
  bool writes_old_data = false;

  /// `pattern` is the front of a route's; `target` what fills it, and a query.
  reply ask(std::string_view method, std::string_view pattern,
            std::string_view target = {}, std::string_view body = {}) {
    const auto all = consul::v1::endpoints();
    const auto found = std::ranges::find_if(all, [&](const auto& one) {
      return one.method == method
             && one.pattern.substr(0, one.pattern.find('{')) == pattern;
    });
    return found == all.end() ? reply{.status = 0} : ask(*found, target, body);
  }

  reply ask(const consul::v1::endpoint& to, std::string_view target,
            std::string_view body) {
    common::params query;
    consul::v1::call c{api_context, query};
    const auto name = target.substr(0, target.find('?'));
    if (!query.parse(target.substr(std::min(name.size() + 1, target.size()))))
      return {.status = 400};
    c.name = to.pattern.contains('{') ? name : "";
    c.body = body;
    c.from = from;
    c.secret = secret;
    c.now = now;
    c.stored = table_snapshot;
    c.merged = muster::catalog::as_merged(table_snapshot);
    c.cluster = [] {
      const node_id self{1};
      return consul::v1::cluster_view{
          cluster::alone({.id = self, .host = "127.0.0.1"}), self, {self}};
    };
    auto said = dispatch(to, c);
    if (const auto other = std::exchange(meanwhile, nullptr))
      other();
    while (said.then) {
      const auto done = carry_out(said);
      c.stored = table_snapshot;
      c.merged = muster::catalog::as_merged(table_snapshot);
      said = consul::v1::run([&] { return said.then(c, done); });
    }
    if (said.kept)
      said.body = *said.kept;
    return said;
  }

private:
  consul::v1::outcome carry_out(const reply& said) {
    if (const auto* what = std::get_if<pb::CatalogChange>(&said.effect)) {
      const auto done = change(*what);
      return {done.code, done.message, done.existed, done.data};
    }
    if (const auto* what =
            std::get_if<consul::v1::record_write>(&said.effect)) {
      pb::Command command;
      model::pack(model::consul_domain::number, what->command, command);
      const auto done =
          writes_old_data ? change(what->preview) : commit(std::move(command));
      return {done.code, done.message, done.existed, done.data};
    }
    const auto* work = std::get_if<consul::v1::slow_work>(&said.effect);
    if (!work)
      return {errc::unavailable, "there is no cluster"};
    const auto made = (*work)();
    if (!made)
      return {made.error().code, made.error().message};
    return {.data = *made};
  }
};

} // namespace muster::test
