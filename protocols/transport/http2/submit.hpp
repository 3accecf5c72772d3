#pragma once

#include <cstddef>
#include <span>

#include <boost/container/small_vector.hpp>

#include <nghttp2/nghttp2.h>

#include "protocols/transport/http2/fields.hpp"

namespace muster::http2 {

/// Header fields for libnghttp2, which copies them during the submit call.
class name_values {
public:
  explicit name_values(std::span<const field> fields) {
    for (const auto& one : fields)
      add(one);
  }
  explicit name_values(const field_list& fields) {
    fields.each([this](const field& one) {
      add(one);
      return true;
    });
  }

  const nghttp2_nv* data() const noexcept { return all_.data(); }
  std::size_t size() const noexcept { return all_.size(); }

private:
  static std::uint8_t* bytes_of(std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  }
  void add(const field& field) {
    all_.push_back({bytes_of(field.name), bytes_of(field.value),
                    field.name.size(), field.value.size(),
                    NGHTTP2_NV_FLAG_NONE});
  }

  boost::container::small_vector<nghttp2_nv, 16> all_;
};

} // namespace muster::http2
