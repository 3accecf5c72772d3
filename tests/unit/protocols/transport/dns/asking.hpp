#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/naming/view.hpp"
#include "protocols/transport/dns/responder.hpp"
#include "tests/harness/support/stepped_clock.hpp"

namespace muster::api {
class service_directory;
} // namespace muster::api

/// Questions and answers as people write them, for tests of names.
namespace dns_test {

struct how {
  muster::dns::transport by = muster::dns::transport::datagram;
  std::uint16_t edns = 0;  ///< the client's buffer; 0 = without EDNS
  std::string subnet = {}; ///< client subnet option, as bytes
  std::uint16_t kind = 1;  ///< class IN
  std::uint8_t opcode = 0;
};

inline const how by_tcp{.by = muster::dns::transport::stream};

/// Sections as `dig` shows them, with single blanks.
struct answer {
  std::string code = {};  ///< "NOERROR"; empty: nothing was sent
  std::string flags = {}; ///< "qr aa rd"
  std::string asked = {}; ///< the question as it came back
  std::vector<std::string> answers = {}, authority = {}, additional = {};
  std::uint16_t edns = 0;
  std::string subnet = {};
  std::size_t bytes = 0;
};

/// A message with one question.
std::string message(std::string_view name, std::string_view type,
                    const how& sent = {});
answer read(std::string_view bytes);
answer ask(muster::dns::responder& whom, std::string_view name,
           std::string_view type = "A", const how& sent = {});
/// What is left of records when their last field (an address) is all that
/// counts.
std::vector<std::string> last_fields(std::vector<std::string> records);

/// Unix time of all answers.
inline constexpr std::uint32_t now = 1'800'000'000;

/// Services as a node knows them.
struct registry {
  registry();
  ~registry();
  using instance = muster::naming::instance;

  void put(const muster::service_key& key, const std::vector<instance>& list,
           double protect_threshold = -1);
  void put(std::string service, const std::vector<instance>& list) {
    put({"public", "DEFAULT_GROUP", std::move(service)}, list);
  }

  const std::unique_ptr<muster::api::service_directory> owned;
  muster::api::service_directory& directory;
  muster::test::stepped_clock time;
};

/// `10.0.0.7:8080`, with another weight or health where that matters.
muster::naming::instance at(const std::string& ip, std::uint16_t port = 8080);
muster::naming::instance weighing(muster::naming::instance one, double weight);
muster::naming::instance sick(muster::naming::instance one);
muster::naming::instance with(muster::naming::instance one,
                              muster::naming::metadata_map metadata);

} // namespace dns_test
