#include "protocols/apis/federation/link/incoming_call.hpp"

#include <memory>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "protocols/frontend/auth/audit_record.hpp"

namespace muster::federation {

namespace {

struct link_method {
  wire::Hello::PurposeCase purpose;
  std::string_view name;
  common::permission needs;
  /// The caller repeats it for as long as it is refused, so its audit records
  /// would flood the log.
  bool is_retried = false;
};

constexpr common::permission link_read{common::scope::product,
                                       common::action::read};
constexpr common::permission link_write{common::scope::product,
                                        common::action::write};
constexpr common::permission link_config_write{
    common::scope::product, common::action::write, common::resource::config};

constexpr link_method link_methods[] = {
    {wire::Hello::PURPOSE_NOT_SET, "federation unknown", link_read},
    {wire::Hello::kFollow, "federation follow", link_read, true},
    {wire::Hello::kProbe, "federation probe", link_read},
    {wire::Hello::kRequest, "federation forward", link_read},
    {wire::Hello::kInvitation, "federation add", link_write},
    {wire::Hello::kHandOver, "federation promote", link_write},
    {wire::Hello::kApply, "federation apply", link_config_write},
};

const link_method& link_method_of(const wire::Hello& hello) {
  for (const auto& method : link_methods)
    if (method.purpose == hello.purpose_case())
      return method;
  return link_methods[0];
}

} // namespace

incoming_call::incoming_call(const wire::Hello& hello, std::string_view peer_ip,
                             trace_context& context)
    : request_view(link_method_of(hello).needs, {},
                   access::transport_kind::grpc, peer_ip),
      hello_(hello), span_(trace::span::enter(context)), trace_(context) {}

std::vector<std::string> incoming_call::resources() const {
  if (hello_.has_hand_over())
    return {hello_.hand_over()};
  if (!hello_.has_apply())
    return {};
  const auto& key = hello_.apply().key();
  return {key.namespace_id() + ":" + key.group() + ":config/" + key.data_id()};
}

result<void> incoming_call::admit(const pipeline::chain& chain,
                                  bool is_linked) {
  if (!is_linked)
    if (auto denied = chain.limit_address(*this))
      return std::unexpected(std::move(denied->why));
  is_admitted_ = true;
  return {};
}

void incoming_call::finish(errc code, audit::recorder* audit_log) {
  const auto& method = link_method_of(hello_);
  span_.name(method.name)
      .set("muster.door", "federation")
      .set("muster.datacenter", hello_.name())
      .set("client.address", address);
  if (code != errc::ok)
    span_.fail(code);
  span_.end();
  if (audit_log == nullptr || !is_admitted_ || method.is_retried)
    return;
  // Unless the call has succeeded, the name may be only a claim.
  const auto cluster = std::make_shared<access::principal>();
  cluster->name = audit::clip("datacenter:" + hello_.name());
  access::caller caller;
  caller.who = cluster;
  common::audited_request request{.needs = needs, .who = caller};
  if (code != errc::ok)
    request.outcome = code == errc::permission_denied ? pb::AuditRecord::DENIED
                                                      : pb::AuditRecord::FAILED;
  if (common::is_audited(request))
    audit_log->add(
        common::audit_record(request, resources(),
                             {.transport = "federation",
                              .request = std::string(method.name),
                              .address = address,
                              .code = static_cast<std::uint32_t>(code),
                              .trace = trace_}));
}

} // namespace muster::federation
