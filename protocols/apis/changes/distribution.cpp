#include "protocols/apis/changes/distribution.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/apis/changes/approvers.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::changes {

namespace {
namespace copying {

using boost::asio::awaitable;
using frontend::consistency;
using model::policy_domain;
namespace policies = model::policies;
namespace wire = pb::policies;

/// Held copies appear in the status within this time.
constexpr milliseconds comparison_interval{5'000};

/// What one partition has.
struct partition_stamps {
  result<void> outcome;
  std::map<std::string, wire::Stamp> by_key;
  std::vector<wire::Scope> held_in;
};
using cluster_stamps = std::vector<partition_stamps>;

frontend::store store_of(api::node& node, std::size_t partition) {
  return {node, api::request_meta{}, partition_id{partition}};
}

/// A stale read is safe: it only causes a copy that is ignored.
awaitable<result<void>> read_stamps(api::node& node, std::size_t partition,
                                    partition_stamps& into) {
  wire::Read query;
  query.set_stamps(true);
  const auto client = store_of(node, partition);
  const auto found =
      co_await client.read<policy_domain>(query, consistency::local);
  MUSTER_CO_TRY(found);
  for (const auto& stamp : found->stamps())
    into.by_key[policies::scope_key(stamp.scope())] = stamp;
  into.held_in.assign(found->held_in().begin(), found->held_in().end());
  co_return result<void>{};
}

awaitable<cluster_stamps> read_all_stamps(api::node& node) {
  cluster_stamps out(node.facts().partitions + 1);
  const common::numbered_step read = [&](std::size_t at) {
    return read_stamps(node, at, out[at]);
  };
  auto outcomes = co_await common::run_all(out.size(), read);
  for (std::size_t at = 0; at < out.size(); ++at)
    out[at].outcome = std::move(outcomes[at]);
  co_return out;
}

wire::Stamp stamp_in(const partition_stamps& of, const std::string& key) {
  const auto found = of.by_key.find(key);
  return found == of.by_key.end() ? wire::Stamp{} : found->second;
}

awaitable<result<void>> send_change(api::node& node, std::size_t partition,
                                    const wire::Change& change) {
  const auto client = store_of(node, partition);
  MUSTER_CO_TRY(co_await client.write<policy_domain>(change));
  co_return result<void>{};
}

awaitable<result<void>> copy_to(api::node& node, std::size_t source,
                                const wire::Scope& scope,
                                const std::vector<std::size_t>& targets) {
  wire::Read query;
  *query.mutable_policy() = scope;
  const auto client = store_of(node, source);
  const auto found =
      co_await client.read<policy_domain>(query, consistency::linearizable);
  MUSTER_CO_TRY(found);
  wire::Change change;
  *change.mutable_copy() = found->policy();
  const common::numbered_step send = [&](std::size_t at) {
    return send_change(node, targets[at], change);
  };
  const auto outcomes = co_await common::run_all(targets.size(), send);
  for (const auto& done : outcomes)
    MUSTER_CO_TRY(done);
  co_return result<void>{};
}

awaitable<result<void>> reconcile(api::node& node, const cluster_stamps& all,
                                  const std::string& key) {
  MUSTER_CO_TRY(all.front().outcome);
  std::size_t source = 0;
  for (std::size_t at = 1; at < all.size(); ++at)
    if (stamp_in(all[at], key).revision()
        > stamp_in(all[source], key).revision())
      source = at;
  const auto newest = stamp_in(all[source], key);
  if (!policies::is_distributed(newest.scope()))
    co_return result<void>{};
  std::vector<std::size_t> behind;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const auto revision = stamp_in(all[at], key).revision();
    // The partitions forget old removals at different times.
    const bool has_forgotten =
        revision == 0 && newest.is_removed() && !newest.is_pending();
    if (all[at].outcome && revision < newest.revision() && !has_forgotten)
      behind.push_back(at);
  }
  if (!behind.empty()) {
    MUSTER_CO_TRY(co_await copy_to(node, source, newest.scope(), behind));
  }
  if (source == 0 && !newest.is_pending())
    co_return result<void>{};
  for (const auto& partition : all)
    MUSTER_CO_TRY(partition.outcome);
  wire::Change change;
  *change.mutable_distributed() = newest;
  co_return co_await send_change(node, 0, change);
}

common::warning pending_warning(const wire::Scope& scope, const error& why) {
  if (scope.api() == wire::Scope::CLUSTER)
    return {"policy_pending",
            "not all partitions have the latest change to the webhooks: "
                + why.message + ". Muster keeps trying"};
  return {"policy_pending",
          "not all partitions have the latest change to the policy of "
              + policies::scope_in_words(scope) + ": " + why.message
              + ". Muster keeps trying; see `musterctl policy list`"};
}

common::warning held_warning(const wire::Scope& scope) {
  return {"policy_holds_configs",
          "the policy of " + policies::scope_in_words(scope)
              + " keeps a copy or a scheduled release from its clients; see "
                "`musterctl policy check "
              + policies::scope_as_flag(scope) + '`'};
}

} // namespace copying
} // namespace

