#include "actors/support/accounts/claims.hpp"

#include <cstddef>
#include <cstdint>
#include <set>
#include <utility>

#include <boost/json/basic_parser_impl.hpp>
#include <boost/json/serialize.hpp>

namespace muster::accounts {

namespace {

using boost::system::error_code;
using piece = boost::json::string_view;

/// Handles parser events, because a Boost.JSON value would hide duplicate
/// names.
class reader {
public:
  static constexpr std::size_t max_object_size = std::size_t(-1);
  static constexpr std::size_t max_array_size = std::size_t(-1);
  static constexpr std::size_t max_key_size = std::size_t(-1);
  static constexpr std::size_t max_string_size = std::size_t(-1);

  /// Returns the claims if all required ones were read.
  std::optional<claims> take() {
    if (!user_ || user_->empty() || !end_)
      return std::nullopt;
    return claims{std::move(*user_), std::chrono::sys_seconds{*end_},
                  credentials_};
  }

  bool on_document_begin(error_code&) { return true; }
  bool on_document_end(error_code&) { return true; }
  bool on_object_begin(error_code& e) {
    return check(!std::exchange(in_, true), e);
  }
  bool on_object_end(std::size_t, error_code&) { return true; }
  bool on_array_begin(error_code& e) { return check(false, e); }
  bool on_array_end(std::size_t, error_code&) { return true; }
  bool on_comment_part(piece, error_code&) { return true; }
  bool on_comment(piece, error_code&) { return true; }
  bool on_number_part(piece, error_code&) { return true; }

  bool on_key_part(piece s, std::size_t, error_code&) { return add(s); }
  bool on_key(piece s, std::size_t, error_code& e) {
    add(s);
    name_ = std::exchange(text_, {});
    return check(names_.insert(name_).second, e);
  }
  bool on_string_part(piece s, std::size_t, error_code&) { return add(s); }
  bool on_string(piece s, std::size_t, error_code& e) {
    add(s);
    auto text = std::exchange(text_, {});
    if (name_ != "sub")
      return other(e);
    user_ = std::move(text);
    return true;
  }
  bool on_int64(std::int64_t n, piece, error_code& e) {
    if (name_ == "exp" && n >= 0 && n <= end_max)
      end_ = std::chrono::seconds{n};
    else if (name_ == "cred" && n >= 0)
      credentials_ = log_index{static_cast<std::uint64_t>(n)};
    else
      return other(e);
    return true;
  }
  bool on_uint64(std::uint64_t, piece, error_code& e) { return other(e); }
  bool on_double(double, piece, error_code& e) { return other(e); }
  bool on_bool(bool, error_code& e) { return other(e); }
  bool on_null(error_code& e) { return other(e); }

private:
  /// The end of year 9999. Larger values could overflow as milliseconds.
  static constexpr std::int64_t end_max = 253'402'300'799;

  static bool check(bool fine, error_code& e) {
    if (!fine)
      e = boost::json::error::syntax;
    return fine;
  }
  /// Handles a value that is not valid for any of our claims.
  bool other(error_code& e) const {
    return check(in_ && name_ != "sub" && name_ != "exp" && name_ != "cred", e);
  }
  bool add(piece s) {
    text_.append(s.data(), s.size());
    return true;
  }

  bool in_ = false; ///< inside the top-level object
  std::string text_;
  std::string name_;
  std::set<std::string> names_;
  std::optional<std::string> user_;
  std::optional<std::chrono::seconds> end_;
  std::optional<log_index> credentials_;
};

} // namespace

std::string to_json(const claims& all) {
  auto out = R"({"sub":)" + boost::json::serialize(piece{all.user})
             + R"(,"exp":)"
             + std::to_string(all.end.time_since_epoch().count());
  if (all.credentials)
    out += R"(,"cred":)" + std::to_string(all.credentials->value);
  return out + '}';
}

std::optional<claims> read_claims(std::string_view json) {
  boost::json::basic_parser<reader> parser{boost::json::parse_options{}};
  error_code wrong;
  const auto read = parser.write_some(false, json.data(), json.size(), wrong);
  if (wrong || read != json.size())
    return std::nullopt;
  return parser.handler().take();
}

} // namespace muster::accounts
