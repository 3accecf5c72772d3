#include <string>
#include <utility>

#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/grpc/handlers.hpp"
#include "protocols/apis/nacos/grpc/node_calls.hpp"
#include "protocols/frontend/store/locks.hpp"

/// The SDKs' locks have no namespace, and any client can release them.
namespace muster::nacos::remote {

namespace {

std::expected<pb::LockChange, reply> read_change(const request& r) {
  const auto refuse = [&r](std::string_view why) {
    return std::unexpected(bad(r, code::invalid, why));
  };
  json_fields in(r.body);
  const auto operation = in.text_or("lockOperationEnum");
  const auto* instance = in.object("lockInstance");
  if (!in.good())
    return std::unexpected(malformed());
  if (operation != "ACQUIRE" && operation != "RELEASE")
    return refuse("There is no Handler of such operations!");
  if (instance == nullptr)
    return refuse("lockInstance is null.");
  json_fields lock(*instance);
  const auto key = lock.text("key");
  const auto type = lock.text("lockType");
  const bool has_time = lock.text("expiredTime").has_value();
  const auto ttl = lock.number("expiredTime", 0);
  if (!lock.good())
    return std::unexpected(malformed());
  if (!key || !type)
    return refuse("lockType or lockKey is null.");
  if (*type != "NACOS_LOCK")
    return refuse("lockType: " + std::string{*type} + " is not exist.");
  const bool takes = operation == "ACQUIRE";
  if (takes && !has_time)
    return refuse("expiredTime is null.");
  pb::LockChange change;
  change.set_kind(takes ? pb::LockChange::ACQUIRE : pb::LockChange::BREAK);
  change.set_space(std::string{public_namespace});
  change.set_key(std::string{*key});
  change.set_owner(r.from.info().connection_id);
  change.set_ttl_ms(frontend::lock_ttl_ms(ttl));
  return change;
}

} // namespace

awaitable<reply> operate_lock(request& r) {
  auto change = read_change(r);
  if (!change)
    co_return std::move(change.error());
  const auto done =
      co_await frontend::change_lock(scope_of(r), std::move(*change));
  if (!done)
    co_return bad(r, done.error());
  std::string members =
      done->is_done ? R"("result":true)" : R"("result":false)";
  if (done->is_done && done->holder)
    members += R"(,"fenceToken":)" + std::to_string(done->holder->fence());
  co_return good(r, members);
}

} // namespace muster::nacos::remote
