// What the node makes of a module's key service that misbehaves.
#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "actors/support/sealing/key_service.hpp"

using namespace muster;

namespace {

struct scripted_service final : sealing::key_service {
  std::function<result<std::string>()> respond;

  result<std::string> wrap(std::string_view, std::string_view,
                           const std::stop_token&) override {
    return respond();
  }
  result<std::string> unwrap(std::string_view, std::string_view,
                             const std::stop_token&) override {
    return respond();
  }
};

struct service_fixture {
  std::shared_ptr<scripted_service> service =
      std::make_shared<scripted_service>();
  sealing::key_services services;
  std::string data_key = std::string(32, 'k');
  std::stop_source stopper;

  service_fixture() { services.add("test", service, "the test service"); }

  void respond_with(const result<std::string>& output) const {
    service->respond = [output] { return output; };
  }
  errc wrap_code() const {
    const auto output =
        services.wrap("module:test:a", data_key, stopper.get_token());
    return output ? errc::ok : output.error().code;
  }
  errc unwrap_code() const {
    const auto output =
        services.unwrap("module:test:a", "wrapped", stopper.get_token());
    return output ? errc::ok : output.error().code;
  }
};

bool has_service_warning() {
  return !external::failures(system_clock().steady()).empty();
}

} // namespace

TEST_CASE_FIXTURE(service_fixture, "a key service's output is checked") {
  for (const auto& invalid :
       {std::string(), data_key, "v1:" + data_key, std::string(2'049, 'w')}) {
    respond_with(invalid);
    CHECK(wrap_code() == errc::unavailable);
  }
  respond_with(std::string(40, 'w'));
  CHECK(wrap_code() == errc::ok);
  CHECK(unwrap_code() == errc::unavailable);
  respond_with(data_key);
  CHECK(unwrap_code() == errc::ok);
  stopper.request_stop();
  CHECK(unwrap_code() == errc::unavailable);
}

TEST_CASE_FIXTURE(service_fixture,
                  "a key service that hangs raises a warning") {
  const auto later = system_clock().steady() + std::chrono::minutes(1);
  std::vector<external::failure> during_call;
  service->respond = [&] {
    CHECK_FALSE(has_service_warning());
    during_call = external::failures(later);
    return data_key;
  };
  CHECK(unwrap_code() == errc::ok);
  REQUIRE(during_call.size() == 1);
  CHECK(during_call[0].reason == "a call has not returned for 10 seconds");
  CHECK(external::failures(later).empty());
}

TEST_CASE_FIXTURE(service_fixture, "a key service's failures raise a warning") {
  respond_with(fail(errc::invalid_argument, "there is no such key"));
  CHECK(wrap_code() == errc::invalid_argument);
  CHECK(!has_service_warning());
  CHECK(unwrap_code() == errc::unavailable);
  CHECK(has_service_warning());
  services.forget_failures();
  CHECK(!has_service_warning());
  service->respond = []() -> result<std::string> {
    throw std::runtime_error("broken");
  };
  CHECK(wrap_code() == errc::unavailable);
  CHECK(unwrap_code() == errc::unavailable);
  CHECK(has_service_warning());
}

TEST_CASE_FIXTURE(service_fixture, "a key ID names a service and a safe name") {
  CHECK(services.check("module:test:a.b-c_1").has_value());
  for (const auto* key_id :
       {"module:other:a", "module:test", "module:test:", "module:test:..",
        "module:test:a/b", "module:test:a:b", "kms:test:a"})
    CHECK(!services.check(key_id).has_value());
}
