// Rollouts to fleets that are drawn at random, judged by what happens to them.
#include <array>
#include <cstdlib>
#include <map>
#include <set>

#include "tests/harness/support/poll.hpp"
#include "tests/unit/actors/core/rollout/world.hpp"

using namespace muster::rollout;
using namespace muster::rollout::simulation;

namespace {
namespace drawing {

constexpr const char* stages = "10%:2m,50%:3m,100%:5m";

enum class layout : std::uint8_t { pods, shared_hosts, nat };
enum class deployment : std::uint8_t { surge, drain_first, in_place };
enum class supervisor : std::uint8_t { none, same_address, new_address };

std::uint64_t fleet_count() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the test has one thread
  const char* is_long = std::getenv("MUSTER_TEST_LONG");
  // The full number is too slow for a sanitizer, so only the release build runs
  // it.
  return is_long != nullptr && *is_long == '1' && !muster::test::is_sanitized
             ? 2'000
             : 101;
}

class site : public world {
public:
  explicit site(std::uint64_t own_seed) : world(stages, own_seed) {
    // A large fleet costs as much as a hundred small ones.
    const int services = own_seed % 100 == 0  ? 500
                         : own_seed % 10 == 0 ? 40
                                              : pick({1, 1, 1, 2, 3, 8});
    layout_ =
        pick({layout::pods, layout::pods, layout::shared_hosts, layout::nat});
    const bool has_names = chance(30);
    for (int service = 0; service < services; ++service)
      sizes.push_back(pick({1, 2, 2, 3, 4, 6, 10, services > 8 ? 3 : 30}));
    const int readers = std::reduce(sizes.begin(), sizes.end());
    const int addresses =
        layout_ == layout::nat ? 12 : std::max(30, readers / 4);
    for (int left = layout_ == layout::pods ? 0 : addresses; left > 0; --left)
      hosts_.push_back(new_address());
    for (int service = 0; service < services; ++service)
      add_service(service, has_names);
    // These do not read the config.
    for (const auto& host : layout_ == layout::shared_hosts ? hosts_ : empty_)
      add(1, {.key = host, .service = services, .reads = false});
  }

  template <class Value>
  Value pick(std::initializer_list<Value> values) {
    return values.begin()[random() % values.size()];
  }
  bool chance(unsigned percent) { return random() % 100 < percent; }
  int between(int least, int most) {
    return least + static_cast<int>(random() % (most - least + 1U));
  }
  int any_service() { return between(0, static_cast<int>(sizes.size()) - 1); }

  std::vector<process*> running(int service) {
    std::vector<process*> found;
    for (auto& each : processes)
      if (each.service == service && each.is_alive() && !each.has_deregistered)
        found.push_back(&each);
    std::ranges::shuffle(found, random);
    return found;
  }

  /// Replaces the processes one by one, and stalls if a new one fails.
  void deploy(int service) {
    const auto how = pick(
        {deployment::surge, deployment::drain_first, deployment::in_place});
    replace(running(service),
            {how, between(5, 40), pick({0, 0, 10}), chance(75)});
  }

  void autoscale(int service) {
    const auto all = running(service);
    if (all.size() > 2 && chance(50))
      stop(*all.front());
    else if (!all.empty())
      start(*all.front(), address_for(service), 20);
  }

