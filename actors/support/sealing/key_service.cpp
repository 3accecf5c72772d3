#include "actors/support/sealing/key_service.hpp"

#include <exception>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/support/external/pending_call.hpp"

namespace muster::sealing {
namespace {

constexpr std::size_t data_key_bytes = 32;

struct module_key {
  std::string_view module_name;
  std::string_view key_name;
};

module_key split_key_id(std::string_view key_id) {
  take_until(key_id, ':');
  const auto module_name = take_until(key_id, ':');
  return {module_name, key_id};
}

/// A service may use the name as a file name or as a segment of a URL.
bool is_safe_name(std::string_view name, std::size_t bytes_max) {
  return !name.empty() && name.size() <= bytes_max && !name.starts_with('.')
         && ascii::is_made_of(name, "-_.");
}

/// Turns exceptions into errors, and makes the message fit for a response.
result<std::string>
call_service(std::string_view module_name,
             const std::function<result<std::string>()>& operation,
             const std::stop_token& stop) {
  constexpr std::size_t message_bytes_max = 300;
  if (stop.stop_requested())
    return fail(errc::unavailable, "the node is stopping");
  const external::pending_call watched("the key service "
                                       + std::string(module_name));
  error failure{errc::internal, "it threw an exception"};
  try {
    auto output = operation();
    if (output)
      return output;
    failure = std::move(output.error());
  } catch (const std::exception& thrown) {
    failure.message.append(": ").append(thrown.what());
  } catch (...) {
    // There is no further detail to report.
  }
  return fail(failure.code,
              to_utf8(failure.message.substr(0, message_bytes_max)));
}

std::unexpected<error> service_error(errc code, std::string_view module_name,
                                     std::string_view reason) {
  std::string message = "the key service ";
  message.append(module_name).append(" failed: ").append(reason);
  return fail(code, std::move(message));
}

} // namespace

void key_services::add(std::string module_name,
                       std::shared_ptr<key_service> service,
                       std::string title) {
  const external::remote_system status(
      external::description{.title = std::move(title)});
  by_module_.emplace(std::move(module_name), entry{std::move(service), status});
}

result<void> key_services::check(std::string_view key_id) const {
  const auto [module_name, key_name] = split_key_id(key_id);
  // The ID may come from a key file, so a malformed one is never quoted.
  if (!is_module_key(key_id) || !is_safe_name(module_name, 32)
      || !is_safe_name(key_name, 128))
    return fail(errc::invalid_argument,
                "a module's key must be module:MODULE:KEY, where KEY has up to "
                "128 letters, digits, '-', '_' and '.', and does not start "
                "with a dot");
  if (by_module_.contains(module_name))
    return {};
  std::string message = "the key needs the key service ";
  message.append(module_name)
      .append(", which this server lacks; use a build that has this module, "
              "and set ")
      .append(module_name)
      .append(".enabled");
  return fail(errc::invalid_argument, std::move(message));
}

result<std::string> key_services::wrap(std::string_view key_id,
                                       std::string_view data_key,
                                       const std::stop_token& stop) const {
  MUSTER_TRY(check(key_id));
  const auto key = split_key_id(key_id);
  const auto& holder = by_module_.find(key.module_name)->second;
  auto wrapped = call_service(
      key.module_name,
      [&] { return holder.service->wrap(key.key_name, data_key, stop); }, stop);
  if (wrapped
      && (wrapped->size() <= data_key_bytes
          || wrapped->size() > key_service::wrapped_bytes_max
          || wrapped->contains(data_key)))
    wrapped = fail(errc::internal, "it returned no valid wrapped key");
  if (wrapped) {
    holder.status.succeeded();
    return wrapped;
  }
  // A key name that a user has mistyped is no reason to warn the operator.
  if (wrapped.error().code == errc::invalid_argument)
    return service_error(errc::invalid_argument, key.module_name,
                         wrapped.error().message);
  holder.status.failed(wrapped.error().message);
  return service_error(errc::unavailable, key.module_name,
                       wrapped.error().message);
}

result<std::string> key_services::unwrap(std::string_view key_id,
                                         std::string_view wrapped,
                                         const std::stop_token& stop) const {
  MUSTER_TRY(check(key_id));
  const auto key = split_key_id(key_id);
  const auto& holder = by_module_.find(key.module_name)->second;
  auto data_key = call_service(
      key.module_name,
      [&] { return holder.service->unwrap(key.key_name, wrapped, stop); },
      stop);
  if (data_key && data_key->size() != data_key_bytes)
    data_key = fail(errc::internal, "it returned no data key of 32 bytes");
  if (data_key) {
    holder.status.succeeded();
    return data_key;
  }
  holder.status.failed(data_key.error().message);
  return service_error(errc::unavailable, key.module_name,
                       data_key.error().message);
}

void key_services::forget_failures() const {
  for (const auto& [module_name, holder] : by_module_)
    holder.status.succeeded();
}

} // namespace muster::sealing
