#pragma once

#include <new>
#include <string_view>

#include <yaml.h>

namespace muster::common {

/// Reads LibYAML's events from a text, which must outlive the reader. Aliases
/// are not expanded.
class yaml_reader {
public:
  explicit yaml_reader(std::string_view text) {
    if (yaml_parser_initialize(&parser_) == 0)
      throw std::bad_alloc();
    const auto* bytes = text.empty() ? "" : text.data();
    yaml_parser_set_input_string(
        &parser_, reinterpret_cast<const yaml_char_t*>(bytes), text.size());
  }
  yaml_reader(const yaml_reader&) = delete;
  yaml_reader& operator=(const yaml_reader&) = delete;
  ~yaml_reader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }

  /// Returns `YAML_NO_EVENT` after the end and after an error.
  yaml_event_type_t next() {
    yaml_event_delete(&event_);
    yaml_parser_parse(&parser_, &event_);
    return event_.type;
  }

  const yaml_event_t& event() const noexcept { return event_; }
  const yaml_parser_t& parser() const noexcept { return parser_; }
  /// The current event's line, starting at 1.
  std::size_t line() const noexcept { return event_.start_mark.line + 1; }
  /// The current scalar's text, valid until `next`.
  std::string_view scalar() const noexcept {
    return {reinterpret_cast<const char*>(event_.data.scalar.value),
            event_.data.scalar.length};
  }

private:
  yaml_parser_t parser_{};
  yaml_event_t event_{};
};

} // namespace muster::common
