#include "protocols/apis/nacos/grpc/streams.hpp"

#include <algorithm>
#include <tuple>

#include "actors/core/fitness/view.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"

namespace muster::nacos::remote {

namespace {

void ask_to_move(client& one, std::string_view target, steady_time now) {
  one.note_asked_to_move(now);
  common::tell(one.actor(), api::client_reset{std::string{target}});
}

/// These SDKs try a member that they are sent to until it responds, and never
/// another one.
bool retries_target_forever(const api::client_info& sdk) {
  return api::is_go_sdk(sdk) || sdk.version.starts_with("Nacos-Python-Client");
}

bool is_draining(const api::node& node) {
  const auto members = node.members();
  const auto* const own = members ? members->find(members->self) : nullptr;
  return node.state() == api::node_state::draining
         || (own != nullptr && own->state == api::member_state::draining);
}

} // namespace

api::client_counts streams::counts() const {
  api::client_counts out;
  for (const auto& one : clients_->all()) {
    ++out.all;
    out.sdks += api::is_server(one->info()) ? 0 : 1;
  }
  return out;
}

std::vector<api::client_row> streams::rows() const {
  std::vector<api::client_row> out;
  const auto now = node_.time().steady();
  for (const auto& one : clients_->all())
    out.push_back({.info = one->info(),
                   .remote_port = parse_peer(one->peer()).port,
                   .local_port = port_,
                   .since = one->since(),
                   .active = node_.time().wall() - one->silent_for(now),
                   .actor = one->actor()});
  return out;
}

void streams::visit(
    const std::function<void(const api::client_info&)>& use) const {
  for (const auto& client : clients_->all())
    use(client->info());
}

bool streams::reset(std::string_view connection_id, std::string_view target) {
  const auto one = clients_->find_id(connection_id);
  if (!one)
    return false;
  const auto now = node_.time().steady();
  frontend::note_client_move(now);
  ask_to_move(*one, target, now);
  return true;
}

void streams::ask_cache(std::string_view connection_id, const key_view& config,
                        cache_reader then) {
  if (const auto one = clients_->find_id(connection_id))
    one->ask_cache(config, std::move(then));
}

std::size_t streams::shed(std::size_t keep,
                          std::span<const std::string> targets) {
  auto all = clients_->all();
  std::erase_if(all, [](const auto& one) { return api::is_server(one->info()); });
  auto surplus = all.size() - std::min(all.size(), keep);
  const auto now = node_.time().steady();
  // Of those never asked, the oldest first, as Nacos does. Users of locks come
  // last, because their waiters would lose their places.
  std::vector<
      std::tuple<bool, steady_time, wall_time, std::string_view, client*>>
      staying;
  for (const auto& one : all)
    if (const auto asked = one->asked_to_move();
        asked == steady_time{} || now - asked >= moves_within)
      staying.emplace_back(one->has_lock_session(), asked, one->since(),
                           one->peer(), one.get());
  surplus -= std::min(surplus, all.size() - staying.size());
  const auto asked = std::min(surplus, staying.size());
  std::ranges::partial_sort(staying, staying.begin()
                                         + static_cast<std::ptrdiff_t>(asked));
  // Members often leave together, before they can learn it of each other. An
  // unfit node's knowledge of the others may be outdated.
  const auto fitness = node_.fitness();
  const bool targets_may_leave =
      is_draining(node_)
      || (fitness && fitness->own.cause != fitness::ailment::none);
  for (std::size_t i = 0; i < asked; ++i) {
    auto& sdk = *std::get<client*>(staying[i]);
    std::string_view target;
    if (targets_may_leave && retries_target_forever(sdk.info()))
      target = any_member;
    else if (!targets.empty())
      target = targets[i % targets.size()];
    // A drained member goes on asking newcomers and clients that do not obey,
    // which must not suspend the checks of rollouts.
    if (sdk.asked_to_move() == steady_time{}
        && node_.time().wall() - sdk.since() >= moves_within)
      frontend::note_client_move(now);
    ask_to_move(sdk, target, now);
  }
  return asked;
}

} // namespace muster::nacos::remote