boost::asio::awaitable<result<void>> distribute(api::node& node,
                                                pb::policies::Scope scope) {
  if (!model::policies::is_distributed(scope))
    co_return result<void>{};
  const auto all = co_await copying::read_all_stamps(node);
  const auto key = model::policies::scope_key(scope);
  co_return co_await copying::reconcile(node, all, key);
}

distribution_job::distribution_job(frontend::job_context context,
                                   bool has_accounts)
    : has_accounts_(has_accounts),
      job_(context, {.name = "policy-distribution",
                     .scope = jobs::scope::leader,
                     .tables = {model::policies::stamp_table::id}}) {}

void distribution_job::start() {
  job_.start([self = shared_from_this()](frontend::job_round& round) {
    return self->run_round(round);
  });
}

void distribution_job::add_warnings(std::vector<common::warning>& to) const {
  if (job_.leads())
    for (auto& one : warnings_.load())
      to.push_back(std::move(one));
}

boost::asio::awaitable<void> distribution_job::check_approvers(
    api::node& node, const std::map<std::string, pb::policies::Stamp>& stamps,
    std::vector<common::warning>& to) {
  using namespace copying;
  std::erase_if(rules_, [&stamps](const auto& entry) {
    const auto now = stamps.find(entry.first);
    return now == stamps.end()
           || now->second.revision() != entry.second.stamp().revision();
  });
  std::optional<approver_count> approvers;
  const api::request_meta meta;
  const common::call_scope by{node, meta};
  for (const auto& entry : stamps) {
    const auto& scope = entry.second.scope();
    if (!rules_.contains(entry.first)) {
      const auto policy = co_await frontend::local_policy(by, scope);
      if (!policy)
        continue;
      *rules_[entry.first].mutable_stamp() = policy->stamp();
      *rules_[entry.first].mutable_approval() = policy->approval();
    }
    const auto& rule = rules_[entry.first].approval();
    if (rule.count() == 0)
      continue;
    if (!approvers)
      approvers.emplace(node, has_accounts_);
    if (const auto shortage = approvers->shortage_for(rule); !shortage.empty())
      to.push_back({"policy_lacks_approvers",
                    "in " + policies::scope_in_words(scope) + ", " + shortage});
  }
}

boost::asio::awaitable<bool>
distribution_job::run_round(frontend::job_round& round) {
  using namespace copying;
  auto& node = round.node();
  // Older members do not know the query, and cannot have a policy.
  if (!frontend::is_upgrade_complete(node, policy_domain::command_set)) {
    round.wake_after(comparison_interval);
    co_return true;
  }
  const auto all = co_await read_all_stamps(node);
  if (!all.front().outcome) {
    round.wake_after(comparison_interval);
    co_return true;
  }
  std::map<std::string, wire::Scope> scopes;
  std::map<std::string, wire::Scope> holding;
  bool is_idle = true;
  for (const auto& partition : all) {
    is_idle = is_idle && partition.outcome.has_value();
    for (const auto& scope : partition.held_in)
      holding[policies::scope_key(scope)] = scope;
    for (const auto& [key, stamp] : partition.by_key) {
      scopes[key] = stamp.scope();
      is_idle = is_idle && stamp.is_removed();
    }
  }
  std::vector<common::warning> warnings;
  for (const auto& entry : scopes) {
    const auto done = co_await reconcile(node, all, entry.first);
    if (!done)
      warnings.push_back(pending_warning(entry.second, done.error()));
    if (round.is_superseded())
      co_return true;
  }
  const bool succeeded = warnings.empty();
  for (const auto& [key, scope] : holding)
    warnings.push_back(held_warning(scope));
  co_await check_approvers(node, all.front().by_key, warnings);
  warnings_.store(std::move(warnings));
  if (!is_idle)
    round.wake_after(comparison_interval);
  co_return succeeded;
}

} // namespace muster::changes
