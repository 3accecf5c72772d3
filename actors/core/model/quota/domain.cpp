#include "actors/core/model/quota/domain.hpp"

#include <algorithm>
#include <cstddef>
#include <tuple>
#include <utility>

#include "actors/core/model/check.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/config/domain.hpp"
#include "actors/core/model/config/tables.hpp"
#include "actors/core/model/naming/tables.hpp"

namespace muster::model {

namespace quota {

namespace {

using reservation = pb::QuotaReservation;

/// One row holds all reservations. With a row for each, every reading would
/// scan the tombstones of earlier ones.
using reservation_table = table<table_id{240}, pb::QuotaReservations>;
constexpr std::string_view reservations_key = "all";
/// Shorter lists keep expired entries, whose writer may just have a slow clock.
constexpr int prune_from = 64;

bool same_config(const pb::ConfigKey& a, const pb::ConfigKey& b) {
  return a.data_id() == b.data_id() && a.group() == b.group()
         && a.namespace_id() == b.namespace_id();
}

bool same_scope(scope in, const pb::ConfigKey& a, const pb::ConfigKey& b) {
  return in == scope::cluster
         || (a.namespace_id() == b.namespace_id()
             && (in == scope::space || a.group() == b.group()));
}

bool has_expired(const reservation& one, std::uint64_t now_ms) {
  return one.time_ms() + reservation_lifetime_ms < now_ms;
}

bool config_exists(const state_reader& state, const pb::ConfigKey& key) {
  return state.get(config_table::id, key_of(key)).has_value();
}

pb::QuotaReservations load_reservations(const state_reader& state) {
  return reservation_table::get(state, reservations_key)
      .value_or(pb::QuotaReservations{});
}

void store_reservations(state_writer& state, const pb::QuotaReservations& row) {
  if (row.all().empty())
    reservation_table::erase(state, reservations_key);
  else
    reservation_table::put(state, reservations_key, row);
}

template <class Predicate>
bool erase_reservations(pb::QuotaReservations& row, Predicate matches) {
  auto& all = *row.mutable_all();
  const auto before = all.size();
  all.erase(std::remove_if(all.begin(), all.end(), matches), all.end());
  return all.size() < before;
}

/// Writers of the same config share one reservation.
applied reserve_slot(const apply_step& step, const pb::ConfigKey& key) {
  auto row = load_reservations(step.state);
  const bool prunes = row.all_size() >= prune_from;
  erase_reservations(row, [&](const reservation& one) {
    return has_expired(one, step.time_ms)
           && (prunes || same_config(one.key(), key));
  });
  for (const auto& one : row.all())
    if (same_config(one.key(), key))
      return step.done(one.ticket(), true);
  if (row.all_size() >= reservations_max)
    return step.refuse(errc::resource_exhausted,
                       "too many configs are being created at once; try again");
  auto& added = *row.add_all();
  *added.mutable_key() = key;
  added.set_ticket(step.new_id());
  added.set_time_ms(step.time_ms);
  store_reservations(step.state, row);
  return step.done(added.ticket(), false);
}

/// Returns whether the ticket was valid.
bool release_slot(state_writer& state, const pb::QuotaChange& command) {
  if (command.ticket() == 0)
    return false;
  auto row = load_reservations(state);
  const bool was_held = erase_reservations(row, [&](const reservation& one) {
    return one.ticket() == command.ticket()
           && same_config(one.key(), command.key());
  });
  if (was_held)
    store_reservations(state, row);
  return was_held;
}

} // namespace

decision decide(const limits& quotas, const pb::QuotaUsage& usage,
                const pb::ConfigKey& key, std::uint64_t now_ms) {
  const std::array stored{usage.in_cluster(), usage.in_namespace(),
                          usage.in_group()};
  const auto rank = [now_ms](const reservation* one) {
    return std::tuple(has_expired(*one, now_ms), one->time_ms(), one->ticket());
  };
  // A writer without a live reservation comes after all that have one.
  auto own_rank = std::tuple(true, std::uint64_t{0}, std::uint64_t{0});
  std::vector<const reservation*> others;
  for (const auto& one : usage.reservations())
    if (same_config(one.key(), key))
      own_rank = std::min(own_rank, rank(&one));
    else
      others.push_back(&one);
  std::ranges::sort(others, {}, rank);

  decision out;
  for (std::size_t i = 0; i < std::min(quotas.size(), stored.size()); ++i) {
    const auto in = static_cast<scope>(i);
    if (stored[i] >= quotas[i])
      return {in, {}};
    auto spare = quotas[i] - stored[i] - 1;
    for (const auto* one : others) {
      if (!same_scope(in, one->key(), key))
        continue;
      if (spare > 0)
        --spare;
      else if (rank(one) < own_rank)
        return {in, {}};
      else
        out.to_release.push_back(*one);
    }
  }
  return out;
}

void add_usage(pb::QuotaUsage& sum, const pb::QuotaUsage& part) {
  sum.set_is_unfinished(sum.is_unfinished() || part.is_unfinished());
  sum.set_in_cluster(sum.in_cluster() + part.in_cluster());
  sum.set_in_namespace(sum.in_namespace() + part.in_namespace());
  sum.set_in_group(sum.in_group() + part.in_group());
  sum.set_exists(sum.exists() || part.exists());
  sum.mutable_reservations()->MergeFrom(part.reservations());
  if (part.has_space())
    *sum.mutable_space() = part.space();
}

} // namespace quota

result<void> quota_domain::check(const pb::QuotaChange& command) {
  if (command.has_reserve() || command.has_release())
    return {};
  if (!command.has_publish() && !command.part().has_part())
    return missing("config write");
  const auto& written =
      command.has_publish() ? command.publish().key() : command.part().key();
  if (!quota::same_config(written, command.key()))
    return fail(errc::invalid_argument,
                "the write and its reservation name different configs");
  return command.has_publish() ? config_domain::check(command.publish())
                               : config_admin_domain::check(command.part());
}

applied quota_domain::apply(const apply_step& step,
                            const pb::QuotaChange& command) {
  if (command.has_reserve())
    return quota::reserve_slot(step, command.key());
  const bool was_held = quota::release_slot(step.state, command);
  if (command.has_release())
    return step.done(0, was_held);
  if (!was_held && !quota::config_exists(step.state, command.key()))
    return step.refuse(errc::not_found, "no slot is reserved for the config");
  return command.has_publish()
             ? config_domain::apply(step, command.publish())
             : config_admin_domain::apply(step, command.part());
}

void quota_domain::query(const state_reader& state,
                         const pb::QuotaQuery& request,
                         pb::QuotaUsage& output) {
  const auto space = key_codec::encode(request.space());
  if (const auto count = state.get(table_id::config_count, space))
    output.set_in_namespace(parse_count(*count));
  if (auto record = namespace_table::get(state, space))
    *output.mutable_space() = std::move(*record);
  if (request.data_id().empty())
    return;
  const auto key =
      space + key_codec::encode(request.group(), request.data_id());
  output.set_exists(state.get(config_table::id, key).has_value());
  const auto row = quota::load_reservations(state);
  // A config that was created in another way must not count twice.
  for (const auto& one : row.all())
    if (!quota::config_exists(state, one.key()))
      *output.add_reservations() = one;
}

} // namespace muster::model
