#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>

#include "actors/core/model/apollo/clients.hpp"
#include "actors/core/model/apollo/instances.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
namespace apollo = model::apollo;
using domain = model::apollo_clients_domain;

namespace {

pb::apollo::Place place_of(std::uint64_t namespace_id) {
  return apollo::place_of("DEV", "app", "c" + std::to_string(namespace_id),
                          "application");
}

struct sighting {
  std::uint64_t namespace_id = 0, release = 0, seen_ms = 0;
};

} // namespace

TEST_CASE("an instance counts where it read last, until it is too old") {
  constexpr std::uint64_t namespaces = 3;
  std::mt19937_64 dice(7);
  test::map_state state;
  for (std::uint64_t id = 1; id <= namespaces; ++id) {
    pb::apollo::Namespace row;
    row.set_id(id);
    *row.mutable_place() = place_of(id);
    apollo::namespaces::put(state, apollo::key_of(row.place()), row);
  }
  std::map<std::string, sighting> wanted;
  std::uint64_t now_ms = domain::kept_ms;
  std::size_t forgotten = 0;
  for (int round = 0; round < 2'000; ++round) {
    now_ms += dice() % (dice() % 20 == 0 ? domain::kept_ms : domain::quiet_ms);
    // Some come late, from another node.
    const auto release = 1 + dice() % (2 * namespaces);
    const sighting one{1 + release % namespaces, release,
                       now_ms - dice() % domain::quiet_ms};
    const auto ip = std::to_string(dice() % 8);
    domain::change what;
    auto& visit = *what.mutable_visits()->add_all();
    visit.mutable_client()->set_ip(ip);
    *visit.mutable_place() = place_of(one.namespace_id);
    visit.set_namespace_id(one.namespace_id);
    visit.set_release(one.release);
    visit.set_seen_ms(one.seen_ms);
    REQUIRE(domain::check(what));
    domain::apply({now_ms, apollo::home, log_index{1}, state}, what);

    forgotten += std::erase_if(wanted, [&](const auto& each) {
      return each.second.seen_ms + domain::kept_ms < now_ms;
    });
    auto& last = wanted[ip];
    const auto quiet_ms = last.release == one.release ? domain::quiet_ms : 0;
    if (one.seen_ms >= last.seen_ms + quiet_ms)
      last = one;
    std::map<std::uint64_t, std::uint64_t> counts;
    for (const auto& each : wanted)
      ++counts[each.second.namespace_id];
    for (std::uint64_t id = 1; id <= namespaces; ++id)
      REQUIRE(apollo::count_instances(state, place_of(id)) == counts[id]);
  }
  CHECK(forgotten > 0);
}
