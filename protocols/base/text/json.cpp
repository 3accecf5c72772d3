#include "protocols/base/text/json.hpp"

#include <algorithm>
#include <functional>
#include <memory_resource>
#include <new>
#include <string>
#include <vector>

#include <boost/json/basic_parser_impl.hpp>

#include "actors/core/base/utf8.hpp"

namespace muster::common {

namespace {

using boost::system::error_code;
using piece = boost::json::string_view;

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

/// Allocates from the heap up to a limit, and throws bad_alloc beyond it.
class bounded_memory final : public std::pmr::memory_resource {
public:
  explicit bounded_memory(std::size_t max) : left_(max) {}

private:
  void* do_allocate(std::size_t bytes, std::size_t alignment) override {
    if (bytes > left_)
      throw std::bad_alloc();
    left_ -= bytes;
    return std::pmr::new_delete_resource()->allocate(bytes, alignment);
  }
  void do_deallocate(void* p, std::size_t bytes,
                     std::size_t alignment) override {
    left_ += bytes;
    std::pmr::new_delete_resource()->deallocate(p, bytes, alignment);
  }
  bool do_is_equal(const memory_resource& other) const noexcept override {
    return this == &other;
  }

  std::size_t left_;
};

} // namespace

struct json_document::memory {
  explicit memory(std::size_t bytes_max) : heap(bytes_max), blocks(&heap) {}

  bounded_memory heap;
  std::pmr::monotonic_buffer_resource blocks;
  std::string repaired; ///< a repaired copy of the text, if needed
};

namespace {

/// Builds values from the parser's events, innermost first. Values wait on a
/// stack until their container ends.
class builder {
public:
  static constexpr std::size_t max_object_size = std::size_t(-1);
  static constexpr std::size_t max_array_size = std::size_t(-1);
  static constexpr std::size_t max_key_size = std::size_t(-1);
  static constexpr std::size_t max_string_size = std::size_t(-1);

  builder(std::string_view text, std::pmr::memory_resource& heap,
          std::pmr::memory_resource& blocks)
      : text_(text), blocks_(blocks), waiting_(&heap), parts_(&heap) {
    waiting_.reserve(usual_values);
  }

  json_value take() { return waiting_.front(); }

  bool on_document_begin(error_code&) { return true; }
  bool on_document_end(error_code&) { return true; }
  bool on_array_begin(error_code&) { return true; }
  bool on_object_begin(error_code&) { return true; }
  bool on_comment_part(piece, error_code&) { return true; }
  bool on_comment(piece, error_code&) { return true; }
  bool on_number_part(piece, error_code&) { return true; }

  bool on_array_end(std::size_t n, error_code&) {
    auto* items = room<json_value>(n);
    const auto from = waiting_.end() - static_cast<std::ptrdiff_t>(n);
    std::uninitialized_copy(from, waiting_.end(), items);
    waiting_.erase(from, waiting_.end());
    waiting_.emplace_back(std::span<const json_value>{items, n});
    return true;
  }
  bool on_object_end(std::size_t n, error_code&) {
    auto* members = room<json_member>(n);
    const auto from = waiting_.size() - 2 * n;
    for (std::size_t i = 0; i < n; ++i)
      new (members + i) json_member{waiting_[from + 2 * i].text(),
                                    waiting_[from + 2 * i + 1]};
    waiting_.resize(from);
    waiting_.emplace_back(std::span<const json_member>{members, n});
    return true;
  }

  bool on_key_part(piece s, std::size_t, error_code&) { return add_part(s); }
  bool on_string_part(piece s, std::size_t, error_code&) { return add_part(s); }
  bool on_key(piece s, std::size_t, error_code&) { return add_text(s); }
  bool on_string(piece s, std::size_t, error_code&) { return add_text(s); }

  bool on_int64(std::int64_t, piece s, error_code&) { return add_number(s); }
  bool on_uint64(std::uint64_t, piece s, error_code&) { return add_number(s); }
  bool on_double(double, piece s, error_code&) { return add_number(s); }
  bool on_bool(bool b, error_code&) {
    waiting_.emplace_back(json_kind::flag,
                          b ? std::string_view{"true"} : "false");
    return true;
  }
  bool on_null(error_code&) {
    waiting_.emplace_back();
    return true;
  }

private:
  template <class T>
  T* room(std::size_t n) {
    return static_cast<T*>(blocks_.allocate(n * sizeof(T), alignof(T)));
  }

