#include "tools/musterctl/operator/plan/election.hpp"

#include <chrono>

#include "actors/core/base/utc_text.hpp"
#include "tools/musterctl/operator/plan/resource.hpp"

namespace muster::k8s_operator {

std::optional<json::value> election::bid(const json::value& lease,
                                         steady_time now, wall_time wall) {
  const auto holder = text_at(lease, {"spec", "holderIdentity"});
  // The holder of a deleted Lease still acts until its term ends.
  if (const auto version = text_at(lease, {"metadata", "resourceVersion"});
      !lease.is_null() && version != version_) {
    version_ = version;
    holder_ = holder;
    expires_ = now
               + std::chrono::seconds(
                   number_at(lease, {"spec", "leaseDurationSeconds"}));
  }
  if (!holder_.empty() && holder_ != identity_ && now < expires_)
    return std::nullopt;
  const auto time = utc_text(to_unix_ms(wall)) + "000Z";
  const bool is_renewal = holder == identity_;
  json::object spec{
      {"holderIdentity", identity_},
      {"leaseDurationSeconds", duration_s_},
      {"acquireTime", time},
      {"renewTime", time},
      {"leaseTransitions", number_at(lease, {"spec", "leaseTransitions"})
                               + (is_renewal || lease.is_null() ? 0 : 1)}};
  if (is_renewal)
    spec["acquireTime"] = value_at(lease, {"spec", "acquireTime"});
  json::object out{{"metadata", json::object{{"name", operator_name}}}};
  if (lease.is_object())
    out = lease.get_object();
  out["spec"] = std::move(spec);
  return json::value(std::move(out));
}

std::optional<json::value> election::release(const json::value& lease) const {
  if (text_at(lease, {"spec", "holderIdentity"}) != identity_)
    return std::nullopt;
  auto out = lease;
  out.at("spec").as_object().erase("holderIdentity");
  return out;
}

} // namespace muster::k8s_operator
