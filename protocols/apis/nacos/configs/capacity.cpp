#include "protocols/apis/nacos/configs/capacity.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/model/check.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/quota/domain.hpp"
#include "protocols/base/async/ask_each.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::nacos::configs {

namespace {

constexpr auto quota_number = model::quota_domain::number;

bool is_cluster(const pb::CapacityName& of) {
  return !of.is_namespace() && of.name().empty();
}

/// A capacity as stored. A limit of 0 is unset.
struct bound {
  pb::CapacityName of;
  pb::CapacityRecord limits;
};

awaitable<result<bound>> read_bound(common::call_scope by, bool is_namespace,
                                    std::string_view name) {
  bound out;
  out.of.set_is_namespace(is_namespace);
  out.of.set_name(std::string(name));
  question what;
  what.set_kind(question::CAPACITY);
  *what.mutable_capacity() = out.of;
  const auto found = co_await run_config_query(by, what);
  MUSTER_CO_TRY(found);
  if (!found->rows().empty())
    out.limits = found->rows(0).group_capacity();
  co_return out;
}

void add_defaults(bound& to, const capacity_rules& rules) {
  pb::CapacityRecord all;
  // By default, only the cluster's quota limits the public namespace.
  if (is_cluster(to.of)
      || (to.of.is_namespace() && to.of.name() == public_namespace))
    all.set_quota(rules.cluster_quota);
  else
    all.set_quota(to.of.is_namespace() ? rules.namespace_quota
                                       : rules.group_quota);
  all.set_max_size(rules.bytes_max);
  all.set_max_aggr_count(rules.parts_max);
  all.set_max_aggr_size(rules.part_bytes_max);
  all.MergeFrom(to.limits);
  to.limits = std::move(all);
}

/// Returns the capacities that apply to a config, widest first. Each inherits
/// its unset sizes from the previous one.
awaitable<result<std::vector<bound>>>
bounds_of(common::call_scope by, key_view key, const capacity_rules& rules) {
  std::vector<std::pair<bool, std::string_view>> names;
  names.emplace_back(false, "");
  names.emplace_back(true, key.space);
  if (key.space == public_namespace)
    names.emplace_back(false, key.group);
  std::vector<bound> out;
  auto wider = rules;
  for (const auto& name : names) {
    auto one = co_await read_bound(by, name.first, name.second);
    MUSTER_CO_TRY(one);
    add_defaults(*one, wider);
    const auto& limits = one->limits;
    if (out.empty())
      wider.cluster_quota = static_cast<std::uint32_t>(limits.quota());
    wider.bytes_max = static_cast<std::uint32_t>(limits.max_size());
    wider.parts_max = static_cast<std::uint32_t>(limits.max_aggr_count());
    wider.part_bytes_max = static_cast<std::uint32_t>(limits.max_aggr_size());
    out.push_back(std::move(*one));
  }
  co_return out;
}

/// Adds up the usage in the partitions from `first` on.
awaitable<result<pb::QuotaUsage>>
query_usage(common::call_scope by, key_view key, std::uint64_t first) {
  pb::QuotaQuery wanted;
  wanted.set_space(std::string(key.space));
  wanted.set_group(std::string(key.group));
  wanted.set_data_id(std::string(key.name));
  std::vector<api::state_actor> tables;
  for (auto p = first; p <= by.node.facts().partitions; ++p)
    tables.push_back(by.node.tables(partition_id{p}));
  const auto make = [&](std::size_t i) {
    api::query out{by.meta, partition_id{first + i}, {}};
    model::pack(quota_number, wanted, out.what);
    return out;
  };
  for (;;) {
    const auto answers = co_await common::ask_each(tables, make);
    pb::QuotaUsage sum;
    for (const auto& one : answers) {
      MUSTER_CO_TRY(one);
      const auto part = model::unpack<pb::QuotaUsage>(quota_number, *one->what);
      if (!part)
        co_return fail(errc::internal, "cannot parse the usage of a quota");
      model::quota::add_usage(sum, *part);
    }
    if (!sum.is_unfinished())
      co_return sum;
    MUSTER_CO_TRY(check_time(by));
  }
}

/// Includes every write that was acknowledged before the call.
awaitable<result<pb::QuotaUsage>> current_usage(common::call_scope by,
                                                key_view key) {
  std::vector<api::replica_actor> replicas;
  for (std::uint64_t p = 1; p <= by.node.facts().partitions; ++p)
    replicas.push_back(by.node.replica(partition_id{p}));
  const auto make = [&](std::size_t) { return api::read_barrier{by.meta}; };
  const auto reached = co_await common::ask_each(std::move(replicas), make);
  for (const auto& one : reached)
    MUSTER_CO_TRY(one);
  co_return co_await query_usage(by, key, 1);
}

std::unexpected<error> over(const capacity_fault& what, std::uint64_t limit) {
  return fail(errc::failed_precondition,
              std::string(what.text) + ": at most " + std::to_string(limit),
              what.reason);
}

std::unexpected<error> over(model::quota::scope full,
                            const model::quota::limits& quotas) {
  constexpr std::array faults{over_cluster, over_namespace, over_group};
  const auto i = static_cast<std::size_t>(full);
  return over(faults.at(i), quotas.at(i));
}

awaitable<result<model::outcome>> propose_quota(common::call_scope by,
                                                const pb::QuotaChange& what) {
  const auto partition =
      model::config_partition(what.key().namespace_id(), what.key().group(),
                              by.node.facts().partitions);
  return frontend::store(by.node, by.meta, partition)
      .write<model::quota_domain>(what);
}

awaitable<result<model::outcome>> release_ticket(common::call_scope by,
                                                 const pb::ConfigKey& key,
                                                 std::uint64_t ticket) {
  pb::QuotaChange what;
  *what.mutable_key() = key;
  what.set_ticket(ticket);
  what.set_release(true);
  return propose_quota(by, what);
}

/// Makes `write` fit the quotas. Its ticket is set as soon as a slot is
/// reserved, so that the caller can release the slot after an error.
awaitable<result<void>> acquire_slot(common::call_scope by, key_view key,
                                     const model::quota::limits& quotas,
                                     pb::QuotaChange& write) {
  for (;;) {
    MUSTER_CO_TRY(check_time(by));
    const auto usage = co_await current_usage(by, key);
    MUSTER_CO_TRY(usage);
    if (usage->exists()) {
      // The quotas were not checked, so the write must not be able to create.
      if (write.ticket() != 0)
        std::ignore = co_await release_ticket(by, write.key(), write.ticket());
      write.set_ticket(0);
      co_return result<void>{};
    }
    const auto next = model::quota::decide(quotas, *usage, write.key(),
                                           to_unix_ms(by.node.time().wall()));
    if (next.full)
      co_return over(*next.full, quotas);
    if (write.ticket() == 0) {
      pb::QuotaChange reserve;
      *reserve.mutable_key() = write.key();
      reserve.set_reserve(true);
      const auto reserved = co_await propose_quota(by, reserve);
      MUSTER_CO_TRY(reserved);
      write.set_ticket(reserved->id);
      continue;
    }
    if (next.to_release.empty())
      co_return result<void>{};
    for (const auto& one : next.to_release) {
      MUSTER_CO_TRY(co_await release_ticket(by, one.key(), one.ticket()));
    }
  }
}

model::quota::limits quotas_in(const std::vector<bound>& bounds) {
  model::quota::limits out;
  for (const auto& each : bounds)
    out.push_back(each.limits.quota());
  return out;
}

awaitable<result<model::outcome>>
write_within_quotas(common::call_scope by, key_view key,
                    const std::vector<bound>& bounds, pb::QuotaChange write) {
  const auto quotas = quotas_in(bounds);
  const auto config = co_await common::load_config(by, key);
  MUSTER_CO_TRY(config);
  set_key(*write.mutable_key(), key);
  for (bool exists = *config != nullptr && (*config)->formal;; exists = false) {
    write.set_ticket(0);
    if (!exists) {
      const auto fits = co_await acquire_slot(by, key, quotas, write);
      if (!fits) {
        // If this fails too, the reservation expires.
        if (write.ticket() != 0)
          std::ignore =
              co_await release_ticket(by, write.key(), write.ticket());
        co_return std::unexpected(fits.error());
      }
    }
    auto done = co_await propose_quota(by, write);
    // A policy discards all that the command did, including this release.
    if (!done && done.error().reason == error_reason::policy_violation
        && write.ticket() != 0)
      std::ignore = co_await release_ticket(by, write.key(), write.ticket());
    // The config was just removed, or an earlier writer has taken the slot.
    if (done || done.error().code != errc::not_found)
      co_return done;
  }
}

} // namespace

