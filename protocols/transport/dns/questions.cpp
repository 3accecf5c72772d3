#include "protocols/transport/dns/questions.hpp"

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <new>

#include <ldns/ldns.h>

namespace muster::dns {

namespace {

constexpr std::size_t head_bytes = 12;

struct packet_freed {
  void operator()(ldns_pkt* what) const { ldns_pkt_free(what); }
};
using packet_ptr = std::unique_ptr<ldns_pkt, packet_freed>;

packet_ptr read(std::string_view bytes) {
  ldns_pkt* out = nullptr;
  if (bytes.size() < head_bytes
      || ldns_wire2pkt(&out,
                       reinterpret_cast<const std::uint8_t*>(bytes.data()),
                       bytes.size())
             != LDNS_STATUS_OK)
    return nullptr;
  return packet_ptr(out);
}

const ldns_rr* question_in(const ldns_pkt& of) {
  return ldns_pkt_qdcount(&of) == 1 ? ldns_rr_list_rr(ldns_pkt_question(&of), 0)
                                    : nullptr;
}

} // namespace

std::string question_of(const name& host, record_type type) {
  auto* owner = ldns_rdf_new_frm_data(LDNS_RDF_TYPE_DNAME, host.wire().size(),
                                      host.wire().data());
  if (owner == nullptr)
    throw std::bad_alloc();
  const packet_ptr made(ldns_pkt_query_new(
      owner, static_cast<ldns_rr_type>(type), LDNS_RR_CLASS_IN, LDNS_RD));
  std::uint8_t* wire = nullptr;
  std::size_t size = 0;
  if (!made || ldns_pkt2wire(&wire, made.get(), &size) != LDNS_STATUS_OK)
    throw std::bad_alloc();
  const std::unique_ptr<std::uint8_t, void (*)(void*)> owned(wire, std::free);
  return {reinterpret_cast<const char*>(wire), size};
}

std::string numbered(std::string message, std::uint16_t id) {
  ldns_write_uint16(message.data(), id);
  return message;
}

std::uint16_t number_of(std::string_view message) {
  return ldns_read_uint16(message.data());
}

verdict judge(std::string_view got, std::string_view sent) {
  const auto answer = read(got), question = read(sent);
  if (!answer || !question || !ldns_pkt_qr(answer.get())
      || ldns_pkt_id(answer.get()) != ldns_pkt_id(question.get()))
    return verdict::foreign;
  const auto* said = question_in(*answer);
  const auto* asked = question_in(*question);
  if (said == nullptr || asked == nullptr
      || ldns_rr_get_type(said) != ldns_rr_get_type(asked)
      || ldns_dname_compare(ldns_rr_owner(said), ldns_rr_owner(asked)) != 0)
    return verdict::foreign;
  const auto code = ldns_pkt_get_rcode(answer.get());
  return code == LDNS_RCODE_NOERROR || code == LDNS_RCODE_NXDOMAIN
             ? verdict::settled
             : verdict::useless;
}

std::vector<record> records_in(std::string_view response, std::size_t count,
                               record::time_to_live ttl) {
  std::vector<record> out;
  const auto from = read(response);
  if (!from)
    return out;
  const auto* all = ldns_pkt_answer(from.get());
  for (std::size_t i = 0; i < std::min(count, ldns_rr_list_rr_count(all));
       ++i) {
    record copy(ldns_rr_clone(ldns_rr_list_rr(all, i)));
    if (copy.get() == nullptr)
      throw std::bad_alloc();
    ldns_rr_set_ttl(const_cast<ldns_rr*>(copy.get()), ttl);
    out.push_back(std::move(copy));
  }
  return out;
}

} // namespace muster::dns
