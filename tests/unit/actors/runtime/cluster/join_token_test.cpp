// TLS handshakes between a node that has only a join token and a member.
#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <csignal>
#include <optional>
#include <string>

#include <sys/socket.h>

#include "actors/runtime/base/owned_socket.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "actors/runtime/peer/tls_session.hpp"
#include "actors/support/tls/join_token.hpp"

using namespace muster;

namespace {

constexpr const char* shared_join_token = "twenty-or-more-characters";

/// Why each side failed; both are empty after a successful handshake.
struct handshake_outcome {
  std::string client, server;
  bool succeeded() const { return client.empty() && server.empty(); }
};

handshake_outcome shake_hands(const runtime::tls_credentials& client,
                              const runtime::tls_credentials& server) {
  std::signal(SIGPIPE, SIG_IGN);
  std::array<int, 2> ends{};
  REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data())
          == 0);
  const runtime::owned_socket near{ends[0]};
  const runtime::owned_socket far{ends[1]};
  const std::array sessions{
      runtime::tls_session::to(client, near.get(), "member.test"),
      runtime::tls_session::from(server, far.get())};
  std::array steps{runtime::tls_step::wants_read,
                   runtime::tls_step::wants_read};
  for (std::size_t turn = 0; turn < 20; ++turn)
    if (auto& step = steps.at(turn % 2); step == runtime::tls_step::wants_read)
      step = sessions.at(turn % 2)->shake();
  const auto outcome = [&](std::size_t side) {
    return steps.at(side) == runtime::tls_step::done ? std::string()
           : steps.at(side) == runtime::tls_step::failed
               ? sessions.at(side)->trouble()
               : "unfinished";
  };
  return {outcome(0), outcome(1)};
}

auto with_token(const std::string& token) {
  return runtime::tls_credentials::from_token(
             tls::parse_join_token(token).value())
      .value();
}

auto with_authority(const std::string& authority, const char* token = nullptr,
                    const std::string& host = "member.test") {
  std::optional<tls::join_key> key;
  if (token != nullptr)
    key = tls::parse_join_token(token).value();
  return runtime::tls_credentials::from_authority(authority, host, key).value();
}

} // namespace

TEST_CASE("join tokens: both sides must know the shared token") {
  const auto ca = runtime::create_cluster_authority().value();
  const auto client = with_token(shared_join_token);
  CHECK(
      shake_hands(*client, *with_authority(ca, shared_join_token)).succeeded());
  CHECK(
      shake_hands(*client, *with_authority("", shared_join_token)).succeeded());

  const auto wrong =
      shake_hands(*client, *with_authority(ca, "some-other-long-enough-token"));
  CHECK(wrong.server == "its join token is wrong");
  CHECK(wrong.client.starts_with("it did not accept the join token"));
  // This server ignores the token and shows a certificate for the right name.
  CHECK(shake_hands(*client, *with_authority(ca))
            .client.starts_with("it did not accept the join token"));
}

TEST_CASE("join tokens: the member decides whether a token has expired") {
  using namespace std::chrono_literals;
  const auto ca = runtime::create_cluster_authority().value();
  const auto member = with_authority(ca);
  const auto now = system_clock().wall();
  const auto valid = tls::create_join_token(ca, now + 1h);
  CHECK(shake_hands(*with_token(valid), *member).succeeded());

  const auto expired = tls::create_join_token(ca, now - 1h);
  CHECK(shake_hands(*with_token(expired), *member).server
        == "its join token has expired");
  // A member that joined with the token does not keep it alive.
  CHECK(shake_hands(*with_token(expired), *with_authority(ca, expired.c_str()))
            .server
        == "its join token has expired");

  const auto other_ca = runtime::create_cluster_authority().value();
  CHECK(shake_hands(*with_token(valid), *with_authority(other_ca)).server
        == "its join token is wrong");
  CHECK_FALSE(tls::parse_join_token(valid.substr(0, valid.size() - 1)));
}

TEST_CASE("join tokens: members accept only certificates of their own CA") {
  const auto ca = runtime::create_cluster_authority().value();
  const auto member = with_authority(ca, shared_join_token);
  CHECK(shake_hands(*with_authority(ca), *member).succeeded());
  const auto stranger =
      with_authority(runtime::create_cluster_authority().value());
  CHECK(shake_hands(*stranger, *member)
            .client.starts_with("its certificate is not valid"));
  CHECK_FALSE(shake_hands(*with_authority(""), *member).succeeded());

  const auto elsewhere = with_authority(ca, nullptr, "elsewhere.test");
  CHECK(shake_hands(*member, *elsewhere).client.contains("hostname mismatch"));
  CHECK(shake_hands(*member->for_any_host(), *elsewhere).succeeded());
}
