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
    api::account_keeper_actor::extend<caf::reacts_to<model::event>,
                                      caf::reacts_to<keeper_turn>>;

struct kept_accounts {
  using domain = model::account_domain;
  using book = accounts::book;
  static constexpr const char* what = "accounts";

  static pb::RowsRead& question(pb::Query& in) {
    return *in.mutable_account_rows();
  }
  static const pb::Rows& rows(const pb::Answer& in) {
    return in.account_rows();
  }
  static void show(node_context& node, const book& now, const pb::Rows*) {
    node.account_book = std::make_shared<const book>(now);
    if (node.accounts_ready)
      node.accounts_ready();
  }
};

struct account_keeper : row_keeper<kept_accounts, accounts_impl::pointer> {
  static constexpr const char* actor_name = "account_keeper";
  using row_keeper::row_keeper;
};

accounts_impl::behavior_type
run_account_keeper(accounts_impl::stateful_pointer<holder<account_keeper>> self,
                   node_context* node) {
  auto& s = self->state.it.emplace(self, *node);
  drop_unexpected(self);
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  return {
      [&s](const api::change_accounts& m) {
        return s.change(m.meta, m.command);
      },
      [&s](const model::event& e) { s.on_event(e); },
      [&s](const keeper_turn& m) { s.on_turn(m); },
  };
}

} // namespace

api::account_keeper_actor spawn_account_keeper(caf::actor_system& system,
                                               node_context& node) {
  return system.spawn(run_account_keeper, &node);
}

} // namespace muster::runtime
