#include "protocols/apis/bridge/verify/comparison.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::bridge::verify {

namespace {

/// Longer than a change takes to reach every server of both sides.
constexpr milliseconds settling_time{2'000};

std::string difference_in(const std::string& attribute,
                          const std::string& instance) {
  if (attribute == "warning")
    return "only one side has a warning for " + instance;
  if (attribute == "metadata")
    return "the metadata of " + instance + " differs";
  return "the " + attribute + " of " + instance + " differ";
}

/// An error that concerns only one request has this code.
bool is_refusal(const error& cause) {
  return cause.code == errc::invalid_argument;
}

} // namespace

result<void> require_success(const reply& response) {
  if (response.status == 200)
    return {};
  auto detail = to_utf8(std::string_view(response.body).substr(0, 200));
  std::ranges::replace_if(
      detail, [](unsigned char c) { return c < ' '; }, ' ');
  return fail(response.status > 501 ? errc::unavailable
                                    : errc::invalid_argument,
              "it returned " + std::to_string(response.status) + ": " + detail);
}

async<void> get_json(source& server, std::string path, parameters query,
                     json_reader read, bool may_be_absent) {
  const auto response = co_await server.get(std::move(path), std::move(query));
  MUSTER_CO_TRY(response);
  if (may_be_absent
      && (response->status == 404
          || (response->status == 200 && response->body.empty())))
    co_return result<void>();
  MUSTER_CO_TRY(require_success(*response));
  co_return co_await read_json(response->body, std::move(read));
}

bool is_mark(std::string_view key) {
  return key == "muster-bridge" || key == "muster.source"
         || key == "muster.disabled-by" || key.starts_with("preserved.");
}

bool is_of_other_bridge(std::string_view mark, std::string_view bridge_id) {
  constexpr std::string_view prefix = "bridge/";
  return mark.starts_with(prefix) && mark.substr(prefix.size()) != bridge_id;
}

std::vector<std::string> compare_instances(const subject& service,
                                           const answer& old_system,
                                           const answer& muster) {
  std::vector<std::string> messages;
  if (old_system.empty() && muster.empty() && service.has_running_provider)
    messages.emplace_back("its providers are running, but they are disabled on "
                          "both sides, so they get no calls");
  const auto add_only = [&](const char* side, const std::string& instance) {
    messages.push_back(std::string("only ") + side + " clients use " + instance
                       + (service.unhealthy.contains(instance)
                              ? ", which is unhealthy; check the service's "
                                "protection threshold"
                              : ""));
  };
  for (const auto& [instance, theirs] : old_system) {
    const auto ours = muster.find(instance);
    if (ours == muster.end()) {
      add_only("the old system's", instance);
      continue;
    }
    for (const auto& [attribute, value] : theirs)
      if (const auto own = ours->second.find(attribute);
          own != ours->second.end() && own->second != value)
        messages.push_back(difference_in(attribute, instance));
  }
  for (const auto& instance : muster | std::views::keys)
    if (!old_system.contains(instance))
      add_only("Muster's", instance);
  return messages;
}

std::vector<std::string> compare_versions(const answer& old_system,
                                          const answer& muster,
                                          const std::string& gray_name) {
  std::vector<std::string> messages;
  const auto compare = [&](const char* item, const std::string& only_old,
                           const std::string& only_muster,
                           const std::string& differs) {
    const auto theirs = old_system.find(item);
    const auto ours = muster.find(item);
    if (theirs == old_system.end() && ours != muster.end())
      messages.push_back(only_muster);
    else if (theirs != old_system.end() && ours == muster.end())
      messages.push_back(only_old);
    else if (ours != muster.end() && ours->second != theirs->second)
      messages.push_back(differs);
  };
  compare("main", "it exists only in the old system",
          "it exists only in Muster", "its content differs");
  compare("gray", "only the old system has a " + gray_name + " release of it",
          "only Muster has a " + gray_name + " release of it",
          "its " + gray_name + " releases differ");
  return messages;
}

comparison::comparison(std::vector<std::unique_ptr<source>> servers,
                       const clock& time, milliseconds pause,
                       std::stop_token stop)
    : servers_(std::move(servers)), time_(time), pause_(pause),
      stop_(std::move(stop)) {}

result<void> comparison::give_up(source& server, const error& cause) {
  if (lost_.insert(&server).second)
    findings_.push_back(
        {server.name, "it was not compared: " + cause.message, false});
  const auto is_substitute = [&](const std::unique_ptr<source>& other) {
    return other->is_muster == server.is_muster && !lost_.contains(other.get());
  };
  if (std::ranges::any_of(servers_, is_substitute))
    return {};
  return fail(errc::failed_precondition,
              "cannot ask " + server.name + ": " + cause.message);
}

async<std::vector<std::string>>
comparison::compare_one(survey& wanted, const subject& compared) {
  std::vector<std::string> messages;
  std::vector<std::pair<const source*, answer>> old_answers, own_answers;
  for (const auto& server : servers_) {
    if (lost_.contains(server.get()))
      continue;
    auto given = co_await wanted.read(*server, compared);
    if (given)
      (server->is_muster ? own_answers : old_answers)
          .emplace_back(server.get(), std::move(*given));
    else if (is_refusal(given.error()))
      messages.push_back("cannot read it from " + server->name + ": "
                         + given.error().message);
    else
      MUSTER_CO_TRY(give_up(*server, given.error()));
  }
  // Maps each message to the servers of the pairs that it is true of.
  std::map<std::string, std::array<std::set<std::string>, 2>> servers_of;
  std::vector<std::string> differences;
  for (const auto& [old_server, theirs] : old_answers)
    for (const auto& [node, ours] : own_answers)
      for (auto& message : wanted.compare(compared, theirs, ours)) {
        if (!servers_of.contains(message))
          differences.push_back(message);
        servers_of[message][0].insert(old_server->name);
        servers_of[message][1].insert(node->name);
      }
  for (auto& message : differences) {
    const auto [old_servers, nodes] = servers_of[message];
    if (old_servers.size() < old_answers.size())
      message += ", according to " + *old_servers.begin();
    if (nodes.size() < own_answers.size())
      message += ", on the node " + *nodes.begin();
    messages.push_back(std::move(message));
  }
  co_return messages;
}

async<comparison::message_map>
comparison::compare_all(survey& wanted, const message_map* earlier) {
  subject_map subjects;
  for (const auto& server : servers_) {
    if (lost_.contains(server.get()))
      continue;
    auto listed = co_await server->connect();
    if (listed)
      listed = co_await wanted.list(*server, subjects);
    if (!listed)
      MUSTER_CO_TRY(give_up(*server, listed.error()));
  }
  std::vector<const subject_map::value_type*> due;
  for (const auto& entry : subjects)
    if (earlier == nullptr || earlier->contains(entry.first))
      due.push_back(&entry);
  message_map found;
  const common::numbered_step compare = [&](std::size_t at) -> async<void> {
    if (stop_.stop_requested())
      co_return fail(errc::cancelled, "the bridge has stopped");
    auto messages = co_await compare_one(wanted, due[at]->second);
    MUSTER_CO_TRY(messages);
    if (!messages->empty())
      found[due[at]->first] = std::move(*messages);
    // A survey that never waits for a server must not hold the thread.
    if (wanted.reads_from_memory() ? at % 256 == 255 : pause_.count() != 0)
      co_await common::delay_until(time_.steady() + pause_);
    co_return result<void>();
  };
  MUSTER_CO_TRY(co_await common::run_limited(
      due.size(), pause_.count() == 0 ? parallel_requests : 1, compare));
  co_return found;
}

async<void> comparison::run(survey& wanted) {
  const auto first = co_await compare_all(wanted, nullptr);
  MUSTER_CO_TRY(first);
  if (first->empty())
    co_return result<void>();
  // A change that is on its way is no difference.
  co_await common::delay_until(time_.steady() + settling_time);
  const auto second = co_await compare_all(wanted, &*first);
  MUSTER_CO_TRY(second);
  for (const auto& [name, messages] : *second)
    for (const auto& message : messages)
      if (std::ranges::contains(first->at(name), message))
        findings_.push_back({name, message});
  co_return result<void>();
}

} // namespace muster::bridge::verify
