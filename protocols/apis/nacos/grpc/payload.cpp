#include "protocols/apis/nacos/grpc/payload.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/transport/grpc/wire_fields.hpp"

namespace muster::nacos::remote {

namespace {

using rpc::field_reader;

constexpr std::uint32_t payload_metadata = 2;
constexpr std::uint32_t payload_body = 3;
constexpr std::uint32_t metadata_type = 3;
constexpr std::uint32_t metadata_headers = 7;
constexpr std::uint32_t metadata_client_ip = 8;
constexpr std::uint32_t any_value = 2;
constexpr std::uint32_t entry_key = 1;
constexpr std::uint32_t entry_value = 2;

struct header_entry {
  std::string_view key;
  std::string_view value;
};

std::optional<header_entry> parse_header(std::string_view in) {
  header_entry entry;
  field_reader fields(in);
  while (fields.next()) {
    if (fields.number() == entry_key)
      entry.key = fields.text();
    else if (fields.number() == entry_value)
      entry.value = fields.text();
  }
  const auto good = fields.good() && is_utf8(entry.key) && is_utf8(entry.value);
  return good ? std::optional(entry) : std::nullopt;
}

bool parse_metadata(std::string_view in, envelope& into) {
  field_reader fields(in);
  auto good = true;
  while (good && fields.next()) {
    if (fields.number() == metadata_type)
      into.type = fields.text();
    else if (fields.number() == metadata_client_ip)
      into.client_ip = fields.text();
    else if (fields.number() == metadata_headers)
      good = parse_header(fields.text()).has_value();
  }
  into.metadata = in;
  // Protobuf has no `string` but of UTF-8; the body is `bytes`.
  return good && fields.good() && is_utf8(into.type)
         && is_utf8(into.client_ip);
}

bool parse_any(std::string_view in, envelope& into) {
  field_reader fields(in);
  while (fields.next())
    if (fields.number() == any_value)
      into.body = fields.text();
  return fields.good();
}

/// Writes into memory whose size was computed before.
class writer {
public:
  explicit writer(char* to) : to_(to) {}
  writer& raw(std::string_view text) {
    to_ = std::copy(text.begin(), text.end(), to_);
    return *this;
  }
  /// Tag and length of a field of `length` bytes.
  writer& head(std::uint32_t number, std::size_t length) {
    *to_++ = static_cast<char>(number << 3U | 2U);
    for (; length >= 0x80; length >>= 7U)
      *to_++ = static_cast<char>((length & 0x7FU) | 0x80U);
    *to_++ = static_cast<char>(length);
    return *this;
  }

private:
  char* to_;
};

/// Sizes of an envelope whose body has `body` bytes. All field numbers are
/// below 16, so every tag is one byte.
struct plan {
  plan(std::string_view type, std::string_view client_ip, std::size_t body_size)
    : body(body_size),
      metadata(field(type.size())
               + (client_ip.empty() ? 0 : field(client_ip.size()))),
      any(field(body_size)), head(field(metadata) + field(any) - body_size) {
    // nop
  }
  static std::size_t field(std::size_t length) {
    return rpc::field_size(length);
  }
  void write_head(writer& out, std::string_view type,
                  std::string_view client_ip) const {
    out.head(payload_metadata, metadata).head(metadata_type, type.size());
    out.raw(type);
    if (!client_ip.empty())
      out.head(metadata_client_ip, client_ip.size()).raw(client_ip);
    out.head(payload_body, any).head(any_value, body);
  }

  std::size_t body;
  std::size_t metadata;
  std::size_t any;
  std::size_t head; ///< all bytes before the body's text
};

} // namespace

std::string_view envelope::header(std::string_view name) const {
  std::string_view found;
  field_reader fields(metadata);
  while (fields.next()) {
    if (fields.number() != metadata_headers)
      continue;
    const auto entry = parse_header(fields.text());
    if (entry && same_letters(entry->key, name))
      found = entry->value;
  }
  return found;
}

result<envelope> parse_envelope(std::string_view in) {
  envelope out;
  field_reader fields(in);
  auto good = true;
  while (good && fields.next()) {
    if (fields.number() == payload_metadata)
      good = parse_metadata(fields.text(), out);
    else if (fields.number() == payload_body)
      good = parse_any(fields.text(), out);
  }
  if (!good || !fields.good())
    return fail(errc::invalid_argument, "not a Payload message");
  return out;
}

std::string encode_envelope(std::string_view type, std::string_view body,
                            std::string_view client_ip) {
  const plan sizes(type, client_ip, body.size());
  std::string out(sizes.head + body.size(), '\0');
  writer to(out.data());
  sizes.write_head(to, type, client_ip);
  to.raw(body);
  return out;
}

rpc::message make_payload(std::string_view type, std::string_view body,
                          std::string_view client_ip) {
  return {.text = encode_envelope(type, body, client_ip)};
}

rpc::message make_payload(std::string_view type, std::string_view before,
                          std::shared_ptr<const std::string> shared,
                          std::string_view after, std::string_view client_ip) {
  const plan sizes(type, client_ip,
                   before.size() + shared->size() + after.size());
  std::string head(sizes.head + before.size(), '\0');
  writer to(head.data());
  sizes.write_head(to, type, client_ip);
  to.raw(before);
  return {.text = std::move(head), .shared = std::move(shared), .after = after};
}

rpc::message share(std::shared_ptr<const std::string> bytes) {
  return {.shared = std::move(bytes)};
}

} // namespace muster::nacos::remote
