#include "tools/agent/host_state.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/support/resolver/look_up.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "tools/agent/data_directory.hpp"

namespace muster::agent {

namespace {

/// The local address of the route to the cluster. No packet is sent.
std::optional<std::string> address_toward(const agent_config& config) {
  constexpr milliseconds lookup_timeout{1'000};
  asio::io_context loop;
  for (const auto& server : config.servers) {
    const auto target = parse_host_port(server);
    if (!target)
      continue;
    for (const auto& ip :
         look_up(target->host, lookup_timeout).value_or(ip_addresses{})) {
      boost::system::error_code problem;
      asio::ip::udp::socket socket(loop);
      const auto address = asio::ip::make_address(ip, problem);
      if (!problem && !socket.connect({address, target->port}, problem))
        return socket.local_endpoint().address().to_string();
    }
  }
  return std::nullopt;
}

result<std::string> choose_address(const agent_config& config,
                                   const std::string& previous) {
  if (!config.advertise_address.empty())
    return config.advertise_address;
  if (auto found = address_toward(config))
    return std::move(*found);
  if (!previous.empty())
    return previous;
  return fail(errc::unavailable,
              "cannot find this host's address, because there is no route to "
                  + config.servers.front() + "; set advertise_addr");
}

const std::string& configured_token(const agent_config& config,
                                    const std::string& name) {
  const auto& tokens = config.tokens;
  return name == token_names::by_default ? tokens.default_token
         : name == token_names::recovery ? tokens.recovery
         : name == token_names::agent    ? tokens.agent
         : name == token_names::dns      ? tokens.dns
                                         : tokens.service_registration;
}

/// The settings that take effect only at the start.
auto fixed_settings(const agent_config& config) {
  return std::tie(config.node_name, config.node_id, config.datacenter,
                  config.data_dir, config.advertise_address, config.http,
                  config.https, config.dns, config.recursors,
                  config.https_verify_incoming);
}

} // namespace

result<std::unique_ptr<host_state>> host_state::open(agent_config config) {
  const std::filesystem::path directory = config.data_dir;
  MUSTER_TRY(lock_data_directory(directory));
  auto node_id = config.node_id.empty() ? load_node_id(directory)
                                        : ascii::lower(config.node_id);
  MUSTER_TRY(node_id);
  const auto loaded = load_state(directory);
  MUSTER_TRY(loaded);
  auto saved = loaded->value_or(wire::AgentState());
  auto address = choose_address(config, saved.address());
  MUSTER_TRY(address);
  auto out = std::make_unique<host_state>(
      std::move(config), std::move(*node_id), std::move(*address));
  const bool takes_over = !*loaded || has_consul_run_since_save(directory);
  if (!takes_over)
    out->restore(saved);
  MUSTER_TRY(out->catalog_.load_files(out->config_));
  // Consul's stored checks can belong to a service from a file.
  if (takes_over) {
    import_consul_state(directory, out->catalog_, saved);
    import_consul_statuses(directory, out->catalog_);
  }
  if (out->config_.persists_tokens)
    out->tokens_.insert(saved.tokens().begin(), saved.tokens().end());
  for (const auto& [name, secret] : out->tokens_)
    if (const auto& configured = configured_token(out->config_, name);
        !secret.empty() && !configured.empty() && secret != configured)
      spdlog::warn(
          "the stored token {} from the API replaces the one in the "
          "configuration. To use that one, set an empty token through the API",
          name);
  if (saved.has_cluster())
    out->cluster_ = saved.cluster();
  // The earlier list may have led to another cluster.
  if (out->cluster_
      && !std::ranges::equal(saved.servers(), out->config_.servers))
    out->cluster_->clear_member_hosts();
  out->catalog_.take_changes();
  const auto written = save_state(directory, out->snapshot());
  // A disk that has become full must not take DNS and the API from the host.
  if (!*loaded)
    MUSTER_TRY(written);
  if (written)
    out->finished_save_ = out->wanted_save_;
  return out;
}

host_state::host_state(agent_config config, std::string node_id,
                       std::string address)
    : config_(std::move(config)), node_id_(std::move(node_id)),
      address_(std::move(address)), boot_id_(read_boot_id()),
      catalog_(config_.node_name, address_) {}

void host_state::restore(const wire::AgentState& saved) {
  // On a full disk, a check may have failed since the file was last written.
  const bool keeps_statuses =
      saved.boot_id() == boot_id_ && save_state(config_.data_dir, saved);
  if (const auto restored = catalog_.restore(saved, keeps_statuses); !restored)
    spdlog::error("cannot restore the registrations in {}: {}",
                  config_.data_dir, restored.error().message);
}

std::map<std::string, std::string> host_state::node_meta() const {
  auto out = config_.node_meta;
  out.emplace("consul-network-segment", "");
  out.emplace("consul-version", v1::emulated_consul_version);
  return out;
}

result<void> host_state::reload(agent_config next) {
  auto updated = catalog_;
  MUSTER_TRY(updated.load_files(next));
  if (fixed_settings(next) != fixed_settings(config_))
    spdlog::warn("the node's name, ID, datacenter and address, the data "
                 "directory, the listeners and the recursors change only at a "
                 "restart");
  if (cluster_ && next.servers != config_.servers)
    cluster_->clear_member_hosts();
  // The later change of a token wins.
  std::erase_if(tokens_, [&](const auto& stored) {
    const auto& configured = configured_token(next, stored.first);
    return !configured.empty()
           && configured != configured_token(config_, stored.first);
  });
  next.node_name = config_.node_name;
  next.datacenter = config_.datacenter;
  next.data_dir = config_.data_dir;
  next.recursors = config_.recursors;
  config_ = std::move(next);
  catalog_ = std::move(updated);
  commit();
  return {};
}

std::string host_state::token(const std::string& name) const {
  if (const auto set = tokens_.find(name);
      set != tokens_.end() && !set->second.empty())
    return set->second;
  const auto& own = configured_token(config_, name);
  return own.empty() && name != token_names::by_default
                 && name != token_names::recovery
             ? token(token_names::by_default)
             : own;
}

void host_state::set_token(const std::string& name, std::string secret) {
  tokens_[name] = std::move(secret);
  ++revision_;
  changed.notify_all();
  request_save();
}

void host_state::remember_cluster(const wire::ClusterInfo& cluster) {
  if (cluster_ && cluster_->SerializeAsString() == cluster.SerializeAsString())
    return;
  cluster_ = cluster;
  request_save();
}

change_level host_state::commit() {
  const auto level = catalog_.take_changes();
  if (level == change_level::output) {
    ++output_revision_;
  } else if (level != change_level::none) {
    ++revision_;
    request_save();
  }
  if (level != change_level::none)
    changed.notify_all();
  return level;
}

wire::AgentState host_state::snapshot() const {
  wire::AgentState out;
  catalog_.save(out);
  out.set_boot_id(boot_id_);
  out.set_address(address_);
  out.mutable_servers()->Assign(config_.servers.begin(), config_.servers.end());
  if (cluster_)
    *out.mutable_cluster() = *cluster_;
  if (config_.persists_tokens)
    out.mutable_tokens()->insert(tokens_.begin(), tokens_.end());
  return out;
}

void host_state::request_save() {
  ++wanted_save_;
  saves_.notify_all();
}

awaitable<void> host_state::keep_saving() {
  constexpr milliseconds retry_delay{5'000};
  for (;;) {
    const bool is_wanted = co_await saves_.wait_until(
        steady_now() + (last_save_ ? idle_wait : retry_delay),
        [this] { return finished_save_ != wanted_save_; });
    if (!is_wanted && last_save_)
      continue;
    const auto number = wanted_save_;
    const auto start = [this](auto done) {
      asio::post(disk_, [directory = config_.data_dir, state = snapshot(),
                         done] { done(save_state(directory, state)); });
    };
    auto saved = co_await common::wait_for<void>(start);
    if (!saved && last_save_)
      spdlog::error("cannot save the agent's state: {}", saved.error().message);
    last_save_ = std::move(saved);
    finished_save_ = number;
    saves_.notify_all();
  }
}

awaitable<result<void>> host_state::flush() {
  constexpr milliseconds disk_timeout{10'000};
  const bool is_done = co_await saves_.wait_until(
      steady_now() + disk_timeout,
      [this, wanted = wanted_save_] { return finished_save_ >= wanted; });
  if (!is_done)
    co_return fail(errc::deadline_exceeded, "the disk does not respond");
  co_return last_save_;
}

} // namespace muster::agent
