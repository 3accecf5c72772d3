#include "protocols/common/access/directory_log_ins.hpp"

#include <utility>

#include <openssl/crypto.h>

#include "muster/command.pb.h"

namespace muster::common {

using accounts::password_digest;

directory_log_ins::directory_log_ins(std::shared_ptr<company_directory> whom,
                                     const accounts::checker_limits& limits,
                                     const clock& time)
    : whom_(std::move(whom)), callers_max_(limits.callers_max), time_(time),
      right_(limits.remembered_max, limits.remembered_for) {
  // nop
}

std::optional<directory_log_ins::known_user>
directory_log_ins::find(std::string_view name, std::string_view password) {
  const auto id = digester_(name, {}, password);
  const std::lock_guard lock(mutex_);
  const auto* known = right_.find(id, time_.steady());
  return known != nullptr ? std::optional(*known) : std::nullopt;
}

void directory_log_ins::remember(std::string_view name,
                                 std::string_view password, known_user who) {
  const auto id = digester_(name, {}, password);
  const std::lock_guard lock(mutex_);
  right_.put(id, std::move(who), time_.steady());
}

void directory_log_ins::ask(std::string name, std::string password,
                            company_directory::answer then) {
  const auto id = digester_(name, {}, password);
  const auto has_to_ask = enter(id, then);
  if (has_to_ask && *has_to_ask) {
    whom_->log_in(std::move(name), std::move(password),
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

result<bool> directory_log_ins::enter(const password_digest& id,
                                      company_directory::answer& then) {
  const std::lock_guard lock(mutex_);
  if (callers_ >= callers_max_)
    return fail(errc::resource_exhausted,
                "too many logins in progress; retry later");
  ++callers_;
  auto& waiting = open_[id];
  waiting.push_back(std::move(then));
  return waiting.size() == 1;
}

directory_log_ins::answers directory_log_ins::leave(const password_digest& id) {
  const std::lock_guard lock(mutex_);
  auto out = std::move(open_.extract(id).mapped());
  callers_ -= out.size();
  return out;
}

} // namespace muster::common
