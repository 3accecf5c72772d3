#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "actors/node/settings/joining.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"

using namespace muster;

TEST_CASE("joining: contradictory settings stop the start") {
  const std::string token = "--cluster.join-token=twenty-or-more-characters";
  const auto refusal = [](const std::vector<std::string>& arguments) {
    const auto loaded = test::load(arguments);
    return loaded ? std::string() : loaded.error().message;
  };
  CHECK(refusal({"--join", "a,b:1", token, "--security.mode=strict"}).empty());
  CHECK(refusal({"--join", "a"}).contains("set cluster.join-token"));
  CHECK(refusal({"--bootstrap-expect", "1"}).contains("require TLS"));
  CHECK(refusal({"--join", "a:x", token}).contains("'a:x' is not host"));
  CHECK(refusal({"--join", "a", "--members", "a", token})
            .contains("cannot be combined with a member list"));
  CHECK(refusal({"--join", "a", "-m", "standalone", token})
            .contains("contradicts standalone mode"));
  const auto both = refusal({"--join", "a", token, "--cluster.plaintext=true"});
  CHECK(both.contains("contradicts cluster.plaintext"));
  CHECK_FALSE(both.contains("twenty"));
  for (const auto* wrong : {"10.0.0.256", "node:8848", "two words"})
    CHECK(refusal({"--advertise", wrong}).contains("without a port"));
}

TEST_CASE("joining: the advertised address") {
  const auto host = [](std::vector<std::string> arguments) {
    arguments.emplace_back("--cluster.plaintext=true");
    return advertised_address(test::load(arguments).value().values)
        .value()
        .host;
  };
  CHECK(host({"--advertise", "Node-1.Example", "--bind", "127.0.0.2"})
        == "node-1.example");
  CHECK(host({"--bind", "127.0.0.2", "--join", "127.0.0.1"}) == "127.0.0.2");
  CHECK(host({"--join", "192.0.2.1, 127.0.0.1"}) == "127.0.0.1");
}
