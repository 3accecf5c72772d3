#include "protocols/consul/checks/dialogue.hpp"

#include <utility>

namespace muster::consul::checks {

namespace {

class tcp_dialogue final : public dialogue {
public:
  explicit tcp_dialogue(const pb::Probe& probe)
      : success_{passing,
                 (probe.uses_tls() ? "TCP+TLS connect " : "TCP connect ")
                     + probe.target() + ": Success"} {}

  std::optional<finding> connected() override { return success_; }
  std::optional<finding> hear(std::string_view) override { return success_; }
  std::string say() override { return {}; }

private:
  finding success_;
};

/// Silence passes: only a refusal shows that nobody listens.
class udp_dialogue final : public dialogue {
public:
  explicit udp_dialogue(const pb::Probe& probe)
      : success_{passing, "UDP connect " + probe.target() + ": Success"} {}

  std::optional<finding> hear(std::string_view) override { return success_; }
  finding unanswered() override { return success_; }
  std::string say() override { return std::exchange(unsent_, {}); }

private:
  finding success_;
  std::string unsent_{user_agent};
};

} // namespace

result<plan> plan_of(const pb::CheckRecord& check) {
  const auto& probe = check.probe();
  const auto& type = check.type();
  if (type == "http")
    return http_plan(probe);
  const auto& target = probe.target();
  const auto slash = type == "grpc" ? target.find('/') : target.npos;
  const auto authority = std::string(target.starts_with(':') ? "localhost" : "")
                             .append(target, 0, slash);
  const auto to = parse_host_port(authority);
  if (!to)
    return fail(errc::invalid_argument, "the target is not host:port");
  plan out;
  out.to = *to;
  out.is_udp = type == "udp";
  out.uses_tls = probe.uses_tls() && !out.is_udp;
  out.is_http2 = type == "grpc" || type == "h2ping";
  if (type == "tcp")
    out.talk = std::make_unique<tcp_dialogue>(probe);
  else if (type == "udp")
    out.talk = std::make_unique<udp_dialogue>(probe);
  else if (type == "h2ping")
    out.talk = ping_dialogue();
  else if (type == "grpc")
    out.talk = grpc_dialogue(
        probe, authority, slash == target.npos ? "" : target.substr(slash + 1));
  else
    return fail(errc::invalid_argument,
                "checks of type " + type + " are not run");
  return out;
}

} // namespace muster::consul::checks
