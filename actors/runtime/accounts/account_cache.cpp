#include "actors/runtime/accounts/account_cache.hpp"

#include <memory>

#include <caf/actor_system.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/accounts/table_snapshot.hpp"
#include "actors/core/model/accounts/domain.hpp"
#include "actors/runtime/base/row_follower.hpp"

namespace muster::runtime {

namespace {

using accounts_impl =
    api::account_cache_actor::extend<caf::reacts_to<model::event>,
                                     caf::reacts_to<follower_tick>>;

struct kept_accounts {
  using domain = model::account_domain;
  using table_snapshot = accounts::table_snapshot;
  static constexpr const char* what = "accounts";

  static pb::RowsRead& question(pb::Query& in) {
    return *in.mutable_account_rows();
  }
  static const pb::Rows& rows(const pb::Answer& in) {
    return in.account_rows();
  }
  static void show(node_context& node, const table_snapshot& now,
                   const pb::Rows*) {
    node.account_snapshot = std::make_shared<const table_snapshot>(now);
    if (node.accounts_ready)
      node.accounts_ready();
  }
};

struct account_cache : row_follower<kept_accounts, accounts_impl::pointer> {
  static constexpr const char* actor_name = "account_keeper";
  using row_follower::row_follower;
};

accounts_impl::behavior_type
run_account_cache(accounts_impl::stateful_pointer<holder<account_cache>> self,
                  node_context* node) {
  auto& s = self->state.it.emplace(self, *node);
  drop_unexpected(self);
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  return {
      [&s](const api::change_accounts& m) {
        return s.change(m.meta, m.command);
      },
      [&s](const model::event& e) { s.on_event(e); },
      [&s](const follower_tick& m) { s.on_follower_tick(m); },
  };
}

} // namespace

api::account_cache_actor spawn_account_cache(caf::actor_system& system,
                                             node_context& node) {
  return system.spawn(run_account_cache, &node);
}

} // namespace muster::runtime
