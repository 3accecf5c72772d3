#pragma once

#include <atomic>
#include <string>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/clock.hpp"
#include "muster/audit.pb.h"

/// What all tests of the audit log need.
namespace muster::test {

/// Stands still until it is moved; any thread.
class set_clock final : public clock {
public:
  wall_time wall() const override {
    return wall_time{milliseconds{ms_ + offset_}};
  }
  steady_time steady() const override {
    return steady_time{milliseconds{ms_.load()}};
  }
  void advance(milliseconds by) { ms_ += by.count(); }
  /// Somebody changes the time of day.
  void set_back(milliseconds by) { offset_ -= by.count(); }

private:
  std::atomic<std::int64_t> ms_{1'790'000'000'000};
  std::atomic<std::int64_t> offset_{0};
};

inline pb::AuditRecord change_of(const std::string& resource,
                                 const std::string& user = "ann") {
  pb::AuditRecord out;
  out.set_user(user);
  out.set_address("10.0.0.1");
  out.set_door("http");
  out.set_request("POST /nacos/v1/cs/configs");
  out.set_operation(pb::AuditRecord::CREATE);
  out.set_subject(pb::AuditRecord::CONFIG);
  out.set_resource(resource);
  out.set_code(200);
  return out;
}

inline pb::AuditRecord refusal_of(const std::string& user,
                                  const std::string& address = "10.0.0.1") {
  auto out = change_of("public:g:config/a", user);
  out.set_address(address);
  out.set_outcome(pb::AuditRecord::DENIED);
  out.set_code(403);
  return out;
}

} // namespace muster::test
