#include "protocols/memquorum/grpc_guard.hpp"

#include <array>
#include <utility>

#include "protocols/common/access/audit_record.hpp"

namespace muster::memquorum {

namespace {

/// Of `ipv4:1.2.3.4:5678` or `ipv6:[::1]:5678`.
std::string_view address_of(std::string_view peer) {
  peer.remove_prefix(peer.find(':') + 1);
  peer = peer.substr(0, peer.rfind(':'));
  return peer.starts_with('[') ? peer.substr(1, peer.size() - 2) : peer;
}

result<void> unless(std::optional<common::overload> over) {
  if (over)
    return fail(errc::resource_exhausted, std::move(over->message));
  return {};
}

} // namespace

grpc_guard::grpc_guard(api::node& node, const door& shared,
                       std::string_view method, const common::permission& needs,
                       std::string_view peer)
    : node_(node), shared_(shared), method_(method), needs_(needs),
      address_(address_of(peer)) {}

common::authorizer grpc_guard::authorizer() const {
  return {shared_.auth, node_, shared_.who_is};
}

result<void> grpc_guard::decide(const access::caller& who) const {
  auto allowed = authorizer().decide(needs_, who,
                                     [this] { return std::array{resource_}; });
  if (allowed || (who.who && !who.who->name.empty()))
    return allowed;
  return fail(errc::unauthenticated, "missing or invalid token; send the "
                                     "metadata 'authorization: Bearer TOKEN'");
}

result<void> grpc_guard::admit(std::string_view authorization,
                               std::string resource) {
  resource_ = std::move(resource);
  if (needs_.where == common::scope::always)
    return {};
  if (api::is_closed(node_))
    return fail(errc::unavailable,
                "this node is not serving requests; retry on another node");
  const bool limits = shared_.traffic && shared_.traffic->limits_requests();
  if (limits)
    if (auto fine = unless(shared_.traffic->arrive({}, needs_, address_));
        !fine)
      return fine;
  if (shared_.auth.any()) {
    const common::shown_credentials shown{common::bearer_token(authorization)};
    auto known = authorizer().recognise(needs_.where, access::door::grpc,
                                        address_, shown);
    if (known && !*known)
      return std::unexpected(std::move(known->error()));
    if (known)
      who_ = std::move(**known);
    if (auto allowed = decide(who_.caller); !allowed)
      return allowed;
  } else {
    who_.caller.who = access::anybody();
  }
  if (limits)
    return unless(shared_.traffic->go_on({}, needs_, who_.caller));
  return {};
}

result<void> grpc_guard::still_admits() const {
  return decide(authorizer().renew(who_));
}

void grpc_guard::record(errc outcome) const {
  using entry = pb::AuditRecord;
  if (!shared_.audit)
    return;
  common::audited_request what{.needs = needs_, .who = who_.caller};
  what.changes = method_ == "Delete" ? entry::DELETE : entry::CREATE;
  if (outcome == errc::unauthenticated || outcome == errc::permission_denied)
    what.outcome = entry::DENIED;
  else if (outcome != errc::ok)
    what.outcome = entry::FAILED;
  if (!common::is_audited(what))
    return;
  auto out =
      common::audit_record(what, {&resource_, resource_.empty() ? 0U : 1U});
  out.set_address(address_);
  out.set_door("grpc");
  out.set_request(std::string(method_));
  out.set_code(static_cast<std::uint32_t>(outcome));
  shared_.audit->add(std::move(out));
}

} // namespace muster::memquorum
