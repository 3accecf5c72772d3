#include "protocols/transport/dns/message.hpp"

#include <algorithm>
#include <cstring>
#include <new>
#include <utility>

#include <ldns/ldns.h>

namespace muster::dns {

namespace {

constexpr std::size_t header_size = 12;
constexpr std::uint8_t bad_version_high = 1; ///< BADVERS is 16, in two parts
/// Offsets in the client subnet option (RFC 7871, 6).
constexpr std::size_t source_at = 2, scope_at = 3, address_at = 4;
constexpr std::string_view family_v4{"\0\1", 2}, family_v6{"\0\2", 2};

struct free_packet {
  void operator()(ldns_pkt* what) const { ldns_pkt_free(what); }
};
using owned_packet = std::unique_ptr<ldns_pkt, free_packet>;

void add_record(ldns_pkt& onto, ldns_pkt_section section, record one) {
  if (!ldns_pkt_push_rr(&onto, section, const_cast<ldns_rr*>(one.get())))
    throw std::bad_alloc();
  static_cast<void>(one.release());
}

/// Returns "" if the option is absent. ldns parses the options once and caches
/// them.
std::string_view subnet_option(ldns_pkt& of) {
  const auto* sent = ldns_pkt_edns_get_option_list(&of);
  if (sent == nullptr)
    return {};
  for (std::size_t i = 0; i < ldns_edns_option_list_get_count(sent); ++i) {
    const auto* option = ldns_edns_option_list_get_option(sent, i);
    if (ldns_edns_get_code(option) == LDNS_EDNS_CLIENT_SUBNET
        && ldns_edns_get_size(option) >= address_at)
      return {reinterpret_cast<const char*>(ldns_edns_get_data(option)),
              ldns_edns_get_size(option)};
  }
  return {};
}

/// Echoes the client subnet, with a scope of either that subnet or all clients.
void copy_subnet(ldns_pkt& from, ldns_pkt& to, bool is_client_specific) {
  std::string data(subnet_option(from));
  if (data.empty())
    return;
  data[scope_at] = is_client_specific ? data[source_at] : '\0';
  auto* list = ldns_edns_option_list_new();
  auto* copy = ldns_edns_new_from_data(LDNS_EDNS_CLIENT_SUBNET, data.size(),
                                       data.data());
  if (list == nullptr || copy == nullptr
      || !ldns_edns_option_list_push(list, copy)) {
    ldns_edns_deep_free(copy);
    ldns_edns_option_list_deep_free(list);
    throw std::bad_alloc();
  }
  ldns_pkt_set_edns_option_list(&to, list);
}

/// Hides the trailing records of a message's sections while it lives.
class shortened {
public:
  explicit shortened(ldns_pkt& of)
      : of_(of), answers_(ldns_pkt_ancount(&of)),
        additional_(ldns_pkt_arcount(&of)) {}
  ~shortened() { show(answers_, additional_); }
  shortened(const shortened&) = delete;
  shortened& operator=(const shortened&) = delete;

