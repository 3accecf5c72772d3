#include "protocols/apis/bridge/sync/records.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/apis/bridge/rules/consul_format.hpp"
#include "protocols/apis/bridge/rules/nacos_format.hpp"
#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/store/synced_entries.hpp"

namespace muster::bridge {

namespace {

/// The bases of this scope name the held services. No real scope starts with a
/// slash.
constexpr const char* holds_scope = "/held";
constexpr std::size_t hold_changes_max = 1'000; ///< in one command

wire::Read query_for(wire::Read::Kind kind, std::string scope = {}) {
  wire::Read query;
  query.set_kind(kind);
  query.set_scope(std::move(scope));
  return query;
}

/// Muster's configs or Consul keys.
class local_entries final : public entry_store {
public:
  local_entries(const records& stored, const wire::Bridge& bridge)
      : stored_(stored), change_(change_of(bridge)),
        has_keys_(bridge.system() == wire::CONSUL) {}

  async<entry_listing> list(std::string scope) override {
    const auto query =
        query_for(has_keys_ ? wire::Read::KEYS : wire::Read::CONFIGS, scope);
    const auto add =
        has_keys_ ? &consul_format::add_key : &nacos_format::add_config;
    const auto last = has_keys_ ? 0 : stored_.config_partitions();
    entry_listing listing;
    for (std::uint64_t from = has_keys_ ? 0 : 1; from <= last; ++from) {
      const auto found = co_await stored_.read(query, from);
      MUSTER_CO_TRY(found);
      for (const auto& entry : found->digests())
        add(listing, entry.key(), entry.digest());
    }
    co_return listing;
  }

  async<optional_value> read(std::string scope, std::string key) override {
    auto query =
        query_for(has_keys_ ? wire::Read::KEY : wire::Read::CONFIG, scope);
    const auto from = locate(scope, key, query);
    auto found = co_await stored_.read(query, from);
    MUSTER_CO_TRY(found);
    if (!found->has_value())
      co_return std::nullopt;
    co_return std::move(*found->mutable_value());
  }

  async<void> write(std::string scope, std::string key, optional_value value,
                    optional_value expected) override {
    auto change = change_;
    auto& entry = *change.mutable_write();
    const auto to = locate(scope, key, entry);
    if (!has_keys_)
      entry.set_space(scope);
    if (value)
      *entry.mutable_value() = std::move(*value);
    if (expected)
      entry.set_expected(expected->digest());
    co_return co_await stored_.write(change, to);
  }

  async<entry_listing> list_grays(std::string scope,
                                  std::vector<std::string> keys) override {
    const auto query = query_for(wire::Read::GRAYS, scope);
    const auto last = has_keys_ ? 0 : stored_.config_partitions();
    std::ranges::sort(keys);
    entry_listing grays;
    for (std::uint64_t from = 1; from <= last; ++from) {
      const auto found = co_await stored_.read(query, from);
      MUSTER_CO_TRY(found);
      for (const auto& gray : found->digests()) {
        if (!std::ranges::binary_search(keys, gray.key()))
          continue;
        if (gray.digest().empty())
          grays.skipped[gray.key()] = "it has a gray release in Muster";
        else
          grays.digests[gray.key()] = gray.digest();
      }
    }
    co_return grays;
  }

private:
  /// Names the entry in the message, and returns its partition.
  template <class Message>
  std::uint64_t locate(std::string_view scope, std::string_view key,
                       Message& message) const {
    if (!has_keys_)
      message.set_group(std::string(take_until(key, '/')));
    message.set_name(std::string(key));
    return has_keys_ ? 0
                     : model::config_partition(scope, message.group(),
                                               stored_.config_partitions())
                           .value;
  }

