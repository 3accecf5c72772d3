#include "protocols/transport/dns/server/spans.hpp"

#include <string>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "protocols/transport/dns/server/counts.hpp"

namespace muster::dns {

namespace {

constexpr std::pair<record_type, std::string_view> span_names[] = {
    {record_type::a, "DNS A"},     {record_type::aaaa, "DNS AAAA"},
    {record_type::srv, "DNS SRV"}, {record_type::txt, "DNS TXT"},
    {record_type::ptr, "DNS PTR"}, {record_type::cname, "DNS CNAME"},
    {record_type::ns, "DNS NS"},   {record_type::soa, "DNS SOA"},
    {record_type::any, "DNS ANY"},
};

/// The ID of a prepared query grants the permissions of the query's token.
std::string without_query_id(std::string name) {
  if (const auto at = ascii::lower(name).rfind(".query."); at != name.npos)
    name.replace(0, at, "***");
  return name;
}

/// The set of span names stays small, whatever clients query.
std::string_view span_name(record_type type) {
  for (const auto& [known, text] : span_names)
    if (known == type)
      return text;
  return "DNS OTHER";
}

} // namespace

trace::span begin_span(std::string_view message, transport by,
                       const ip_address& sender) {
  trace_context none{};
  auto out = trace::span::enter(none);
  if (!out)
    return out;
  // Parse the message again, so that untraced queries store nothing for a span.
  const auto sent = request::read(message);
  out.name(span_name(sent ? sent->type() : record_type{}))
      .set("muster.door", "dns")
      .set("network.transport", transport_names[static_cast<std::size_t>(by)])
      .set("client.address", sender.text());
  if (sent)
    out.set_sensitive("dns.question.name",
                      without_query_id(sent->asked().text()));
  return out;
}

void end_span(trace::span& traced, std::string_view response) {
  constexpr std::size_t code_at = 3; // in the lower half of that byte
  if (traced && response.size() > code_at) {
    const auto code = static_cast<std::uint8_t>(response[code_at]) & 0x0FU;
    const auto word = code < rcode_names.size() ? rcode_names[code] : "OTHER";
    traced.set("dns.response_code", word);
    if (static_cast<outcome>(code) == outcome::failed)
      traced.fail(word);
  }
  traced.end();
}

} // namespace muster::dns
