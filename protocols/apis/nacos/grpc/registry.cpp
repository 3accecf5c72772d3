#include "protocols/apis/nacos/grpc/registry.hpp"

#include <optional>
#include <utility>

#include "protocols/base/http/params.hpp"

namespace muster::nacos::remote {

namespace {

std::string make_id(std::string_view peer, wall_time now) {
  const auto [ip, port] = parse_peer(peer);
  return std::to_string(to_unix_ms(now)) + '_' + ip + '_' + port;
}

} // namespace

std::string registry::id_of(std::string_view peer, wall_time now) {
  return clients_.read(peer, [&](const client_ptr* known) {
    if (known != nullptr)
      return (*known)->info().connection_id;
    return promised_.update(peer, [&](std::optional<std::string>& id) {
      return id ? *id : id.emplace(make_id(peer, now));
    });
  });
}

std::shared_ptr<client> registry::add(std::shared_ptr<client> one) {
  const auto peer = one->peer();
  return clients_.update(peer, [&](std::optional<client_ptr>& known) {
    promised_.update(peer, [](std::optional<std::string>& id) { id.reset(); });
    if (!known) {
      known.emplace();
      count_.enter();
    }
    return std::exchange(*known, std::move(one));
  });
}

void registry::remove(const client& one) {
  // Destroyed after the lock is gone.
  client_ptr last;
  clients_.update(one.peer(), [&](std::optional<client_ptr>& known) {
    if (!known || known->get() != &one)
      return;
    last = std::move(*known);
    known.reset();
    count_.leave();
  });
}

std::shared_ptr<client> registry::find(std::string_view peer) const {
  return clients_.read(peer, [](const client_ptr* known) {
    return known != nullptr ? *known : nullptr;
  });
}

std::shared_ptr<client> registry::find_id(std::string_view id) const {
  for (auto& one : all())
    if (one->info().connection_id == id)
      return one;
  return nullptr;
}

std::vector<std::shared_ptr<client>> registry::all() const {
  std::vector<std::shared_ptr<client>> out;
  clients_.for_each([&out](const client_ptr& one) { out.push_back(one); });
  return out;
}

} // namespace muster::nacos::remote
