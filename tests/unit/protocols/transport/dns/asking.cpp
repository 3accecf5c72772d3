#include "tests/unit/protocols/transport/dns/asking.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <ldns/ldns.h>

#include "actors/api/service_directory.hpp"

namespace dns_test {

using namespace muster;

namespace {

struct freed {
  void operator()(ldns_pkt* what) const { ldns_pkt_free(what); }
};
using packet = std::unique_ptr<ldns_pkt, freed>;

/// Blanks instead of tabs, none at the end.
std::string tidy(char* made) {
  std::string out = made == nullptr ? "" : made;
  std::free(made);
  std::ranges::replace(out, '\t', ' ');
  while (!out.empty() && (out.back() == '\n' || out.back() == ' '))
    out.pop_back();
  return out;
}

std::vector<std::string> texts(const ldns_rr_list* of) {
  std::vector<std::string> out;
  out.reserve(ldns_rr_list_rr_count(of));
  for (std::size_t i = 0; i < ldns_rr_list_rr_count(of); ++i)
    out.push_back(tidy(ldns_rr2str(ldns_rr_list_rr(of, i))));
  return out;
}

std::string subnet_of(ldns_pkt* of) {
  const auto* list = ldns_pkt_edns_get_option_list(of);
  for (std::size_t i = 0;
       list != nullptr && i < ldns_edns_option_list_get_count(list); ++i) {
    const auto* one = ldns_edns_option_list_get_option(list, i);
    if (ldns_edns_get_code(one) == LDNS_EDNS_CLIENT_SUBNET)
      return {reinterpret_cast<char*>(ldns_edns_get_data(one)),
              ldns_edns_get_size(one)};
  }
  return {};
}

std::string flags_of(const ldns_pkt* of) {
  std::string out;
  for (const auto& [is, word] : {std::pair{ldns_pkt_qr(of), " qr"},
                                 {ldns_pkt_aa(of), " aa"},
                                 {ldns_pkt_tc(of), " tc"},
                                 {ldns_pkt_rd(of), " rd"},
                                 {ldns_pkt_ra(of), " ra"}})
    if (is)
      out += word;
  return out.empty() ? out : out.substr(1);
}

} // namespace

std::string message(std::string_view name, std::string_view type,
                    const how& sent) {
  auto* owner = ldns_dname_new_frm_str(std::string(name).c_str());
  const packet made(ldns_pkt_query_new(
      owner, ldns_get_rr_type_by_name(std::string(type).c_str()),
      static_cast<ldns_rr_class>(sent.kind), LDNS_RD));
  ldns_pkt_set_id(made.get(), 4711);
  ldns_pkt_set_opcode(made.get(), static_cast<ldns_pkt_opcode>(sent.opcode));
  if (sent.edns != 0)
    ldns_pkt_set_edns_udp_size(made.get(), sent.edns);
  if (!sent.subnet.empty()) {
    auto* list = ldns_edns_option_list_new();
    ldns_edns_option_list_push(
        list, ldns_edns_new_from_data(LDNS_EDNS_CLIENT_SUBNET,
                                      sent.subnet.size(), sent.subnet.data()));
    ldns_pkt_set_edns_option_list(made.get(), list);
  }
  std::uint8_t* wire = nullptr;
  std::size_t size = 0;
  ldns_pkt2wire(&wire, made.get(), &size);
  std::string out(reinterpret_cast<char*>(wire), size);
  std::free(wire);
  return out;
}

answer read(std::string_view bytes) {
  answer out;
  ldns_pkt* got = nullptr;
  if (bytes.empty())
    return out;
  if (ldns_wire2pkt(&got, reinterpret_cast<const std::uint8_t*>(bytes.data()),
                    bytes.size())
      != LDNS_STATUS_OK)
    return {.code = "unreadable"};
  const packet owned(got);
  out.code = tidy(ldns_pkt_rcode2str(ldns_pkt_get_rcode(got)));
  if (ldns_pkt_edns_extended_rcode(got) != 0)
    out.code = "BADVERS";
  out.flags = flags_of(got);
  if (ldns_pkt_qdcount(got) == 1)
    out.asked = tidy(ldns_rdf2str(
        ldns_rr_owner(ldns_rr_list_rr(ldns_pkt_question(got), 0))));
  out.answers = texts(ldns_pkt_answer(got));
  out.authority = texts(ldns_pkt_authority(got));
  out.additional = texts(ldns_pkt_additional(got));
  out.edns = ldns_pkt_edns_udp_size(got);
  out.subnet = subnet_of(got);
  out.bytes = bytes.size();
  return out;
}

answer ask(dns::responder& whom, std::string_view name, std::string_view type,
           const how& sent) {
  return read(whom.respond(message(name, type, sent), sent.by, now).bytes);
}

std::vector<std::string> last_fields(std::vector<std::string> records) {
  for (auto& each : records)
    each.erase(0, each.rfind(' ') + 1);
  std::ranges::sort(records);
  return records;
}

registry::registry()
    : owned(std::make_unique<api::service_directory>()), directory(*owned) {}
registry::~registry() = default;

void registry::put(const service_key& key, const std::vector<instance>& list,
                   double protect_threshold) {
  auto view = std::make_shared<naming::service_view>();
  view->key = key;
  view->kind_fixed = true;
  if (protect_threshold >= 0) {
    view->definition.by_hand = true;
    view->definition.protect_threshold = protect_threshold;
  }
  for (const auto& each : list) {
    auto host = std::make_shared<naming::hosted_instance>();
    host->shown = std::make_shared<const instance>(each);
    host->registered = host->shown;
    view->hosts.push_back(std::move(host));
  }
  directory.insert(key)->publish(std::move(view));
}

naming::instance at(const std::string& ip, std::uint16_t port) {
  naming::instance out;
  out.ip = ip;
  out.port = port;
  return out;
}

naming::instance weighing(naming::instance one, double weight) {
  one.weight = weight;
  return one;
}

naming::instance sick(naming::instance one) {
  one.healthy = false;
  return one;
}

naming::instance with(naming::instance one, naming::metadata_map metadata) {
  one.metadata = std::move(metadata);
  return one;
}

} // namespace dns_test