  bool add_part(piece s) {
    parts_.append(s.data(), s.size());
    return true;
  }
  bool add_number(piece s) {
    waiting_.emplace_back(json_kind::number,
                          std::string_view{s.data(), s.size()});
    return true;
  }
  /// Handles the last part of a string, which is the only one if it has no
  /// escapes.
  bool add_text(piece s) {
    std::string_view whole{s.data(), s.size()};
    if (!parts_.empty() || !is_sent(whole)) {
      add_part(s);
      auto* copy = room<char>(parts_.size());
      parts_.copy(copy, parts_.size());
      whole = {copy, parts_.size()};
      parts_.clear();
    }
    waiting_.emplace_back(json_kind::text, whole);
    return true;
  }
  /// Enough for an instance with some metadata.
  static constexpr std::size_t usual_values = 32;

  /// Whether these bytes are within the text that is parsed.
  bool is_sent(std::string_view s) const noexcept {
    const std::less_equal<const char*> before;
    return before(text_.data(), s.data())
           && before(s.data() + s.size(), text_.data() + text_.size());
  }

  const std::string_view text_;
  std::pmr::memory_resource& blocks_;
  std::pmr::vector<json_value> waiting_; ///< also holds member names
  std::pmr::string parts_;
};

} // namespace

std::string_view json_value::text() const noexcept {
  const bool has_text = kind_ == json_kind::flag || kind_ == json_kind::number
                        || kind_ == json_kind::text;
  return has_text ? std::string_view{text_, size_} : std::string_view{};
}

std::span<const json_value> json_value::items() const noexcept {
  if (kind_ != json_kind::array)
    return {};
  return {items_, size_};
}

std::span<const json_member> json_value::members() const noexcept {
  if (kind_ != json_kind::object)
    return {};
  return {members_, size_};
}

const json_value* json_value::find(std::string_view name) const noexcept {
  const auto all = members();
  for (auto i = all.size(); i > 0; --i)
    if (all[i - 1].name == name)
      return &all[i - 1].value;
  return nullptr;
}

const json_value& json_value::operator[](std::string_view name) const noexcept {
  static constexpr json_value absent{};
  const auto* found = find(name);
  return found != nullptr ? *found : absent;
}

json_document::json_document() noexcept = default;
json_document::json_document(json_document&&) noexcept = default;
json_document& json_document::operator=(json_document&&) noexcept = default;
json_document::~json_document() = default;

result<json_document> parse_json(std::string_view text,
                                 const json_limits& limits) {
  if (text.size() > limits.text_bytes_max)
    return fail(errc::invalid_argument, "JSON text is too long");
  try {
    json_document out;
    out.memory_ =
        std::make_unique<json_document::memory>(limits.memory_bytes_max);
    auto& memory = *out.memory_;
    if (!is_utf8(text)) {
      memory.repaired = to_utf8(text);
      text = memory.repaired;
    }
    if (text.starts_with(byte_order_mark))
      text.remove_prefix(byte_order_mark.size());
    boost::json::parse_options options;
    options.max_depth = limits.depth_max;
    options.allow_invalid_utf8 = true; // it was checked above
    boost::json::basic_parser<builder> parser(options, text, memory.heap,
                                              memory.blocks);
    error_code ec;
    const auto read = parser.write_some(false, text.data(), text.size(), ec);
    if (!ec && read < text.size() && !limits.ignore_rest)
      ec = boost::json::error::extra_data;
    if (ec)
      return fail(errc::invalid_argument, "not valid JSON: " + ec.message());
    out.root_ = parser.handler().take();
    return out;
  } catch (const std::exception&) {
    // bad_alloc from the memory limit, or length_error from a container.
    return fail(errc::invalid_argument, "JSON contains too many values");
  }
}

} // namespace muster::common