  const records stored_;
  const wire::Change change_;
  const bool has_keys_;
};

} // namespace

wire::Change change_of(const wire::Bridge& bridge) {
  wire::Change change;
  change.set_id(bridge.id());
  return change;
}

bool protects_namespaces(const wire::Bridge& bridge) {
  return bridge.system() == wire::NACOS && !bridge.skips_configs();
}

records::records(const frontend::job_round& round)
    : node_(round.node()), round_(&round) {}

frontend::store records::partition(std::uint64_t number) const {
  return round_ != nullptr ? frontend::store(*round_, partition_id{number})
                           : frontend::store(node_, {}, partition_id{number});
}

std::uint64_t records::config_partitions() const {
  return node_.facts().partitions;
}

async<wire::Found> records::read(wire::Read query, std::uint64_t from,
                                 consistency level) const {
  const auto source = partition(from);
  wire::Found all;
  do {
    const auto page = co_await source.read<model::bridge_domain>(query, level);
    MUSTER_CO_TRY(page);
    all.MergeFrom(*page);
    query.set_from(page->next());
  } while (!query.from().empty());
  co_return all;
}

async<void> records::write(const wire::Change& change, std::uint64_t to) const {
  const auto target = partition(to);
  MUSTER_CO_TRY(co_await target.write<model::bridge_domain>(change));
  co_return result<void>();
}

async<wire::Bridge> records::bridge_named(std::string name) const {
  const auto query = query_for(wire::Read::BRIDGES);
  const auto found = co_await read(query);
  MUSTER_CO_TRY(found);
  for (const auto& bridge : found->bridges())
    if (bridge.name() == name)
      co_return bridge;
  co_return fail(errc::not_found, "there is no bridge \"" + name + '"');
}

async<digest_map> records::bases(const wire::Bridge& bridge,
                                 std::string scope) const {
  auto query = query_for(wire::Read::BASES, std::move(scope));
  query.set_id(bridge.id());
  const auto found = co_await read(query);
  MUSTER_CO_TRY(found);
  digest_map digests;
  for (const auto& entry : found->digests())
    digests.emplace(entry.key(), entry.digest());
  co_return digests;
}

async<wire::Found> records::conflicts(const wire::Bridge& bridge) const {
  auto query = query_for(wire::Read::CONFLICTS);
  query.set_id(bridge.id());
  return read(std::move(query));
}

async<std::vector<pb::SyncedEntry>>
records::imports(const wire::Bridge& bridge) const {
  return frontend::read_synced_entries(node_, source_of(bridge.id()), false);
}

async<std::set<service_key>>
records::held_services(const wire::Bridge& bridge) const {
  const auto rows = co_await bases(bridge, holds_scope);
  MUSTER_CO_TRY(rows);
  std::set<service_key> held;
  for (const auto& [row, mark] : *rows)
    if (service_key key;
        key_codec::decode(row, key.space, key.group, key.service))
      held.insert(std::move(key));
  co_return held;
}

async<void> records::store_holds(const wire::Bridge& bridge,
                                 const std::set<service_key>& held,
                                 std::set<service_key>& stored) const {
  std::vector<service_key> changed;
  std::ranges::set_symmetric_difference(held, stored,
                                        std::back_inserter(changed));
  changed.resize(std::min(changed.size(), hold_changes_max));
  auto change = change_of(bridge);
  change.mutable_bases()->set_scope(holds_scope);
  for (const auto& key : changed) {
    auto& row = *change.mutable_bases()->add_digests();
    row.set_key(key_codec::encode(key.space, key.group, key.service));
    row.set_digest(stored.contains(key) ? "" : "held");
  }
  MUSTER_CO_TRY(co_await write(change));
  for (const auto& key : changed)
    if (stored.erase(key) == 0)
      stored.insert(key);
  co_return result<void>();
}

async<void> records::protect(const wire::Bridge& bridge, std::string space,
                             bool is_read_only) const {
  auto change = change_of(bridge);
  auto& protection = *change.mutable_protection();
  protection.set_space(std::move(space));
  protection.set_name(bridge.name());
  protection.set_is_read_only(is_read_only);
  *protection.mutable_shared_groups() = bridge.shared_groups();
  for (std::uint64_t to = 1; to <= config_partitions(); ++to)
    if (auto done = co_await write(change, to);
        !done && done.error().code != errc::aborted)
      co_return done;
  co_return result<void>();
}

async<bool> records::has_protection(std::string space,
                                    bool is_read_only) const {
  auto query = query_for(wire::Read::CONFIGS, std::move(space));
  query.set_from("\xFF"); // after all configs
  for (std::uint64_t from = 1; from <= config_partitions(); ++from) {
    const auto found = co_await read(query, from);
    MUSTER_CO_TRY(found);
    if (const auto owner = model::decode_space_owner(found->refusal());
        is_read_only ? !owner : owner.kind == model::owner_kind::bridge)
      co_return false;
  }
  co_return true;
}

async<void> records::update_protection(const wire::Bridge& bridge,
                                       std::string space) const {
  // It ends only with a check, because a cutover can race with the write.
  for (int attempt = 0; attempt < 5; ++attempt) {
    const auto current = co_await bridge_named(bridge.name());
    MUSTER_CO_TRY(current);
    bool is_read_only = false;
    for (const auto& scope : current->scopes())
      if (scope.name() == space && current->phase() != wire::Bridge::DETACHED)
        is_read_only = scope.writable() == wire::REMOTE;
    const auto is_done = co_await has_protection(space, is_read_only);
    MUSTER_CO_TRY(is_done);
    if (*is_done)
      co_return result<void>();
    const auto latest = co_await bridge_named(bridge.name());
    MUSTER_CO_TRY(latest);
    if (to_bytes(*latest) == to_bytes(*current))
      MUSTER_CO_TRY(co_await protect(bridge, space, is_read_only));
  }
  co_return fail(
      errc::unavailable,
      "the namespace " + space
          + " has not changed its writable side yet; check the nodes' clocks");
}

async<void> records::protect_entries(const wire::Bridge& bridge) const {
  auto change = change_of(bridge);
  change.set_protect_entries(true);
  co_return co_await write(change);
}

async<void> records::create_namespace(std::string space) const {
  return frontend::create_namespace(partition(), std::move(space));
}

async<void> records::erase(wire::Bridge bridge) const {
  if (protects_namespaces(bridge))
    for (const auto& scope : bridge.scopes())
      MUSTER_CO_TRY(co_await update_protection(bridge, scope.name()));
  auto change = change_of(bridge);
  change.set_erase(true);
  const auto target = partition();
  for (bool has_more = true; has_more;) {
    const auto done = co_await target.write<model::bridge_domain>(change);
    MUSTER_CO_TRY(done);
    has_more = done->existed;
  }
  co_return result<void>();
}

std::unique_ptr<entry_store>
records::entries(const wire::Bridge& bridge) const {
  if (const auto open = kind_of(bridge.system()).open_local)
    return open(partition(), bridge.id());
  return std::make_unique<local_entries>(*this, bridge);
}

} // namespace muster::bridge
