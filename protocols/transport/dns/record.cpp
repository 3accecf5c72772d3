#include "protocols/transport/dns/record.hpp"

#include <array>
#include <new>

#include <ldns/ldns.h>

namespace muster::dns {

namespace {

constexpr std::size_t string_bytes_max = 255;

ldns_rdf* checked(ldns_rdf* made) {
  if (made == nullptr)
    throw std::bad_alloc();
  return made;
}

ldns_rdf* part(const name& of) {
  return checked(ldns_rdf_new_frm_data(LDNS_RDF_TYPE_DNAME, of.wire().size(),
                                       of.wire().data()));
}

ldns_rdf* part16(std::uint16_t value) {
  return checked(ldns_native2rdf_int16(LDNS_RDF_TYPE_INT16, value));
}

ldns_rdf* part32(std::uint32_t value,
                 ldns_rdf_type type = LDNS_RDF_TYPE_INT32) {
  return checked(ldns_native2rdf_int32(type, value));
}

/// `text` must have at most 255 bytes.
ldns_rdf* part_text(std::string_view text) {
  std::array<char, 1 + string_bytes_max> bytes{};
  bytes[0] = static_cast<char>(text.size());
  text.copy(bytes.data() + 1, text.size());
  return checked(
      ldns_rdf_new_frm_data(LDNS_RDF_TYPE_STR, 1 + text.size(), bytes.data()));
}

void push(const record& onto, ldns_rdf* one) {
  if (!ldns_rr_push_rdf(const_cast<ldns_rr*>(onto.get()), one)) {
    ldns_rdf_deep_free(one);
    throw std::bad_alloc();
  }
}

record begin(record_type type, const name& owner, std::uint32_t ttl) {
  auto* rr = ldns_rr_new();
  if (rr == nullptr)
    throw std::bad_alloc();
  record out(rr);
  ldns_rr_set_type(rr, static_cast<ldns_rr_type>(type));
  ldns_rr_set_class(rr, LDNS_RR_CLASS_IN);
  ldns_rr_set_ttl(rr, ttl);
  ldns_rr_set_owner(rr, part(owner));
  return out;
}

} // namespace

void record::deleter::operator()(ldns_struct_rr* what) const {
  ldns_rr_free(what);
}

record record::address(const name& owner, time_to_live ttl,
                       const ip_address& is) {
  auto out = begin(is.v6 ? record_type::aaaa : record_type::a, owner, ttl);
  push(out, checked(ldns_rdf_new_frm_data(is.v6 ? LDNS_RDF_TYPE_AAAA
                                                : LDNS_RDF_TYPE_A,
                                          is.size(), is.bytes.data())));
  return out;
}

record record::srv(const name& owner, time_to_live ttl, std::uint16_t priority,
                   std::uint16_t weight, std::uint16_t port,
                   const name& target) {
  auto out = begin(record_type::srv, owner, ttl);
  for (const auto number : {priority, weight, port})
    push(out, part16(number));
  push(out, part(target));
  return out;
}

record record::txt(const name& owner, time_to_live ttl,
                   std::span<const std::string> texts) {
  auto out = begin(record_type::txt, owner, ttl);
  for (const std::string_view text : texts)
    for (std::size_t at = 0; at == 0 || at < text.size();
         at += string_bytes_max)
      push(out, part_text(text.substr(at, string_bytes_max)));
  return out;
}

record record::link(record_type type, const name& owner, time_to_live ttl,
                    const name& target) {
  auto out = begin(type, owner, ttl);
  push(out, part(target));
  return out;
}

record record::soa(const name& owner, const name& server, const name& mailbox,
                   std::uint32_t serial, const soa_timers& times) {
  auto out = begin(record_type::soa, owner, times.minimum);
  push(out, part(server));
  push(out, part(mailbox));
  push(out, part32(serial));
  for (const auto time :
       {times.refresh, times.retry, times.expire, times.minimum})
    push(out, part32(time, LDNS_RDF_TYPE_PERIOD));
  return out;
}

record record::minimal_any(const name& owner, time_to_live ttl) {
  auto out = begin(record_type::hinfo, owner, ttl);
  push(out, part_text("RFC8482"));
  push(out, part_text(""));
  return out;
}

} // namespace muster::dns
