#include "actors/runtime/cluster/joiner.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/discovery.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/cluster/join_admission.hpp"
#include "actors/runtime/cluster/join_calls.hpp"
#include "actors/support/resolver/look_up.hpp"

namespace muster::runtime {

namespace {

struct begin_join_round {};
struct check_join_names {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::begin_join_round)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::check_join_names)

namespace muster::runtime {

namespace {

constexpr milliseconds join_round_pause{300};
/// Used after `quick_join_rounds` rounds without a change.
constexpr milliseconds slow_join_round_pause{2'000};
constexpr unsigned quick_join_rounds = 30;
constexpr milliseconds join_names_pause{10};
constexpr milliseconds join_names_timeout{5'000};
constexpr milliseconds join_admission_timeout{15'000};
constexpr std::size_t join_addresses_per_name_max = 64;

pb::JoinNode join_node_of(const cluster::member& member) {
  pb::JoinNode out;
  out.set_id(member.id.value);
  *out.mutable_address() = cluster::address_of(member);
  return out;
}

bool is_ipv6(const std::string& address) {
  return address.contains(':');
}

class joiner_state {
public:
  static inline const char* name = "joiner";

  explicit joiner_state(caf::event_based_actor* self) : self_(self) {}

  void start(joiner_dependencies parts);
  caf::result<std::string> serve(const peer_join& m);
  void begin_round();
  void check_names();

private:
  const join_options& join() const { return parts_->options.join; }
  pb::JoinStatus status() const;
  std::vector<cluster::member> founders() const;
  bool is_searching();
  bool is_own_address(const host_port& at) const;
  void probe_name(const host_port& configured, result<ip_addresses> found);
  void probe(const host_port& main, bool is_configured);
  void close_probe();
  void act(const cluster::discovery_step& step);
  void ask_to_join(std::size_t source);
  result<void> store_founders(const cluster::discovery_step& step);
  result<void> take_authority(std::size_t source);
  result<void> create_authority() const;
  void report(const std::string& reason, const std::string& detail);
  void end_round();

  caf::event_based_actor* self_;
  std::optional<joiner_dependencies> parts_;
  std::optional<cluster::discovery> discovery_;
  std::string reported_;
  unsigned rounds_without_news_ = 0;
  // The current round. `replies_` is parallel to `probes_`.
  std::vector<name_look_up> names_;
  steady_time names_deadline_;
  std::vector<cluster::join_probe> probes_;
  std::vector<join_reply> replies_;
  std::size_t open_probes_ = 0;
};

void joiner_state::start(joiner_dependencies parts) {
  parts_.emplace(std::move(parts));
  discovery_.emplace(join_node_of(parts_->options.self), join().expect);
  if (join().is_enabled)
    self_->send(self_, begin_join_round{});
}

/// Empty unless this node is founding a cluster.
std::vector<cluster::member> joiner_state::founders() const {
  const auto& options = parts_->options;
  if (const auto agreed = parts_->context.founders.load())
    return cluster::members_in(*agreed, {});
  if (join().is_undecided || !options.may_found)
    return {};
  auto all = options.peers;
  all.push_back(options.self);
  return all;
}

pb::JoinStatus joiner_state::status() const {
  pb::JoinStatus out;
  *out.mutable_node() = join_node_of(parts_->options.self);
  out.set_incarnation(parts_->options.incarnation);
  out.set_partitions(parts_->partitions);
  *out.mutable_security() = parts_->options.security;
  const auto record = parts_->context.cluster.load();
  // The membership actor may not have published what the node remembers yet.
  if (const auto& remembered = parts_->options.remembered;
      record || remembered) {
    out.set_cluster(record ? record->id() : remembered->id());
    out.set_removed(parts_->context.outsider);
    out.set_serving(parts_->own_facts().serving);
    return out;
  }
  for (const auto& each : founders())
    *out.add_founders() = join_node_of(each);
  if (out.founders().empty())
    discovery_->describe(out);
  return out;
}

caf::result<std::string> joiner_state::serve(const peer_join& m) {
  pb::JoinRequest request;
  if (!request.ParseFromString(m.request))
    return api::to_caf({errc::invalid_argument, "cannot parse a join request"});
  discovery_->probed_by(request.status());
  pb::JoinResponse response;
  *response.mutable_status() = status();
  // The TLS handshake has shown that the sender has a token or the CA itself.
  if (request.wants_authority() && join().authority)
    response.set_authority(join().authority());
  if (!request.admit())
    return response.SerializeAsString();
  admit_node(self_, *parts_, response.status(), request.status(),
             [to = share(reply{self_}),
              response](const std::string& progress) mutable {
               response.set_progress(progress);
               to->deliver(response.SerializeAsString());
             });
  return caf::delegated<std::string>{};
}

/// False while the membership actor needs no help.
bool joiner_state::is_searching() {
  const auto& context = parts_->context;
  if (context.outsider) {
    discovery_->give_up_founding();
    return true;
  }
  return !context.cluster.load() && !parts_->options.remembered
         && founders().empty();
}

void joiner_state::begin_round() {
  const bool searches = is_searching() && !parts_->context.has_joined;
  if (!searches) {
    parts_->context.join_reason.store(nullptr);
    if (!parts_->context.has_joined)
      self_->delayed_send(self_, join_round_pause, begin_join_round{});
    return;
  }
  names_.clear();
  for (const auto& each : join().addresses)
    names_.emplace_back(each.host);
  names_deadline_ = parts_->context.time.steady() + join_names_timeout;
  check_names();
}

/// Polls, because the actor must keep responding to other nodes.
void joiner_state::check_names() {
  const auto now = parts_->context.time.steady();
  std::vector<result<ip_addresses>> found;
  for (const auto& each : names_) {
    found.push_back(each.wait_until(now));
    if (!found.back() && found.back().error().code == errc::deadline_exceeded
        && now < names_deadline_) {
      self_->delayed_send(self_, join_names_pause, check_join_names{});
      return;
    }
  }
  probes_.clear();
  replies_.clear();
  open_probes_ = 1;
  for (std::size_t at = 0; at < found.size(); ++at)
    probe_name(join().addresses[at], std::move(found[at]));
  for (const auto& each : discovery_->candidates())
    probe({each.address().host(),
           static_cast<std::uint16_t>(each.address().http_port())},
          false);
  close_probe();
}

bool joiner_state::is_own_address(const host_port& at) const {
  const auto& options = parts_->options;
  if (at.port != options.self.http_port)
    return false;
  if (at.host == options.self.host || at.host == options.address)
    return true;
  const bool listens_on_all =
      options.address == "0.0.0.0" || options.address == "::";
  return listens_on_all
         && (at.host.starts_with("127.")
             || std::ranges::find(join().own_hosts, at.host)
                    != join().own_hosts.end());
}

void joiner_state::probe_name(const host_port& configured,
                              result<ip_addresses> found) {
  const auto& self = parts_->options.self;
  if (configured == host_port{self.host, self.http_port})
    return;
  if (!found) {
    probes_.push_back({cluster::address_text(configured.host, configured.port),
                       true, std::unexpected(found.error())});
    replies_.emplace_back();
    return;
  }
  // Nodes that listen on IPv4 never respond at the IPv6 addresses of a name.
  if (!is_ipv6(parts_->options.address)
      && !std::ranges::all_of(*found, is_ipv6))
    std::erase_if(*found, is_ipv6);
  found->resize(std::min(found->size(), join_addresses_per_name_max));
  for (const auto& each : *found)
    probe({each, configured.port}, true);
}

void joiner_state::probe(const host_port& main, bool is_configured) {
  auto target = cluster::address_text(main.host, main.port);
  if ((is_configured && is_own_address(main))
      || std::ranges::find(probes_, target, &cluster::join_probe::target)
             != probes_.end())
    return;
  const auto& options = parts_->options;
  const auto at = probes_.size();
  probes_.push_back({std::move(target), is_configured, {}});
  replies_.emplace_back();
  ++open_probes_;
  pb::JoinRequest request;
  *request.mutable_status() = status();
  request.set_wants_authority(join().token != nullptr);
  // A name with several addresses is in no node's certificate.
  const auto credentials = join().token  ? join().token
                           : options.tls ? options.tls->for_any_host()
                                         : nullptr;
  const auto port = static_cast<std::uint16_t>(
      main.port + options.self.cluster_port - options.self.http_port);
  probe_node(self_, {main.host, port}, credentials, request,
             [this, at](result<join_reply> got) {
               if (got) {
                 probes_[at].status = got->response.status();
                 replies_[at] = std::move(*got);
               } else {
                 probes_[at].status = std::unexpected(got.error());
               }
               close_probe();
             });
}

void joiner_state::close_probe() {
  if (--open_probes_ > 0)
    return;
  // A member may have contacted this node during the round.
  if (is_searching())
    act(discovery_->decide(status(), probes_));
  else
    end_round();
}

void joiner_state::act(const cluster::discovery_step& step) {
  using action = cluster::discovery_step::action;
  if (step.what == action::join) {
    ask_to_join(step.source);
    return;
  }
  if (step.what == action::wait)
    report(step.reason, step.detail);
  else if (const auto done = store_founders(step); !done)
    report("cannot found the cluster", done.error().message);
  end_round();
}

result<void> joiner_state::take_authority(std::size_t source) {
  if (!join().token)
    return {};
  const auto& authority = replies_[source].response.authority();
  if (authority.empty())
    return fail(errc::failed_precondition,
                probes_[source].target + " has sent no CA");
  return join().store_authority(authority);
}

result<void> joiner_state::create_authority() const {
  if (!join().token)
    return {};
  const auto created = create_cluster_authority();
  MUSTER_TRY(created);
  return join().store_authority(*created);
}

result<void> joiner_state::store_founders(const cluster::discovery_step& step) {
  auto secured = step.what == cluster::discovery_step::action::adopt
                     ? take_authority(step.source)
                     : create_authority();
  MUSTER_TRY(secured);
  auto record = std::make_shared<pb::MembershipRecord>();
  std::string names;
  for (const auto& each : step.founders) {
    names += (names.empty() ? "" : ", ") + cluster::address_text(each);
    auto& founder = *record->add_members();
    founder.set_node(each.id());
    *founder.mutable_address() = each.address();
  }
  if (const auto& remember = parts_->options.remember_founders; remember)
    MUSTER_TRY(remember(*record));
  spdlog::info("founding a new cluster with the members {}", names);
  parts_->context.founders = std::move(record);
  return {};
}

void joiner_state::ask_to_join(std::size_t source) {
  const std::string reason = "joining the cluster";
  if (const auto done = take_authority(source); !done) {
    report("cannot join the cluster", done.error().message);
    end_round();
    return;
  }
  pb::JoinRequest request;
  *request.mutable_status() = status();
  request.set_admit(true);
  send_join_request(self_, replies_[source].receiver, request,
                    join_admission_timeout,
                    [this, reason, source](const result<join_reply>& got) {
                      report(reason, got ? got->response.progress()
                                         : probes_[source].target + ": "
                                               + got.error().message);
                      end_round();
                    });
}

void joiner_state::report(const std::string& reason,
                          const std::string& detail) {
  auto line = detail.empty() ? reason : reason + ": " + detail;
  parts_->context.join_reason = std::make_shared<const std::string>(
      detail.empty() ? reason : reason + " (the log has details)");
  if (line != reported_) {
    spdlog::info("{}", line);
    reported_ = std::move(line);
    rounds_without_news_ = 0;
  } else if (++rounds_without_news_ == quick_join_rounds) {
    spdlog::warn("this node is still not a member: {}", line);
  }
}

void joiner_state::end_round() {
  replies_.clear();
  self_->delayed_send(self_,
                      rounds_without_news_ < quick_join_rounds
                          ? join_round_pause
                          : slow_join_round_pause,
                      begin_join_round{});
}

caf::behavior joiner(caf::stateful_actor<joiner_state>* self,
                     const joiner_dependencies& parts) {
  auto& s = self->state;
  s.start(parts);
  return {
      [&s](const peer_join& m) { return s.serve(m); },
      [&s](begin_join_round) { s.begin_round(); },
      [&s](check_join_names) { s.check_names(); },
  };
}

} // namespace

caf::actor spawn_joiner(caf::actor_system& system, joiner_dependencies deps) {
  // It syncs files, so it has its own thread.
  return system.spawn<caf::detached>(joiner, std::move(deps));
}

} // namespace muster::runtime