  /// Each process fails once in a hundred hours, and is started again.
  void add_background() {
    each_second = [this] {
      if (random() % 360'000 >= processes.size())
        return;
      const auto all = running(any_service());
      if (all.empty())
        return;
      kill(*all.front());
      after(20,
            [this, failed = all.front()] { start(*failed, failed->key, 20); });
    };
    for (int left = between(0, 2); left > 0; --left)
      after(between(1, 600), [this] { autoscale(any_service()); });
    if (chance(15))
      after(between(1, 600), [this] { lose_member(); });
    if (chance(10))
      keep_failing(processes.front(), new_address());
  }

  std::string address_for(int service) {
    if (layout_ == layout::pods)
      return new_address();
    std::set<std::string> used;
    for (const auto* each : running(service))
      used.insert(each->key);
    auto hosts = hosts_;
    std::ranges::shuffle(hosts, random);
    const auto free = std::ranges::find_if(
        hosts, [&used](const auto& host) { return !used.contains(host); });
    return free == hosts.end() ? hosts.front() : *free;
  }

  /// Whoever runs the rollout accepts that processes share an address.
  Step::Kind run_to_end() {
    while (run() == Step::PAUSE && last.reason().contains("share an address"))
      steer(Step::RESUME);
    return last.kind();
  }

  std::vector<int> sizes;
  layout layout_;

private:
  struct procedure {
    deployment how;
    int start_seconds;
    int drain_seconds;
    bool deregisters;
  };

  void add_service(int service, bool has_names) {
    process model{.service = service, .registers = chance(85)};
    if (layout_ != layout::nat && chance(25))
      model.via = transport::long_poll;
    // Without a name or an instance, nothing tells programs apart.
    if (has_names
        || (!model.registers && (layout_ != layout::pods || service != 0))) {
      model.via = transport::grpc;
      model.app = "s" + std::to_string(service);
    }
    for (int left = sizes[static_cast<std::size_t>(service)]; left > 0;
         --left) {
      model.key = address_for(service);
      if (layout_ == layout::nat)
        model.instance_address = new_address();
      add(1, model);
    }
  }

  /// A process that has been crashing at its start since before the change.
  void keep_failing(const process& model, const std::string& key) {
    auto& started = start(model, key, 60);
    // It never gets as far as registering, so no deployment replaces it.
    started.has_deregistered = true;
    after(5, [this, &started] { kill(started); });
    after(40, [this, &model, key] { keep_failing(model, key); });
  }

  void replace(std::vector<process*> old, procedure steps) {
    if (old.empty())
      return;
    auto* leaving = old.back();
    old.pop_back();
    const auto retire = [this, leaving, steps] {
      if (steps.deregisters)
        deregister(*leaving);
      after(steps.drain_seconds, [this, leaving] { kill(*leaving); });
    };
    const bool surges = steps.how == deployment::surge;
    if (!surges)
      retire();
    after(surges ? 0 : steps.drain_seconds + 2, [=, this] {
      const auto key = steps.how == deployment::in_place
                           ? leaving->key
                           : address_for(leaving->service);
      const auto* started = &start(*leaving, key, steps.start_seconds);
      after(steps.start_seconds + 5, [=, this] {
        if (!started->is_alive())
          return;
        if (surges)
          retire();
        replace(old, steps);
      });
    });
  }

  std::vector<std::string> hosts_;
  const std::vector<std::string> empty_;
};

/// A change that ends the processes of one service, or of all.
class harm {
public:
  explicit harm(site& target)
      : site_(target), delay_(target.pick({0, 0, 1, 4, 20, 60, 110})),
        victim_(target.chance(50) ? target.any_service() : no_service),
        runs_hooks_(target.chance(50)),
        restart_(target.pick({supervisor::none, supervisor::same_address,
                              supervisor::new_address})) {
    target.with_change = [this](process& client) { affect(client); };
  }

  bool has_wiped_out_a_service = false;

private:
  void affect(process& client) {
    if ((victim_ != no_service && client.service != victim_)
        || site_.now - client.changed_at < delay_)
      return;
    site_.crash(client, runs_hooks_);
    // Processes at one address can only get the change together, and nothing
    // keeps a new one from starting at an address that has it.
    auto& down = down_[client.service];
    if (site_.layout_ == layout::pods || !client.started_with_change)
      down.insert(client.key);
    const auto size = site_.sizes[static_cast<std::size_t>(client.service)];
    if (size > 1 && down.size() > 1 && site_.running(client.service).empty())
      has_wiped_out_a_service = true;
    if (restart_ != supervisor::none)
      site_.after(10, [this, &client, &down] {
        down.erase(client.key);
        site_.start(client,
                    restart_ == supervisor::same_address
                        ? client.key
                        : site_.address_for(client.service),
                    10);
      });
  }

  site& site_;
  const int delay_;
  const int victim_;
  const bool runs_hooks_;
  const supervisor restart_;
  std::map<int, std::set<std::string>> down_;
};

} // namespace drawing
} // namespace

TEST_CASE("good changes complete while the fleet is deployed and scaled") {
  using namespace drawing;
  std::map<Step::Kind, std::uint64_t> outcomes;
  const auto total = fleet_count();
  for (std::uint64_t seed = 1; seed <= total; ++seed) {
    site fleet(seed);
    fleet.add_background();
    for (auto left = 1 + fleet.sizes.size() / 100; left > 0; --left)
      fleet.after(fleet.between(1, 500),
                  [&fleet] { fleet.deploy(fleet.any_service()); });
    ++outcomes[fleet.run_to_end()];
  }
  MESSAGE("of " << total << " good changes, " << outcomes[Step::ROLL_BACK]
                << " were rolled back and " << outcomes[Step::PAUSE]
                << " paused");
  CHECK(outcomes[Step::ROLL_BACK] * 100 < total);
  CHECK((outcomes[Step::PAUSE] + outcomes[Step::REFUSE]) * 10 < total);
}

TEST_CASE("a change that crashes its readers never completes or takes all") {
  using namespace drawing;
  std::map<Step::Kind, std::uint64_t> outcomes;
  const auto total = fleet_count();
  for (std::uint64_t seed = 1; seed <= total; ++seed) {
    CAPTURE(seed);
    site fleet(seed);
    const harm change(fleet);
    fleet.add_background();
    if (fleet.chance(50))
      fleet.after(fleet.between(1, 500),
                  [&fleet] { fleet.deploy(fleet.any_service()); });
    ++outcomes[fleet.run_to_end()];
    CAPTURE(fleet.last.reason());
    CHECK(fleet.last.kind() != Step::COMPLETE);
    CHECK_FALSE(change.has_wiped_out_a_service);
  }
  MESSAGE("of " << total << " harmful changes, " << outcomes[Step::ROLL_BACK]
                << " were rolled back and " << outcomes[Step::PAUSE]
                << " paused");
}