awaitable<result<pb::CapacityRecord>> capacity_of(common::call_scope by,
                                                  const pb::CapacityName& of,
                                                  const capacity_rules& rules) {
  key_view example{public_namespace, default_group, {}};
  if (of.is_namespace())
    example.space = of.name();
  else if (!is_cluster(of))
    example.group = of.name();
  const auto bounds = co_await bounds_of(by, example, rules);
  MUSTER_CO_TRY(bounds);
  const auto usage = co_await query_usage(by, example, 1);
  MUSTER_CO_TRY(usage);
  auto out = std::ranges::find_if(*bounds, [&of](const bound& each) {
               return each.of.is_namespace() == of.is_namespace()
                      && each.of.name() == of.name();
             })->limits;
  if (of.is_namespace())
    out.set_usage(usage->in_namespace());
  else
    out.set_usage(is_cluster(of) ? usage->in_cluster() : usage->in_group());
  co_return out;
}

awaitable<result<model::outcome>>
publish_within_capacity(common::call_scope by, key_view key,
                        std::shared_ptr<const pb::Command> command,
                        const capacity_rules& rules) {
  if (!is_enforced(rules))
    co_return co_await common::change_config(by, key, std::move(command));
  const auto bounds = co_await bounds_of(by, key, rules);
  MUSTER_CO_TRY(bounds);
  const bool is_gray = command->has_gray_publish();
  const auto bytes = is_gray ? command->gray_publish().content().size()
                             : command->config_publish().content().size();
  if (const auto most = bounds->back().limits.max_size(); bytes > most)
    co_return over(over_size, most);
  if (is_gray)
    co_return co_await common::change_config(by, key, std::move(command));
  MUSTER_CO_TRY(model::check_command(*command));
  pb::QuotaChange write;
  *write.mutable_publish() = command->config_publish();
  co_return co_await write_within_quotas(by, key, *bounds, std::move(write));
}