  void show(std::size_t answers, std::size_t additional) {
    ldns_rr_list_set_rr_count(ldns_pkt_answer(&of_), answers);
    ldns_pkt_set_ancount(&of_, static_cast<std::uint16_t>(answers));
    ldns_rr_list_set_rr_count(ldns_pkt_additional(&of_), additional);
    ldns_pkt_set_arcount(&of_, static_cast<std::uint16_t>(additional));
  }

private:
  ldns_pkt& of_;
  const std::size_t answers_, additional_;
};

outcome fault_of(const ldns_pkt& sent, std::uint8_t opcode) {
  if (opcode != LDNS_PACKET_QUERY)
    return outcome::not_implemented;
  if (ldns_pkt_qdcount(&sent) != 1)
    return outcome::malformed;
  const auto* asked = ldns_rr_list_rr(ldns_pkt_question(&sent), 0);
  const auto type = static_cast<record_type>(ldns_rr_get_type(asked));
  if (type == record_type::axfr || type == record_type::ixfr)
    return outcome::not_implemented;
  const auto kind = ldns_rr_get_class(asked);
  return kind == LDNS_RR_CLASS_IN || kind == LDNS_RR_CLASS_ANY
             ? outcome::done
             : outcome::refused;
}

} // namespace

// -- requests -----------------------------------------------------------------

void request::deleter::operator()(ldns_struct_pkt* what) const {
  ldns_pkt_free(what);
}

request::~request() = default;

std::unique_ptr<request> request::read(std::string_view bytes) {
  const auto* wire = reinterpret_cast<const std::uint8_t*>(bytes.data());
  if (bytes.size() < header_size || LDNS_QR_WIRE(wire) != 0)
    return nullptr;
  std::unique_ptr<request> out(new request);
  out->id_ = LDNS_ID_WIRE(wire);
  out->opcode_ = LDNS_OPCODE_WIRE(wire);
  out->recursion_desired_ = LDNS_RD_WIRE(wire) != 0;
  ldns_pkt* read = nullptr;
  if (ldns_wire2pkt(&read, wire, bytes.size()) != LDNS_STATUS_OK) {
    // The rest of such a message is ignored.
    out->fault_ = out->opcode_ == LDNS_PACKET_QUERY ? outcome::malformed
                                                    : outcome::not_implemented;
    return out;
  }
  out->packet_.reset(read);
  out->fault_ = fault_of(*read, out->opcode_);
  if (ldns_pkt_qdcount(read) != 1)
    return out;
  const auto* asked = ldns_rr_list_rr(ldns_pkt_question(read), 0);
  const auto* owner = ldns_rr_owner(asked);
  out->asked_ = name::of_wire(
      {reinterpret_cast<char*>(ldns_rdf_data(owner)), ldns_rdf_size(owner)});
  out->type_ = static_cast<record_type>(ldns_rr_get_type(asked));
  out->bad_version_ = out->has_edns() && ldns_pkt_edns_version(read) != 0;
  if (out->bad_version_)
    out->fault_ = outcome::refused;
  return out;
}

bool request::wants_recursion() const noexcept {
  return recursion_desired_;
}

bool request::has_edns() const noexcept {
  return packet_ && ldns_pkt_edns(packet_.get());
}

std::size_t request::datagram_bytes() const noexcept {
  return has_edns() ? std::max<std::size_t>(
             small_bytes, ldns_pkt_edns_udp_size(packet_.get()))
                    : small_bytes;
}

std::optional<ip_address> request::subnet() const {
  const auto option = has_edns() ? subnet_option(*packet_) : std::string_view{};
  // A prefix length of 0 means that the client does not want to be identified.
  if (option.empty() || option[source_at] == 0)
    return std::nullopt;
  ip_address out{.v6 = option.starts_with(family_v6)};
  const auto bytes = option.substr(address_at);
  if ((!out.v6 && !option.starts_with(family_v4)) || bytes.size() > out.size())
    return std::nullopt;
  std::memcpy(out.bytes.data(), bytes.data(), bytes.size());
  return out;
}

// -- responses ----------------------------------------------------------------

struct reply_writer::buffer {
  buffer() : bytes(ldns_buffer_new(message_bytes_max)) {
    if (bytes == nullptr)
      throw std::bad_alloc();
  }
  ~buffer() { ldns_buffer_free(bytes); }
  buffer(const buffer&) = delete;
  buffer& operator=(const buffer&) = delete;

  /// Serializes the whole packet. Returns its size, or 0 on failure.
  std::size_t write(const ldns_pkt& what) const {
    ldns_buffer_clear(bytes);
    return ldns_pkt2buffer_wire(bytes, &what) == LDNS_STATUS_OK
               ? ldns_buffer_position(bytes)
               : 0;
  }
  std::string_view text(std::size_t size) const {
    return {reinterpret_cast<const char*>(ldns_buffer_begin(bytes)), size};
  }

