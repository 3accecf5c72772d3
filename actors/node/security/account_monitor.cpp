#include "actors/node/security/account_monitor.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/accounts/adoption.hpp"
#include "actors/core/audit/ports.hpp"
#include "actors/core/audit/text.hpp"
#include "actors/core/model/accounts/tables.hpp"
#include "actors/runtime/node/node.hpp"
#include "actors/support/accounts/passwords.hpp"
#include "protocols/base/async/ask.hpp"

namespace muster {

namespace {

/// Both the name of the first administrator and the password that Nacos' SQL
/// scripts give it.
constexpr const char* seeded_account = "nacos";

constexpr milliseconds account_poll_interval{1'000};
constexpr milliseconds pending_poll_interval{50};
constexpr milliseconds proposal_timeout{5'000};
constexpr milliseconds administrator_timeout{30'000};
constexpr milliseconds reset_commit_timeout{20'000};

/// Whoever has lost all passwords cannot log in to list them.
std::string administrators_in(const accounts::table_snapshot& snapshot) {
  constexpr std::size_t list_bytes_max = 300;
  std::string names;
  snapshot.roles_of_users().visit({}, [&](const accounts::user_roles& user) {
    if (std::ranges::find(user.roles, model::admin_role) != user.roles.end())
      names.append(names.empty() ? "" : ", ").append(user.name);
    return names.size() < list_bytes_max;
  });
  return names.empty() ? "none" : names;
}

void propose_password(api::node& node, const std::string& user,
                      const std::string& hash, pb::UserPut::Mode mode) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  auto& put = *command->mutable_user_put();
  put.set_name(user);
  put.set_mode(mode);
  put.set_password_hash(hash);
  common::tell(node.account_cache(),
               api::change_accounts{{}, std::move(command)});
}

} // namespace

account_monitor::account_monitor(runtime::node& node, common::io_pool& pool,
                                 const settings& s,
                                 std::shared_ptr<audit::recorder> audit_log)
    : node_(node), initial_password_(s.security.initial_admin_password),
      is_strict_(s.security.is_strict()), directory_(s.storage.data_dir),
      audit_log_(std::move(audit_log)),
      job_({node, node.job_host(), pool},
           {.name = "account-monitor",
            // A password reset is requested through a file, without an event.
            .timing = {.interval = account_poll_interval},
            .state = api::runs_while::running}) {
  const auto deadline = node_.time().steady() + proposal_timeout;
  while (!check() && has_accounts() && node_.time().steady() < deadline)
    pause({}, pending_poll_interval);
  // Otherwise a ready node would refuse the administrator's login, and an
  // anonymous caller could become the administrator first.
  if (!checked_ && !initial_password_.text.empty())
    node_.keep_closed(true, runtime::import_source::administrator);
  job_.start_blocking([this](frontend::job_round& round) {
    run(round);
    return true;
  });
}

void account_monitor::run(frontend::job_round& round) {
  serve_password_reset(directory_, [&](const password_reset& request) {
    auto outcome = reset_password(request, round.stop_token());
    report_reset(request.user, outcome);
    return outcome;
  });
  const bool is_checked = check();
  open_node_if_due(is_checked);
  if (!is_checked)
    round.wake_after(pending_poll_interval);
}

std::vector<std::string> account_monitor::warnings() const {
  const std::lock_guard held(mutex_);
  return warnings_;
}

void account_monitor::stop() {
  job_.stop();
}

/// A node that is starting may still import the accounts from a database.
bool account_monitor::has_accounts() const {
  return node_.wait_serving(milliseconds{0})
         && !node_.is_kept_closed(runtime::import_source::database);
}

/// A password that cannot be set must not keep the node closed forever.
void account_monitor::open_node_if_due(bool is_checked) {
  const auto now = node_.time().steady();
  if (!open_at_ && has_accounts())
    open_at_ = now + administrator_timeout;
  if (is_checked || (open_at_ && now >= *open_at_))
    node_.keep_closed(false, runtime::import_source::administrator);
}

bool account_monitor::check() {
  if (!has_accounts())
    return false;
  const auto table_snapshot = node_.account_snapshot();
  if (!table_snapshot || table_snapshot == checked_)
    return table_snapshot != nullptr;
  const bool has_admin = accounts::has_admin(*table_snapshot);
  const bool is_seeded = has_seeded_password(*table_snapshot);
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
  checked_ = table_snapshot;
  proposed_at_.reset();
  return true;
}

bool account_monitor::has_seeded_password(
    const accounts::table_snapshot& table_snapshot) {
  const auto user = table_snapshot.users().find(seeded_account);
  if (!user || user->password_hash.empty())
    return false;
  if (user->password_hash != verified_hash_) {
    verified_hash_ = user->password_hash;
    is_seeded_hash_ = accounts::verify_password(seeded_account, verified_hash_);
  }
  return is_seeded_hash_;
}

/// The result becomes visible in the accounts. If several nodes create the
/// first administrator at once, only one succeeds.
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
  propose_password(node_, seeded_account, *hash,
                   is_first_admin ? pb::UserPut::FIRST_ADMIN
                                  : pb::UserPut::UPDATE);
}

result<void> account_monitor::reset_password(const password_reset& request,
                                             const std::stop_token& stop) {
  const auto table_snapshot = node_.account_snapshot();
  if (api::is_closed(node_) || !table_snapshot)
    return fail(errc::unavailable,
                "the node is not ready. Try again when it is");
  const auto user = table_snapshot->users().find(request.user);
  if (!user)
    return fail(errc::not_found,
                "user \"" + request.user
                    + "\" does not exist. The administrators are: "
                    + administrators_in(*table_snapshot));
  if (!user->source.empty())
    return fail(errc::failed_precondition,
                "user \"" + request.user + "\" logs in through " + user->source
                    + " and has no password in Muster");
  propose_password(node_, request.user, request.password_hash,
                   pb::UserPut::UPDATE);
  const auto deadline = node_.time().steady() + reset_commit_timeout;
  while (!stop.stop_requested() && node_.time().steady() < deadline) {
    pause(stop, pending_poll_interval);
    const auto accounts_now = node_.account_snapshot();
    const auto changed =
        accounts_now ? accounts_now->users().find(request.user) : nullptr;
    if (changed && changed->password_hash == request.password_hash)
      return {};
  }
  return fail(errc::unknown,
              "the cluster did not confirm the change, so the password may or "
              "may not have changed. Check that a majority of the members is "
              "running, and run the command again");
}

void account_monitor::report_reset(const std::string& user,
                                   const result<void>& outcome) {
  if (outcome)
    spdlog::warn("the password of user {} was reset with musterd "
                 "--reset-password",
                 user);
  else
    spdlog::warn("musterd --reset-password failed: {}",
                 outcome.error().message);
  if (!audit_log_)
    return;
  pb::AuditRecord record;
  record.set_door("local");
  record.set_request("musterd --reset-password");
  record.set_operation(pb::AuditRecord::UPDATE);
  record.set_subject(pb::AuditRecord::ACCOUNTS);
  record.set_resource("console/users");
  record.set_detail(audit::clip("username=" + user));
  record.set_outcome(outcome ? pb::AuditRecord::DONE : pb::AuditRecord::FAILED);
  audit_log_->add(std::move(record));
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