awaitable<result<model::outcome>>
change_part_within_capacity(common::call_scope by, key_view key,
                            pb::ConfigChange update,
                            const capacity_rules& rules) {
  auto& part = *update.mutable_part();
  part.set_parts_max(rules.parts_max);
  if (!is_enforced(rules) || !part.has_content())
    co_return co_await change(by, update);
  const auto bounds = co_await bounds_of(by, key, rules);
  MUSTER_CO_TRY(bounds);
  const auto& nearest = bounds->back().limits;
  if (part.content().size() > nearest.max_aggr_size())
    co_return over(over_size, nearest.max_aggr_size());
  part.set_parts_max(nearest.max_aggr_count());
  pb::Command plain;
  plain.set_time_ms(to_unix_ms(by.node.time().wall()));
  model::pack(model::config_admin_domain::number, update, plain);
  MUSTER_CO_TRY(model::check_command(plain));
  pb::QuotaChange write;
  *write.mutable_part() = std::move(update);
  co_return co_await write_within_quotas(by, key, *bounds, std::move(write));
}

awaitable<result<void>> check_size(common::call_scope by,
                                   const config_form& form,
                                   const capacity_rules& rules) {
  if (!is_enforced(rules))
    co_return result<void>{};
  const auto bounds = co_await bounds_of(by, form.key, rules);
  MUSTER_CO_TRY(bounds);
  if (const auto most = bounds->back().limits.max_size();
      form.content.size() > most)
    co_return over(over_size, most);
  co_return result<void>{};
}

awaitable<result<model::outcome>>
with_slot(common::call_scope by, key_view key, const capacity_rules& rules,
          const std::function<awaitable<result<model::outcome>>()>& write) {
  if (!is_enforced(rules))
    co_return co_await write();
  const auto bounds = co_await bounds_of(by, key, rules);
  MUSTER_CO_TRY(bounds);
  const auto quotas = quotas_in(*bounds);
  pb::QuotaChange slot;
  set_key(*slot.mutable_key(), key);
  const auto fits = co_await acquire_slot(by, key, quotas, slot);
  result<model::outcome> done;
  if (fits)
    done = co_await write();
  else
    done = std::unexpected(fits.error());
  // If this fails, the reservation expires.
  if (slot.ticket() != 0)
    std::ignore = co_await release_ticket(by, slot.key(), slot.ticket());
  co_return done;
}

awaitable<result<namespace_summary>> summary_of(common::call_scope by,
                                                std::string_view space) {
  const key_view whole{space, {}, {}};
  const auto usage = co_await query_usage(by, whole, 0);
  MUSTER_CO_TRY(usage);
  namespace_summary out{std::nullopt, usage->in_namespace()};
  if (usage->has_space())
    out.record = usage->space();
  co_return out;
}

} // namespace muster::nacos::configs
