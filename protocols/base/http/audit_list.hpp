#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace muster::common {

/// Names that a handler adds to its request's audit record. Those beyond the
/// size limit are only counted. Never add a secret or content.
class audit_list {
public:
  static constexpr std::size_t bytes_max = 16U << 10U;
  static constexpr std::size_t name_bytes_max = 512;

  void add(std::string_view name) { add({}, name); }
  /// Adds `kind=name`.
  void add(std::string_view kind, std::string_view name) {
    if (text_.size() >= bytes_max) {
      ++omitted_;
      return;
    }
    text_.append(text_.empty() ? "" : ", ").append(kind);
    text_.append(kind.empty() ? "" : "=");
    text_.append(name.substr(0, name_bytes_max));
  }

  bool empty() const noexcept { return text_.empty(); }
  /// May be invalid UTF-8.
  std::string text() const {
    return omitted_ == 0
               ? text_
               : text_ + ", and " + std::to_string(omitted_) + " more";
  }
  /// Releases the memory, so that an idle connection does not keep it.
  void clear() noexcept {
    std::string().swap(text_);
    omitted_ = 0;
  }

private:
  std::string text_;
  std::size_t omitted_ = 0;
};

} // namespace muster::common
