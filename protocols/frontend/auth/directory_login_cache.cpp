#include "protocols/frontend/auth/directory_login_cache.hpp"

#include <utility>

#include <openssl/crypto.h>

#include "muster/command.pb.h"

namespace muster::common {

using accounts::password_digest;

directory_login_cache::directory_login_cache(
    std::shared_ptr<external_directory> users,
    const accounts::checker_limits& limits, const clock& time)
    : directory_(std::move(users)), cached_for_(limits.remembered_for),
      time_(time), callers_(limits.callers_max),
      accepted_(limits.remembered_max, 1) {
  // nop
}

std::optional<directory_login_cache::known_user>
directory_login_cache::find(std::string_view name, std::string_view password) {
  const auto id = digester_(name, {}, password);
  const auto now = time_.steady();
  accepted_.erase_oldest_while(
      [now](const cached_user& each) { return each.until <= now; });
  return accepted_.read(id, [now](const cached_user* known) {
    return known != nullptr && now < known->until ? std::optional(known->who)
                                                  : std::nullopt;
  });
}

void directory_login_cache::remember(std::string_view name,
                                     std::string_view password,
                                     known_user user) {
  const auto id = digester_(name, {}, password);
  const auto until = time_.steady() + cached_for_;
  accepted_.update(id, [&](std::optional<cached_user>& known) {
    known = cached_user{std::move(user), until};
  });
}

void directory_login_cache::ask(std::string name, std::string password,
                                external_directory::answer then) {
  const auto id = digester_(name, {}, password);
  const auto has_to_ask = enter(id, then);
  if (has_to_ask && *has_to_ask) {
    directory_->log_in(std::move(name), std::move(password),
                       [this, id](const result<pb::UserAdopt>& said) {
                         for (auto& each : leave(id))
                           each(said);
                       });
    return;
  }
  OPENSSL_cleanse(password.data(), password.size());
  if (!has_to_ask)
    then(std::unexpected(has_to_ask.error()));
}

result<bool> directory_login_cache::enter(const password_digest& id,
                                          external_directory::answer& then) {
  if (!callers_.take())
    return fail(errc::resource_exhausted,
                "too many logins in progress; retry later");
  return open_.update(id, [&then](std::optional<answers>& waiting) {
    if (!waiting)
      waiting.emplace();
    waiting->push_back(std::move(then));
    return waiting->size() == 1;
  });
}

directory_login_cache::answers
directory_login_cache::leave(const password_digest& id) {
  answers out;
  open_.update(id, [&out](std::optional<answers>& waiting) {
    out.swap(*waiting);
    waiting.reset();
  });
  callers_.give(out.size());
  return out;
}

} // namespace muster::common
