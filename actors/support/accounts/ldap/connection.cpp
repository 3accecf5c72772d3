#include "actors/support/accounts/ldap/connection.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <future>
#include <system_error>
#include <thread>
#include <utility>

#include <ldap.h>
#include <openldap.h>

#include "actors/support/accounts/ldap/text.hpp"

namespace muster::ldap {

namespace {

/// Debian's trusted CAs (package ca-certificates).
constexpr const char* system_authorities = "/etc/ssl/certs/ca-certificates.crt";

/// The result codes with which a directory rejects a user, for any reason.
constexpr std::array refusals{
    LDAP_INVALID_CREDENTIALS,  LDAP_INAPPROPRIATE_AUTH,
    LDAP_NO_SUCH_OBJECT,       LDAP_INSUFFICIENT_ACCESS,
    LDAP_UNWILLING_TO_PERFORM, LDAP_CONSTRAINT_VIOLATION};

/// libldap does its I/O through these callbacks, because on its own it can wait
/// forever, including in the TLS handshake.
Sockbuf_IO timed{
    .sbi_setup =
        [](Sockbuf_IO_Desc* at, void* of) {
          at->sbiod_pvt = of;
          return 0;
        },
    .sbi_remove = [](Sockbuf_IO_Desc*) { return 0; },
    .sbi_ctrl = [](Sockbuf_IO_Desc*, int, void*) { return 0; },
    .sbi_read = [](Sockbuf_IO_Desc* at, void* into,
                   ber_len_t size) -> ber_slen_t {
      return static_cast<socket*>(at->sbiod_pvt)->read(into, size);
    },
    .sbi_write = [](Sockbuf_IO_Desc* at, void* from,
                    ber_len_t size) -> ber_slen_t {
      return static_cast<socket*>(at->sbiod_pvt)->write(from, size);
    },
    .sbi_close = [](Sockbuf_IO_Desc*) { return 0; }};

/// Initializes libldap. Its first call must not run concurrently with others,
/// and resolves this machine's name with no timeout. Returns false on timeout
/// or if no thread can be started.
bool begin_with_libldap(milliseconds at_most) {
  try {
    static const auto begun = [] {
      std::packaged_task<void()> begin([] {
        int version = 0;
        ldap_get_option(nullptr, LDAP_OPT_PROTOCOL_VERSION, &version);
      });
      auto out = begin.get_future().share();
      std::thread(std::move(begin)).detach();
      return out;
    }();
    return begun.wait_for(at_most) == std::future_status::ready;
  } catch (const std::system_error&) {
    return false; // the next login tries again
  }
}

timeval to_timeval(milliseconds time) {
  const auto whole = std::chrono::floor<std::chrono::seconds>(time);
  return {whole.count(), std::chrono::microseconds(time - whole).count()};
}

std::vector<std::string> values_of(LDAP* handle, LDAPMessage* entry,
                                   const char* attribute) {
  std::vector<std::string> out;
  auto* const values = ldap_get_values_len(handle, entry, attribute);
  for (auto* each = values; each != nullptr && *each != nullptr; ++each)
    out.emplace_back((*each)->bv_val, (*each)->bv_len);
  ldap_value_free_len(values);
  return out;
}

} // namespace

/// The result of a request.
struct connection::answer {
  int code = LDAP_OTHER;
  std::string text; ///< the server's diagnostic message
};

connection::connection(const configuration& how, std::stop_token stop)
    : how_(how),
      socket_(system_clock().steady() + how.values.timeout, std::move(stop)) {}

connection::~connection() {
  if (handle_ != nullptr)
    ldap_unbind_ext(handle_, nullptr, nullptr);
}

result<void> connection::open(const server_address& to) {
  MUSTER_TRY(socket_.connect(to.host, to.port));
  MUSTER_TRY(prepare(to));
  if (to.is_ldaps)
    return secure();
  return how_.values.start_tls ? start_tls() : result<void>{};
}

result<bool> connection::bind(const std::string& dn,
                              std::string_view password) {
  // libldap only reads the password, although its type is not const.
  berval secret{password.size(), const_cast<char*>(password.data())};
  int request = 0;
  if (const int sent = ldap_sasl_bind(handle_, dn.c_str(), LDAP_SASL_SIMPLE,
                                      &secret, nullptr, nullptr, &request);
      sent != LDAP_SUCCESS)
    return failed("bind", {sent, {}});
  const auto message = receive(request);
  MUSTER_TRY(message);
  const auto said = read_answer(*message);
  if (said.code == LDAP_SUCCESS)
    return true;
  if (std::ranges::find(refusals, said.code) != refusals.end())
    return false;
  return failed("bind", said);
}

result<std::vector<entry>> connection::find(std::string_view name) {
  const auto& v = how_.values;
  constexpr int entries_max = 2;
  const auto filter = "(" + v.attribute + "=" + escape_filter(name) + ")";
  auto attribute = v.attribute;
  std::string groups = "memberOf";
  std::array<char*, 3> wanted{attribute.data(), groups.data(), nullptr};
  auto time = to_timeval(std::max(socket_.left(), milliseconds(1)));
  int request = 0;
  if (const int sent = ldap_search_ext(
          handle_, v.base.c_str(), LDAP_SCOPE_SUBTREE, filter.c_str(),
          wanted.data(), 0, nullptr, nullptr, &time, entries_max, &request);
      sent != LDAP_SUCCESS)
    return failed("search", {sent, {}});

  std::vector<entry> out;
  bool refers = false;
  for (;;) {
    const auto message = receive(request);
    MUSTER_TRY(message);
    const auto kind = ldap_msgtype(*message);
    if (kind == LDAP_RES_SEARCH_RESULT) {
      const auto said = read_answer(*message);
      refers = refers || said.code == LDAP_PARTIAL_RESULTS;
      if (refers && !v.ignore_references)
        return fail(
            errc::unavailable,
            "the search returned referrals to other servers, which are not "
            "followed; set core.auth.ldap.ignore.partial.result.exception=true "
            "to ignore them");
      if (said.code != LDAP_SUCCESS && said.code != LDAP_PARTIAL_RESULTS
          && said.code != LDAP_SIZELIMIT_EXCEEDED)
        return failed("search", said);
      return out;
    }
    refers = refers || kind == LDAP_RES_SEARCH_REFERENCE;
    // A server may ignore the size limit.
    if (kind == LDAP_RES_SEARCH_ENTRY && out.size() < entries_max)
      out.push_back(read_entry(*message));
    ldap_msgfree(*message);
  }
}

std::unexpected<error> connection::failed(std::string_view doing,
                                          const answer& with) const {
  const int expired = socket_.expired();
  if (expired == ETIMEDOUT || with.code == LDAP_TIMEOUT)
    return fail(errc::unavailable, "timed out waiting for a response");
  if (expired != 0)
    return fail(errc::unavailable, "this node is stopping");
  std::string text(doing);
  text += " failed: ";
  text += ldap_err2string(with.code);
  if (!with.text.empty())
    text += ", " + with.text;
  // The text may come from the network and is written to the log.
  std::ranges::replace_if(
      text, [](unsigned char each) { return each < ' ' || each == 127; }, ' ');
  return fail(errc::unavailable, std::move(text));
}

result<void> connection::prepare(const server_address& to) {
  if (!begin_with_libldap(socket_.left()))
    return failed("connection", {LDAP_TIMEOUT, {}});
  // The URL provides the host name that the certificate must match.
  if (const int done = ldap_init_fd(socket_.descriptor(), LDAP_PROTO_EXT,
                                    to.text().c_str(), &handle_);
      done != LDAP_SUCCESS)
    return failed("connection", {done, {}});
  Sockbuf* buffer = nullptr;
  ldap_get_option(handle_, LDAP_OPT_SOCKBUF, &buffer);
  ber_sockbuf_add_io(buffer, &timed, LBER_SBIOD_LEVEL_PROVIDER, &socket_);
  ber_len_t message_bytes_max = 4 << 20;
  ber_sockbuf_ctrl(buffer, LBER_SB_OPT_SET_MAX_INCOMING, &message_bytes_max);
  // Override options that this machine's files or variables could have changed.
  const int version = LDAP_VERSION3;
  const int never = LDAP_DEREF_NEVER;
  ldap_set_option(handle_, LDAP_OPT_PROTOCOL_VERSION, &version);
  ldap_set_option(handle_, LDAP_OPT_DEREF, &never);
  ldap_set_option(handle_, LDAP_OPT_REFERRALS, LDAP_OPT_OFF);
  ldap_set_option(handle_, LDAP_OPT_RESTART, LDAP_OPT_ON);
  return {};
}

result<void> connection::start_tls() {
  int request = 0;
  if (const int sent = ldap_start_tls(handle_, nullptr, nullptr, &request);
      sent != LDAP_SUCCESS)
    return failed("StartTLS", {sent, {}});
  const auto message = receive(request);
  MUSTER_TRY(message);
  if (const auto said = read_answer(*message); said.code != LDAP_SUCCESS)
    return failed("StartTLS", said);
  return secure();
}

result<void> connection::secure() {
  const auto& ca = how_.values.ca;
  const int demand = LDAP_OPT_X_TLS_DEMAND;
  const int as_client = 0;
  ldap_set_option(handle_, LDAP_OPT_X_TLS_REQUIRE_CERT, &demand);
  // Use the subject alternative name if there is one, or else the subject.
  const int if_present = LDAP_OPT_X_TLS_TRY;
  ldap_set_option(handle_, LDAP_OPT_X_TLS_REQUIRE_SAN, &if_present);
  ldap_set_option(handle_, LDAP_OPT_X_TLS_CACERTFILE,
                  ca.empty() ? system_authorities : ca.c_str());
  if (ldap_set_option(handle_, LDAP_OPT_X_TLS_NEWCTX, &as_client) != 0)
    return fail(
        errc::unavailable,
        "cannot read the trusted CA certificates; check core.auth.ldap.ca");
  if (const int done = ldap_install_tls(handle_); done != LDAP_SUCCESS) {
    char* why = nullptr;
    ldap_get_option(handle_, LDAP_OPT_DIAGNOSTIC_MESSAGE, &why);
    // For a rejected certificate, libldap only reports "unknown error".
    const std::string text =
        std::string(why != nullptr ? why : "")
        + " (the server's certificate must be valid, match the host name and "
          "be signed by core.auth.ldap.ca)";
    ldap_memfree(why);
    return failed("TLS", {done, text});
  }
  // Check the version afterwards, because setting it in advance makes Debian's
  // libldap leak 8 KiB each time.
  char* version = nullptr;
  ldap_get_option(handle_, LDAP_OPT_X_TLS_VERSION, &version);
  const std::string_view spoken = version != nullptr ? version : "none";
  // GnuTLS writes TLS1.2, and OpenSSL writes TLSv1.2.
  const bool is_safe = spoken.ends_with("1.2") || spoken.ends_with("1.3");
  ldap_memfree(version);
  if (!is_safe)
    return fail(errc::unavailable,
                "the server does not support TLS 1.2 or later");
  return {};
}

result<LDAPMessage*> connection::receive(int request) {
  auto time = to_timeval(std::max(socket_.left(), milliseconds(0)));
  LDAPMessage* out = nullptr;
  if (ldap_result(handle_, request, LDAP_MSG_ONE, &time, &out) > 0)
    return out;
  int code = LDAP_SERVER_DOWN;
  ldap_get_option(handle_, LDAP_OPT_RESULT_CODE, &code);
  return failed("reading the response", {code, {}});
}

connection::answer connection::read_answer(LDAPMessage* from) {
  answer out;
  char* text = nullptr;
  constexpr int and_free = 1;
  if (const int read = ldap_parse_result(handle_, from, &out.code, nullptr,
                                         &text, nullptr, nullptr, and_free);
      read != LDAP_SUCCESS)
    out.code = read;
  if (text != nullptr)
    out.text = text;
  ldap_memfree(text);
  return out;
}

entry connection::read_entry(LDAPMessage* from) const {
  entry out;
  if (char* dn = ldap_get_dn(handle_, from); dn != nullptr) {
    out.dn = dn;
    ldap_memfree(dn);
  }
  out.names = values_of(handle_, from, how_.values.attribute.c_str());
  out.groups = values_of(handle_, from, "memberOf");
  return out;
}

} // namespace muster::ldap
