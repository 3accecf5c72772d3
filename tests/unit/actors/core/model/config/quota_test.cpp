#include <array>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/config/finder.hpp"
#include "actors/core/model/config/queries.hpp"
#include "actors/core/model/quota/domain.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;

namespace {

constexpr auto quota_number = model::quota_domain::number;
constexpr std::uint64_t partition_count = 3;

/// A publisher that takes one step at a time, as a front end does.
struct quota_writer {
  pb::ConfigKey key;
  std::uint64_t ticket = 0;
  /// The partitions that `usage` includes; one more once it is admitted.
  std::uint64_t read = 0;
  pb::QuotaUsage usage = {};
};

struct quota_cluster {
  struct shard {
    test::map_state state;
    config::finder finder;
    log_index index;
  };
  std::array<shard, partition_count> shards;
  model::quota::limits quotas;
  std::uint64_t now_ms = 1'000'000;

  model::outcome apply(const pb::ConfigKey& key, pb::Command command) {
    const auto id = model::config_partition(key.namespace_id(), key.group(),
                                            partition_count);
    auto& to = shards.at(id.value - 1);
    to.index = to.index.next();
    command.set_time_ms(now_ms);
    return to.finder.apply(command, id, to.index, to.state).result;
  }
  model::outcome change(const pb::ConfigKey& key, std::uint64_t ticket,
                        pb::QuotaChange::WhatCase kind) {
    pb::QuotaChange what;
    *what.mutable_key() = key;
    what.set_ticket(ticket);
    if (kind == pb::QuotaChange::kPublish)
      *what.mutable_publish()->mutable_key() = key;
    else if (kind == pb::QuotaChange::kReserve)
      what.set_reserve(true);
    else
      what.set_release(true);
    pb::Command command;
    model::pack(quota_number, what, command);
    return apply(key, command);
  }
  void remove(const pb::ConfigKey& key) {
    pb::Command command;
    *command.mutable_config_remove()->mutable_key() = key;
    apply(key, command);
  }
  void read_next(quota_writer& w) {
    pb::QuotaQuery what;
    what.set_space(w.key.namespace_id());
    what.set_group(w.key.group());
    what.set_data_id(w.key.data_id());
    pb::Query query;
    pb::Answer answer;
    model::pack(quota_number, what, query);
    auto& from = shards.at(w.read++);
    REQUIRE(from.finder.answer(from.state, query, answer));
    model::quota::add_usage(
        w.usage, model::unpack<pb::QuotaUsage>(quota_number, answer).value());
  }

  /// Returns whether the writer has finished.
  bool step(quota_writer& w) {
    if (w.read < partition_count) {
      read_next(w);
      return false;
    }
    if (w.read > partition_count) {
      const auto done = change(w.key, w.ticket, pb::QuotaChange::kPublish);
      w = {w.key};
      return done.code == errc::ok;
    }
    const auto next = model::quota::decide(quotas, w.usage, w.key, now_ms);
    if (w.usage.exists()) {
      change(w.key, w.ticket, pb::QuotaChange::kRelease);
      w.ticket = 0;
      ++w.read;
    } else if (next.full) {
      change(w.key, w.ticket, pb::QuotaChange::kRelease);
      return true;
    } else if (w.ticket == 0) {
      w = {w.key, change(w.key, 0, pb::QuotaChange::kReserve).id};
    } else if (next.to_release.empty()) {
      ++w.read;
    } else {
      for (const auto& one : next.to_release)
        change(one.key(), one.ticket(), pb::QuotaChange::kRelease);
      w = {w.key, w.ticket};
    }
    return false;
  }

  /// Counts the rows themselves. An empty group means all.
  std::uint64_t stored(std::string_view space, std::string_view group = {}) {
    std::uint64_t count = 0;
    for (const auto& each : shards)
      for (const auto& key : model::config_names(each.state, space))
        count += group.empty() || key.group == group ? 1U : 0U;
    return count;
  }
};

pb::ConfigKey quota_key(std::uint64_t n) {
  pb::ConfigKey key;
  key.set_namespace_id(n % 2 == 0 ? "public" : "other");
  key.set_group("g" + std::to_string(n / 2 % 4));
  key.set_data_id(std::to_string(n / 8 % 3));
  return key;
}

} // namespace

TEST_CASE("quotas: no interleaving exceeds one, and crashes leak no slot") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random{seed};
    quota_cluster cluster;
    const auto limit = [&](const quota_writer& w) {
      cluster.quotas = {7, 4};
      if (w.key.namespace_id() == "public")
        cluster.quotas.push_back(2);
    };
    std::vector<quota_writer> writers(8);
    for (auto& w : writers)
      w = {quota_key(random())};
    for (int i = 0; i < 1'500; ++i) {
      cluster.now_ms = 1'000'000 + 20U * static_cast<std::uint64_t>(i)
                       + random() % 2'000; // clocks differ
      auto& w = writers[random() % writers.size()];
      limit(w);
      const bool crashes = random() % 60 == 0;
      if (crashes || cluster.step(w))
        w = {quota_key(random())};
      if (random() % 12 == 0)
        cluster.remove(quota_key(random()));
      const auto a = cluster.stored("public"), b = cluster.stored("other");
      REQUIRE((a <= 4 && b <= 4 && a + b <= 7));
      REQUIRE(cluster.stored("public", w.key.group()) <= 2);
    }
    cluster.now_ms += 2 * model::quota::reservation_lifetime_ms;
    for (std::uint64_t n = 0; n < 24; ++n) {
      quota_writer w{quota_key(n)};
      limit(w);
      for (int steps = 0; !cluster.step(w); ++steps)
        REQUIRE(steps < 100);
    }
    CHECK(cluster.stored("public") + cluster.stored("other") == 7);
  }
}
