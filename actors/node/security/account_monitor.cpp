#include "actors/node/security/account_monitor.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/accounts/passwords.hpp"
#include "actors/api/node.hpp"
#include "actors/core/accounts/adoption.hpp"
#include "protocols/common/calls/ask.hpp"

namespace muster {

namespace {

/// Both the name of the first administrator and the password that Nacos' SQL
/// scripts give it.
constexpr const char* seeded_account = "nacos";

constexpr milliseconds account_poll_interval{1'000};
constexpr milliseconds pending_poll_interval{50};
constexpr milliseconds proposal_timeout{5'000};

} // namespace

account_monitor::account_monitor(api::node& node, const settings& s)
    : node_(node), initial_password_(s.security.initial_admin_password),
      is_strict_(s.security.is_strict()) {
  const auto deadline = node_.time().steady() + proposal_timeout;
  while (!check() && !api::is_closed(node_) && node_.time().steady() < deadline)
    pause({}, pending_poll_interval);
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (!stop.stop_requested())
      pause(stop, check() ? account_poll_interval : pending_poll_interval);
  });
}

std::vector<std::string> account_monitor::warnings() const {
  const std::lock_guard held(mutex_);
  return warnings_;
}

void account_monitor::stop() {
  thread_ = {};
}

bool account_monitor::check() {
  // A node that is starting may still import the accounts from a database.
  if (api::is_closed(node_))
    return false;
  const auto book = node_.account_book();
  if (!book || book == checked_)
    return book != nullptr;
  const bool has_admin = accounts::has_admin(*book);
  const bool is_seeded = has_seeded_password(*book);
  if ((!has_admin || is_seeded) && !initial_password_.text.empty()) {
    set_admin_password(!has_admin);
    return false;
  }
  std::vector<std::string> found;
  if (!has_admin)
    found.emplace_back(
        is_strict_
            ? "there is no administrator, and strict mode lets no anonymous "
              "caller create one. Set security.initial-admin-password and "
              "restart this node"
            : "there is no administrator yet, and the first anonymous caller "
              "can become one. Run `musterctl user add --first-admin` now, or "
              "set security.initial-admin-password");
  if (is_seeded)
    found.emplace_back("the user nacos has Nacos' well-known default password. "
                       "Change it with `musterctl user password nacos`");
  publish(std::move(found));
  checked_ = book;
  proposed_at_.reset();
  return true;
}

bool account_monitor::has_seeded_password(const accounts::book& book) {
  const auto user = book.users().find(seeded_account);
  if (!user || user->password_hash.empty())
    return false;
  if (user->password_hash != verified_hash_) {
    verified_hash_ = user->password_hash;
    is_seeded_hash_ = accounts::verify_password(seeded_account, verified_hash_);
  }
  return is_seeded_hash_;
}

/// The outcome shows in the accounts. Of several nodes that create the first
/// administrator at once, one succeeds.
void account_monitor::set_admin_password(bool is_first_admin) {
  const auto now = node_.time().steady();
  if (proposed_at_ && now - *proposed_at_ < proposal_timeout)
    return;
  proposed_at_ = now;
  const auto hash = accounts::hash_password(initial_password_.text);
  if (!hash) {
    spdlog::error("security.initial-admin-password: {}", hash.error().message);
    return;
  }
  spdlog::info("{} security.initial-admin-password",
               is_first_admin
                   ? "creating the administrator nacos with"
                   : "replacing the default password of the user nacos with");
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node_.time().wall()));
  auto& put = *command->mutable_user_put();
  put.set_name(seeded_account);
  put.set_mode(is_first_admin ? pb::UserPut::FIRST_ADMIN : pb::UserPut::UPDATE);
  put.set_password_hash(*hash);
  common::tell(node_.account_keeper(),
               api::change_accounts{{}, std::move(command)});
}

/// Logs each warning once, when it begins to apply.
void account_monitor::publish(std::vector<std::string> found) {
  const auto previous = warnings();
  for (const auto& each : found)
    if (std::ranges::find(previous, each) == previous.end())
      spdlog::warn("{}", each);
  const std::lock_guard held(mutex_);
  warnings_ = std::move(found);
}

void account_monitor::pause(const std::stop_token& stop,
                            milliseconds duration) {
  std::unique_lock held(mutex_);
  stopped_.wait_for(held, stop, duration, [] { return false; });
}

} // namespace muster
