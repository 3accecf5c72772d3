#include "actors/node/login_providers.hpp"

#include <atomic>
#include <exception>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/check.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/support/accounts/ldap/directory.hpp"
#include "actors/support/accounts/ldap/login_queue.hpp"
#include "actors/support/external/pending_call.hpp"
#include "actors/support/external/remote_system.hpp"
#include "muster/command.pb.h"
#include "protocols/frontend/module/api_module.hpp"

namespace muster {

namespace {

/// A flapping directory is logged at most once per interval.
constexpr milliseconds report_interval{60'000};

/// LDAP, or a module's provider.
struct login_source {
  /// The source name in user records. A login can adopt only the users that
  /// have it.
  std::string name;
  std::string label; ///< precedes "logins" in the log
  std::string title; ///< for clients
  std::set<std::string> managed_roles;
  std::string roles_origin; ///< for the error about an invalid role
  ldap::login_queue::waiter log_in;
};

pb::UserAdopt adoption_of(const ldap::identity& user,
                          const login_source& source) {
  pb::UserAdopt out;
  out.set_name(user.name);
  out.set_source(source.name);
  out.mutable_managed_roles()->Add(source.managed_roles.begin(),
                                   source.managed_roles.end());
  out.mutable_roles()->Add(user.roles.begin(), user.roles.end());
  return out;
}

result<login_source> ldap_source(const settings& s, const clock& time) {
  const auto how = ldap::check(s.ldap);
  MUSTER_TRY(how);
  std::set<std::string> roles;
  for (const auto& mapping : how->roles)
    roles.insert(mapping.role);
  const auto directory = std::make_shared<ldap::directory>(*how, time);
  const auto ask_directory = [directory](const std::string& name,
                                         const std::string& password,
                                         const std::stop_token& stop) {
    return directory->log_in(name, password, stop);
  };
  return login_source{.name = "ldap",
                      .label = "LDAP",
                      .title = "the LDAP directory",
                      .managed_roles = std::move(roles),
                      .roles_origin = "core.auth.ldap.role-mapping",
                      .log_in = ask_directory};
}

/// Calls a module's provider. Anything but a valid user or a refusal becomes
/// `unavailable`, so that a faulty provider admits nobody.
struct checked_provider {
  std::shared_ptr<common::auth_provider> provider;
  std::string user_prefix;
  std::set<std::string> managed_roles;
  std::string title;
  external::remote_system status;

  result<ldap::identity> operator()(const std::string& name,
                                    const std::string& password,
                                    const std::stop_token& stop) const {
    auto user = check_password(name, password, stop);
    if (!user && user.error().code != errc::unauthenticated) {
      status.failed(user.error().message);
      return fail(errc::unavailable,
                  "the provider failed: " + user.error().message);
    }
    status.succeeded();
    MUSTER_TRY(user);
    return ldap::identity{.name = user_prefix + user->name,
                          .dn = {},
                          .groups = {},
                          .roles = std::move(user->roles)};
  }

  result<common::provided_user>
  check_password(const std::string& name, const std::string& password,
                 const std::stop_token& stop) const {
    const external::pending_call watched(title);
    try {
      auto user = provider->log_in(name, password, stop);
      MUSTER_TRY(user);
      if (user->name.empty() || !is_utf8(user->name))
        return fail(errc::internal, "it returned an invalid user name");
      for (const auto& role : user->roles)
        if (!managed_roles.contains(role))
          return fail(errc::internal, "it returned the role " + role
                                          + ", which it does not manage");
      return user;
    } catch (const std::exception& thrown) {
      return fail(errc::internal,
                  std::string("it threw an exception: ") + thrown.what());
    } catch (...) {
      return fail(errc::internal, "it threw an exception");
    }
  }
};

/// The node, and not the module, chooses the source and the users' prefix. No
/// other source has them, so the module reaches no account but its own.
login_source
module_source(const std::string& module_name,
              const std::shared_ptr<common::auth_provider>& provider) {
  const std::string title = "the authentication provider " + module_name;
  const checked_provider checked{
      provider, "module_" + module_name + "_", provider->managed_roles(), title,
      external::remote_system(external::description{.title = title})};
  return {.name = "module:" + module_name,
          .label = module_name,
          .title = title,
          .managed_roles = checked.managed_roles,
          .roles_origin = "the roles of " + title,
          .log_in = checked};
}

class external_users final : public common::external_directory {
public:
  external_users(login_source from, const clock& time)
      : time_(time), source_(std::move(from)), queue_(source_.log_in) {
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
      return adoption_of(*who, source_);
    if (is_away)
      return fail(errc::unavailable,
                  source_.title + " is unavailable; retry later");
    return std::unexpected(std::move(who.error()));
  }

  /// `problem` is empty if the directory responded.
  void note(const std::string& problem) {
    const std::lock_guard lock(mutex_);
    const auto now = time_.steady();
    if (problem.empty()) {
      if (std::exchange(is_reported_, false))
        spdlog::info("{} logins work again", source_.label);
    } else if (!is_reported_ && quiet_until_ <= now) {
      is_reported_ = true;
      quiet_until_ = now + report_interval;
      spdlog::warn("{} logins are failing: {}", source_.label, problem);
    }
  }

  const clock& time_;
  const login_source source_;
  std::atomic<bool> is_stopped_{false};
  std::mutex mutex_;
  bool is_reported_ = false; ///< whether the outage has been logged
  steady_time quiet_until_{};
  ldap::login_queue queue_;
};

/// Returns nullopt if only local users have passwords.
result<std::optional<login_source>> choose_login_source(const settings& s,
                                                        const clock& time) {
  const bool uses_ldap = s.auth.system_type == "ldap";
  std::optional<login_source> chosen;
  for (const auto& entry : module_entries()) {
    if (!entry.spec->is_enabled(s))
      continue;
    const auto provider = entry.make()->make_auth_provider(s);
    if (!provider)
      continue;
    const std::string module_name(entry.spec->name);
    // Two sources would receive each other's passwords.
    if (uses_ldap || chosen)
      return fail(errc::invalid_argument,
                  module_name
                      + ".enabled: only one external system can check "
                        "passwords, and "
                      + (chosen ? chosen->label : std::string("LDAP"))
                      + " is enabled too");
    chosen = module_source(module_name, provider);
  }
  if (uses_ldap) {
    auto directory = ldap_source(s, time);
    MUSTER_TRY(directory);
    chosen = std::move(*directory);
  }
  return chosen;
}

} // namespace

result<std::shared_ptr<common::external_directory>>
login_provider_of(const settings& s, const clock& time) {
  auto chosen = choose_login_source(s, time);
  MUSTER_TRY(chosen);
  if (!chosen->has_value())
    return nullptr;
  auto& from = **chosen;
  // Reject the roles now if no login could be stored with them.
  pb::Command sample;
  *sample.mutable_user_adopt() =
      adoption_of({.name = "x", .dn = {}, .groups = {}, .roles = {}}, from);
  if (const auto fine = model::check_command(sample); !fine)
    return fail(errc::invalid_argument,
                from.roles_origin + ": " + fine.error().message);
  return std::make_shared<external_users>(std::move(from), time);
}

} // namespace muster
