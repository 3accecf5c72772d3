#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <doctest/doctest.h>

#include "protocols/apis/apollo/open_api/operation.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "tests/unit/protocols/frontend/http/fake_node.hpp"

using namespace muster;
using boost::asio::awaitable;

namespace {

template <class Value>
Value finish(awaitable<Value> work) {
  boost::asio::io_context io;
  auto done =
      boost::asio::co_spawn(io, std::move(work), boost::asio::use_future);
  io.run();
  return done.get();
}

class idle_client final : public http::client_link {
  void watch_close() override {}
};

/// A user without roles, who can read but not modify.
awaitable<common::product_caller>
as_reader(const common::context& /*request*/) {
  apollo::acc::Standing standing;
  standing.mutable_user()->set_name("ann");
  common::product_caller out;
  out.principal = std::make_shared<const apollo::api_caller>(
      apollo::api_caller_of(std::move(standing)));
  co_return out;
}

unsigned writes_made = 0;

awaitable<apollo::step> count_write(apollo::call& /*in*/) {
  ++writes_made;
  co_return apollo::ok();
}

apollo::step writes_unchecked(apollo::call& /*in*/) {
  return apollo::step::later(&count_write);
}

apollo::step writes_checked(apollo::call& in) {
  in.need(apollo::right::read);
  return writes_unchecked(in);
}

apollo::step responds_unchecked(apollo::call& /*in*/) {
  return apollo::ok();
}

/// The status that the client gets, and the number of writes.
template <apollo::operation& What, auto Needs>
std::pair<unsigned, unsigned> outcome_of() {
  test::fake_node node;
  const common::authorizer auth({}, node);
  const auto row = apollo::row<What, Needs>(http::method::post, "/test");
  const common::product owner{.name = "apollo",
                              .context_path = {},
                              .routes = {},
                              .authenticate = &as_reader};
  const apollo::api_context shared;
  const common::admitted who;
  http::request request;
  idle_client client;
  pipeline::request_access admitted({node, auth, nullptr}, row, owner, request,
                                    who, client, milliseconds{1'000});
  common::context context{node,    request, client,   nullptr,
                          &shared, &row,    &admitted};
  writes_made = 0;
  const auto made = finish(admitted.call(context));
  const auto refused = admitted.refusal(context, made);
  return {refused ? common::status_of(refused->kind) : made.status,
          writes_made};
}

class recorded_stream final : public rpc::stream {
public:
  std::string_view peer() const noexcept override { return "ipv4:127.0.0.1:1"; }
  std::string_view header(std::string_view /*name*/) const override {
    return {};
  }
  void add_header(std::string_view /*name*/,
                  std::string_view /*value*/) override {}
  void add_trailer(std::string_view /*name*/,
                   std::string_view /*value*/) override {}
  bool write(rpc::message /*one*/) override { return true; }
  milliseconds when_writable(std::function<void()> /*call*/) override {
    return {};
  }
  void close(error status) override { closed_with = status.code; }

  std::optional<errc> closed_with;
};

class ignored_events final : public rpc::stream_events {
  void on_message(std::string_view /*message*/) override {}
  void on_end() override {}
};

template <bool Checks>
std::shared_ptr<rpc::stream_events>
open_stream(const std::shared_ptr<pipeline::grpc_call>& call) {
  call->is_checked = Checks;
  return std::make_shared<ignored_events>();
}

} // namespace

TEST_CASE("an Apollo row enforces its permission without the operation") {
  using apollo::right;
  CHECK(outcome_of<writes_unchecked, right::modify>() == std::pair(403U, 0U));
  CHECK(outcome_of<writes_unchecked, right::read>() == std::pair(200U, 1U));
}

TEST_CASE("an Apollo operation that skips its own check has no effect") {
  using apollo::in_operation;
  CHECK(outcome_of<writes_unchecked, in_operation>() == std::pair(500U, 0U));
  CHECK(outcome_of<responds_unchecked, in_operation>() == std::pair(500U, 0U));
  CHECK(outcome_of<writes_checked, in_operation>() == std::pair(200U, 1U));
}

TEST_CASE("a Conflux operation that ignores a denial changes nothing") {
  test::fake_node node;
  conflux::api_context shared;
  shared.rates = std::make_shared<conflux::rate_meter>();
  const api::request_meta meta;
  const access::caller anonymous;
  bool is_checked = false;
  const conflux::call by{node, shared, meta, anonymous, {}, &is_checked};
  CHECK_FALSE(conflux::admit(by, conflux::act::write, {}, nullptr));
  CHECK_FALSE(is_checked);
  const auto done = finish(conflux::change(by, conflux::act::write, {}, {}));
  REQUIRE_FALSE(done);
  CHECK(done.error().code == errc::internal);
}

TEST_CASE("a gRPC stream that skips the check of its row is closed") {
  static constexpr common::permission needs{.where = common::scope::accounts,
                                            .what = common::action::read,
                                            .checked_in_handler = true};
  static constexpr pipeline::grpc_method methods[] = {
      {.service = "Test",
       .name = "Checks",
       .needs = needs,
       .stream = &open_stream<true>},
      {.service = "Test",
       .name = "Forgets",
       .needs = needs,
       .stream = &open_stream<false>}};
  test::fake_node node;
  const pipeline::grpc_api service{
      .product = "test", .package = {}, .methods = methods};
  const auto table = pipeline::serve_grpc(
      {&service, 1}, {node, common::authorizer({}, node), nullptr, nullptr,
                      std::make_shared<common::metrics_registry>()});
  const auto status_after_opening = [&](const char* path) {
    const auto stream = std::make_shared<recorded_stream>();
    std::get<rpc::stream_handler>(table.at(path))(stream)->on_end();
    return stream->closed_with;
  };
  CHECK_FALSE(status_after_opening("/Test/Checks").has_value());
  CHECK(status_after_opening("/Test/Forgets") == errc::internal);
}