  ldns_buffer* bytes;
};

reply_writer::reply_writer(bool recursion)
    : buffer_(std::make_unique<buffer>()), recursion_(recursion) {}

reply_writer::~reply_writer() = default;

namespace {

/// The number of answers, and the answer that each additional record belongs
/// to.
struct contents {
  explicit contents(const reply& of) : answers(of.answers.size()) {
    beside_of.reserve(of.additional.size());
    for (const auto& each : of.additional)
      beside_of.push_back(each.of);
    std::ranges::sort(beside_of, {}, [](std::size_t at) { return at + 1; });
  }
  /// Counts the additional records of the first `count` answers and of the
  /// whole reply.
  std::size_t additional(std::size_t count) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(beside_of, [&](std::size_t at) {
          return at == reply::of_all || at < count;
        }));
  }
  std::size_t answers;
  std::vector<std::size_t> beside_of;
};

/// Orders additional records: those of the whole reply first, then by answer.
void push_all(ldns_pkt& onto, reply& what) {
  for (auto& each : what.answers)
    add_record(onto, LDNS_SECTION_ANSWER, std::move(each));
  for (auto& each : what.authority)
    add_record(onto, LDNS_SECTION_AUTHORITY, std::move(each));
  std::ranges::stable_sort(
      what.additional, {},
      [](const reply::additional_record& b) { return b.of + 1; });
  for (auto& each : what.additional)
    add_record(onto, LDNS_SECTION_ADDITIONAL, std::move(each.what));
}

} // namespace

std::string_view reply_writer::write(const request& to, reply response,
                                     bool authoritative,
                                     std::size_t bytes_max) {
  const owned_packet made(ldns_pkt_new());
  if (!made)
    throw std::bad_alloc();
  auto& packet = *made;
  ldns_pkt_set_id(&packet, to.id_);
  ldns_pkt_set_opcode(&packet, static_cast<ldns_pkt_opcode>(to.opcode_));
  ldns_pkt_set_qr(&packet, true);
  ldns_pkt_set_aa(&packet, authoritative);
  ldns_pkt_set_rd(&packet, to.recursion_desired_);
  ldns_pkt_set_ra(&packet, recursion_);
  ldns_pkt_set_rcode(&packet, static_cast<std::uint8_t>(response.code));
  if (to.packet_ && ldns_pkt_qdcount(to.packet_.get()) == 1)
    add_record(packet, LDNS_SECTION_QUESTION,
               record(ldns_rr_clone(
                   ldns_rr_list_rr(ldns_pkt_question(to.packet_.get()), 0))));
  if (to.has_edns()) {
    ldns_pkt_set_edns_udp_size(&packet,
                               static_cast<std::uint16_t>(to.datagram_bytes()));
    copy_subnet(*to.packet_, packet, response.is_client_specific);
  }
  if (to.bad_version_) {
    ldns_pkt_set_rcode(&packet, 0);
    ldns_pkt_set_edns_extended_rcode(&packet, bad_version_high);
  }
  const contents all(response);
  push_all(packet, response);
  ldns_pkt_set_tc(&packet, response.left_out && response.sets_truncated_flag);
  auto size = buffer_->write(packet);
  if (size <= bytes_max)
    return buffer_->text(size);

  ldns_pkt_set_tc(&packet, response.sets_truncated_flag);
  shortened view(packet);
  const auto try_with = [&](std::size_t answers, std::size_t additional) {
    view.show(answers, additional);
    size = buffer_->write(packet);
    return size != 0 && size <= bytes_max;
  };
  std::size_t fit = 0, too_many = all.answers;
  while (fit + 1 < too_many) {
    const auto half = fit + (too_many - fit) / 2;
    (try_with(half, all.additional(half)) ? fit : too_many) = half;
  }
  if (fit != 0 && try_with(fit, all.additional(fit)))
    return buffer_->text(size);
  // Always try to send one answer, even without its additional records.
  if (all.answers != 0 && try_with(1, 0))
    return buffer_->text(size);
  ldns_pkt_set_tc(&packet, true);
  return try_with(0, 0) ? buffer_->text(size) : std::string_view{};
}

std::string_view reply_writer::write(const request& to, outcome code) {
  reply what;
  what.code = code;
  const bool of_zone =
      code == outcome::not_implemented && to.opcode_ == LDNS_PACKET_QUERY;
  return write(to, std::move(what), of_zone, small_bytes);
}

} // namespace muster::dns
