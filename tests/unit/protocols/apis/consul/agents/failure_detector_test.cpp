#include "protocols/apis/consul/agents/failure_detector.hpp"

#include <array>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/apis/consul/agents/contact_table.hpp"

namespace muster::agents {
namespace {

using std::chrono::seconds;
using names = std::set<std::string>;

/// Three members and their hosts, in steps of a second. Member 0 leads.
class fleet {
public:
  explicit fleet(int host_count, std::uint32_t mass_failure_percent = 33)
      : detector_(mass_failure_percent) {
    for (int number = 0; number < host_count; ++number) {
      alive_.push_back("host-" + std::to_string(number));
      sending[alive_.back()] = static_cast<std::size_t>(number) % 3;
    }
    run(20);
  }

  void run(int duration_s) {
    for (int second = 0; second < duration_s; ++second)
      step();
  }
  void pause(int duration_s) { now_ += seconds(duration_s); }
  void leave(const std::string& host) {
    tables_.at(sending.at(host)).record(host, true, now_);
    sending.erase(host);
  }

  std::map<std::string, std::size_t> sending; ///< to which member
  std::set<std::size_t> silent_members;
  names failed, left, held;

private:
  void step() {
    now_ += seconds(1);
    for (const auto& [host, member] : sending)
      tables_.at(member).record(host, false, now_);
    std::vector<wire::ContactReport> reports;
    for (std::size_t member = 0; member < tables_.size(); ++member)
      if (!silent_members.contains(member))
        reports.emplace_back(tables_.at(member).report(now_))
            .set_member(member + 1);
    const auto verdicts =
        detector_.judge({alive_, reports, tables_.size(), now_, now_});
    failed.insert(verdicts.failed.begin(), verdicts.failed.end());
    left.insert(verdicts.left.begin(), verdicts.left.end());
    held = {verdicts.held.begin(), verdicts.held.end()};
    std::erase_if(alive_, [this](const std::string& host) {
      return failed.contains(host) || left.contains(host);
    });
  }

  failure_detector detector_;
  std::array<contact_table, 3> tables_;
  std::vector<std::string> alive_;
  steady_time now_{seconds(1'000)};
};

TEST_CASE("a silent host fails after seven seconds, and a restart does not") {
  fleet hosts(9);
  hosts.sending.erase("host-1");
  hosts.sending.erase("host-2");
  hosts.run(6);
  CHECK(hosts.failed.empty());
  hosts.sending["host-2"] = 0;
  hosts.run(1);
  CHECK(hosts.failed == names{"host-1"});
  hosts.run(100);
  CHECK(hosts.failed == names{"host-1"});
}

TEST_CASE("a host leaves after a clean stop, unless its agent returns") {
  fleet hosts(9);
  hosts.leave("host-1");
  hosts.leave("host-2");
  hosts.run(3);
  hosts.sending["host-2"] = 0;
  hosts.run(1);
  CHECK(hosts.left == names{"host-1"});
  hosts.run(100);
  CHECK(hosts.left == names{"host-1"});
  CHECK(hosts.failed.empty());
}

TEST_CASE("the agents of a lost member get time to move") {
  fleet hosts(9, 100);
  hosts.silent_members = {1};
  hosts.sending.erase("host-0");
  hosts.run(14);
  CHECK(hosts.failed == names{"host-0"});
  hosts.sending["host-1"] = 0;
  hosts.sending["host-4"] = 2;
  hosts.run(20);
  CHECK(hosts.failed == names{"host-0", "host-7"});
}

TEST_CASE("a member that keeps returning does not keep a dead host alive") {
  fleet hosts(9);
  hosts.sending.erase("host-1");
  for (int round = 0; round < 20; ++round) {
    hosts.silent_members = {1};
    hosts.run(2);
    hosts.silent_members = {};
    hosts.run(2);
  }
  CHECK(hosts.failed == names{"host-1"});
}

TEST_CASE("time without a majority, or in a pause, does not count") {
  fleet hosts(9);
  hosts.sending.erase("host-0");
  SUBCASE("the leader is alone") {
    hosts.silent_members = {1, 2};
    hosts.run(300);
    hosts.silent_members = {};
  }
  SUBCASE("the leader is paused") {
    hosts.pause(300);
  }
  hosts.run(14);
  CHECK(hosts.failed.empty());
  CHECK(hosts.held.empty());
  hosts.run(3);
  CHECK(hosts.failed == names{"host-0"});
}

TEST_CASE("a mass failure is held, also while its hosts return one by one") {
  fleet hosts(9);
  for (const auto* host : {"host-0", "host-1", "host-2", "host-3"})
    hosts.sending.erase(host);
  hosts.run(600);
  CHECK(hosts.held.size() == 4);
  for (const auto* host : {"host-0", "host-1", "host-2"}) {
    hosts.sending[host] = 0;
    hosts.run(4);
  }
  CHECK(hosts.failed.empty());
  hosts.run(15);
  CHECK(hosts.failed == names{"host-3"});
}

TEST_CASE("failures within a minute count together") {
  fleet hosts(6);
  for (const auto* host : {"host-0", "host-1", "host-2"}) {
    hosts.sending.erase(host);
    hosts.run(10);
  }
  CHECK(hosts.failed == names{"host-0", "host-1"});
  CHECK(hosts.held == names{"host-2"});
}

TEST_CASE("all hosts fail together only if the operator allows it") {
  fleet careful(2);
  fleet unlimited(2, 100);
  for (auto* hosts : {&careful, &unlimited}) {
    hosts->sending.clear();
    hosts->run(60);
  }
  CHECK(careful.failed.empty());
  CHECK(unlimited.failed.size() == 2);
}

} // namespace
} // namespace muster::agents
