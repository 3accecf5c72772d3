#include "actors/node/ldap_users.hpp"

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/model/check.hpp"
#include "actors/support/accounts/ldap/directory.hpp"
#include "actors/support/accounts/ldap/login_queue.hpp"
#include "muster/command.pb.h"

namespace muster {

namespace {

/// The source name in user records (UserRecord in record.proto).
constexpr std::string_view source = "ldap";

/// A flapping directory is logged at most once per interval.
constexpr milliseconds report_interval{60'000};

pb::UserAdopt adoption_of(const ldap::identity& who,
                          const std::set<std::string>& managed_roles) {
  pb::UserAdopt out;
  out.set_name(who.name);
  out.set_source(std::string(source));
  out.mutable_managed_roles()->Add(managed_roles.begin(), managed_roles.end());
  out.mutable_roles()->Add(who.roles.begin(), who.roles.end());
  return out;
}

std::set<std::string> roles_in(const ldap::configuration& how) {
  std::set<std::string> out;
  for (const auto& each : how.roles)
    out.insert(each.role);
  return out;
}

class ldap_users final : public common::external_directory {
public:
  ldap_users(const ldap::configuration& how, const clock& time)
      : time_(time), managed_roles_(roles_in(how)), directory_(how, time),
        queue_(directory_) {
    // nop
  }

  void log_in(std::string name, std::string password, answer then) override {
    queue_.log_in(
        std::move(name), std::move(password),
        [this, then = std::move(then)](result<ldap::identity> who) mutable {
          then(told(std::move(who)));
        });
  }

  void stop() override {
    is_stopped_ = true;
    queue_.stop();
  }

private:
  /// The cause of an outage is logged for the operator but not returned.
  result<pb::UserAdopt> told(result<ldap::identity> who) {
    const bool is_away = !who && who.error().code == errc::unavailable;
    if (!is_stopped_ && (who || who.error().code != errc::resource_exhausted))
      note(is_away ? who.error().message : std::string());
    if (who)
      return adoption_of(*who, managed_roles_);
    if (is_away)
      return fail(errc::unavailable,
                  "the LDAP directory is unavailable; retry later");
    return std::unexpected(std::move(who.error()));
  }

  /// `problem` is empty if the directory responded.
  void note(const std::string& problem) {
    const std::lock_guard lock(mutex_);
    const auto now = time_.steady();
    if (problem.empty()) {
      if (std::exchange(is_reported_, false))
        spdlog::info("LDAP logins work again");
    } else if (!is_reported_ && quiet_until_ <= now) {
      is_reported_ = true;
      quiet_until_ = now + report_interval;
      spdlog::warn("LDAP logins are failing: {}", problem);
    }
  }

  const clock& time_;
  const std::set<std::string> managed_roles_;
  std::atomic<bool> is_stopped_{false};
  std::mutex mutex_;
  bool is_reported_ = false; ///< whether the outage has been logged
  steady_time quiet_until_{};
  ldap::directory directory_;
  ldap::login_queue queue_;
};

} // namespace

result<std::shared_ptr<common::external_directory>>
ldap_users_of(const settings& s, const clock& time) {
  if (s.auth.system_type != "ldap")
    return nullptr;
  const auto how = ldap::check(s.ldap);
  MUSTER_TRY(how);
  // Reject a role mapping now if no login could be stored with it.
  pb::Command sample;
  *sample.mutable_user_adopt() = adoption_of(
      {.name = "x", .dn = {}, .groups = {}, .roles = {}}, roles_in(*how));
  if (const auto fine = model::check_command(sample); !fine)
    return fail(errc::invalid_argument,
                "core.auth.ldap.role-mapping: " + fine.error().message);
  return std::make_shared<ldap_users>(*how, time);
}

} // namespace muster
