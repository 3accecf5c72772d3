// What comes to the DNS port, and what other servers answer.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

#include "actors/api/service_directory.hpp"
#include "protocols/apis/consul/dns/registered.hpp"
#include "protocols/apis/consul/dns/zone.hpp"
#include "protocols/apis/nacos/dns/zone.hpp"
#include "protocols/transport/dns/questions.hpp"
#include "protocols/transport/dns/responder.hpp"

using namespace muster;

namespace {

/// Three instances, one of which has a name instead of an address.
void add_service(api::service_directory& to) {
  auto view = std::make_shared<naming::service_view>();
  view->key = {"public", "DEFAULT_GROUP", "web"};
  view->kind_fixed = true;
  for (const auto* ip : {"10.0.0.7", "2001:db8::6", "one.service.consul"}) {
    auto one = std::make_shared<naming::instance>();
    one->ip = ip;
    one->port = 80;
    one->metadata = {{"consul.tags", "a"}};
    view->hosts.push_back(std::make_shared<naming::hosted_instance>(
        naming::hosted_instance{one, one, "", {}}));
  }
  to.insert(view->key)->publish(std::move(view));
}

dns::responder make(const api::service_directory& all) {
  const auto known = std::make_shared<dns::services>(all, system_clock());
  return {
      {consul::make_dns_zone(
           {consul::make_registered_services(known)},
           [] {
             return std::vector<consul::listed_node>{{"n", "10.0.0.1"}};
           },
           {})
           .value(),
       nacos::make_dns_zone(known, {.suffixes = {"svc.muster.local"}}).value()},
      false,
      1};
}

} // namespace

/// An answer has the number of its question, fits, and is one that others can
/// read.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  static api::service_directory all;
  static const bool filled = (add_service(all), true);
  static auto whom = make(all);
  static_cast<void>(filled);
  const std::string_view sent{reinterpret_cast<const char*>(data), size};
  for (const auto by : {dns::transport::datagram, dns::transport::stream}) {
    const std::string answer(whom.respond(sent, by, 1'800'000'000).bytes);
    if (answer.empty())
      continue;
    if (answer.size() > dns::message_bytes_max
        || dns::number_of(answer) != dns::number_of(sent)
        || whom.respond(answer, by, 0).bytes.size() != 0)
      std::abort();
    static_cast<void>(dns::judge(answer, sent));
  }
  static_cast<void>(dns::judge(sent, sent));
  static_cast<void>(dns::records_in(sent, 5, 1));
  return 0;
}
