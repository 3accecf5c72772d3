#include "storage/journal/generations.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <random>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/core/base/crc32c.hpp"
#include "storage/descriptors/descriptor_reserve.hpp"

namespace muster::storage {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view prefix = "instances-";
/// The suffix of a file that is not complete yet.
constexpr std::string_view unfinished = ".new";
constexpr std::size_t mark_size = 8;
constexpr std::size_t number_size = 4;
constexpr std::size_t head_size = mark_size + 2 * number_size;
/// The number of bytes per read or write call.
constexpr std::size_t chunk = std::size_t{256} << 10U;

static_assert(std::endian::native == std::endian::little,
              "numbers are written as they lie in memory");

void put_number(std::string& out, std::uint32_t value) {
  std::array<char, number_size> bytes{};
  std::memcpy(bytes.data(), &value, bytes.size());
  out.append(bytes.data(), bytes.size());
}

std::uint32_t number_at(std::string_view data, std::size_t at) {
  std::uint32_t value = 0;
  std::memcpy(&value, data.data() + at, number_size);
  return value;
}

std::uint64_t draw_mark() {
  std::random_device device;
  return (std::uint64_t{device()} << 32U) | device();
}

std::string to_bytes(std::uint64_t mark) {
  std::string out(mark_size, '\0');
  std::memcpy(out.data(), &mark, mark_size);
  return out;
}

/// Consumes a number at the start of `text`. Returns false if there is none.
bool take_number(std::string_view& text, std::uint64_t& value, int base) {
  const auto* end = text.data() + text.size();
  const auto [rest, wrong] = std::from_chars(text.data(), end, value, base);
  if (wrong != std::errc{})
    return false;
  text = {rest, static_cast<std::size_t>(end - rest)};
  return true;
}

} // namespace

std::size_t take_records(std::string_view data, std::string_view mark,
                         bool last,
                         const std::function<void(std::string_view)>& each) {
  std::size_t at = 0;
  for (;;) {
    const auto found = data.find(mark, at);
    if (found == std::string_view::npos) {
      // The data may end with the start of the next mark.
      const auto tail = last ? 0 : std::min(mark.size() - 1, data.size() - at);
      return data.size() - tail;
    }
    const auto rest = data.substr(found);
    const bool has_head = rest.size() >= head_size;
    const std::size_t size = has_head ? number_at(rest, mark_size) : 0;
    const bool possible = size <= distro::record_file::record_max;
    if (possible && (!has_head || rest.size() - head_size < size) && !last)
      return found;
    const auto sum_at = mark_size + number_size;
    const bool is_whole = has_head && possible
                          && rest.size() - head_size >= size
                          && crc32c(rest.substr(head_size, size),
                                    crc32c(rest.substr(mark_size, number_size)))
                                 == number_at(rest, sum_at);
    if (is_whole)
      each(rest.substr(head_size, size));
    // The next mark may have supplied the missing last bytes of a torn record.
    at = found + 1 + (is_whole ? head_size + size - mark.size() : 0);
  }
}

// -- names --------------------------------------------------------------------

std::string generations::generation::name() const {
  std::array<char, 2 * mark_size> hex{};
  std::uint64_t value = 0;
  std::memcpy(&value, mark.data(), mark_size);
  const auto [end, _] =
      std::to_chars(hex.data(), hex.data() + hex.size(), value, 16);
  return std::string(prefix) + std::to_string(number) + "-"
         + std::string(hex.data(), end);
}

bool generations::parse(const std::string& name, generation& out) {
  std::string_view rest = name;
  if (!rest.starts_with(prefix))
    return false;
  rest.remove_prefix(prefix.size());
  std::uint64_t mark = 0;
  if (!take_number(rest, out.number, 10) || !rest.starts_with('-'))
    return false;
  rest.remove_prefix(1);
  if (!take_number(rest, mark, 16) || !rest.empty())
    return false;
  out.mark = to_bytes(mark);
  return out.number > 0;
}

// -- files --------------------------------------------------------------------

result<std::unique_ptr<generations>>
generations::open(const fs::path& directory) {
  std::error_code ec;
  fs::create_directories(directory, ec);
  if (!fs::is_directory(directory, ec))
    return fail(errc::internal,
                directory.string() + ": cannot create the directory");
  std::unique_ptr<generations> out{new generations{directory}};
  out->find_newest();
  return out;
}

generations::generations(fs::path directory)
    : directory_(std::move(directory)) {}

generations::~generations() {
  close();
}

void generations::find_newest() {
  std::error_code ec;
  for (fs::directory_iterator it{directory_, ec}, end; !ec && it != end;
       it.increment(ec)) {
    generation one;
    if (parse(it->path().filename().string(), one)
        && one.number > current_.number)
      current_ = std::move(one);
  }
  next_ = current_;
}

void generations::read(const std::function<void(std::string_view)>& each) {
  if (current_.number == 0)
    return;
  const auto path = directory_ / current_.name();
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return;
  std::string data;
  for (;;) {
    const auto had = data.size();
    data.resize(had + chunk);
    const auto n = ::read(file, data.data() + had, chunk);
    data.resize(had + (n > 0 ? static_cast<std::size_t>(n) : 0));
    if (n < 0 && errno == EINTR)
      continue;
    // Treat a read error as the end of the file.
    const bool last = n <= 0;
    data.erase(0, take_records(data, current_.mark, last, each));
    if (last)
      break;
  }
  ::close(file);
}

void generations::start_over() {
  close();
  buffer_.clear();
  failure_ = 0;
  next_ = {std::max(current_.number, next_.number) + 1, to_bytes(draw_mark())};
}

void generations::add(std::string_view record) {
  if (next_.number == 0)
    start_over();
  std::string size;
  put_number(size, static_cast<std::uint32_t>(record.size()));
  buffer_.append(next_.mark).append(size);
  put_number(buffer_, crc32c(record, crc32c(size)));
  buffer_.append(record);
  if (buffer_.size() >= chunk)
    write_out();
}

void generations::write_out() {
  std::string_view rest = buffer_;
  if (file_ < 0 && failure_ == 0) {
    const bool fresh = next_.number != current_.number;
    const auto path =
        directory_ / (next_.name() + std::string(fresh ? unfinished : ""));
    const descriptor_reserve at_hand;
    file_ = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC,
                   S_IRUSR | S_IWUSR);
    if (file_ < 0)
      failure_ = errno;
  }
  while (!rest.empty() && failure_ == 0) {
    const auto n = ::write(file_, rest.data(), rest.size());
    if (n > 0)
      rest.remove_prefix(static_cast<std::size_t>(n));
    else if (errno != EINTR)
      failure_ = errno;
  }
  buffer_.clear();
}

result<void> generations::flush() {
  if (next_.number == 0)
    return {};
  write_out();
  if (failure_ == 0 && next_.number != current_.number) {
    const auto name = next_.name();
    const auto from = directory_ / (name + std::string(unfinished));
    if (::rename(from.c_str(), (directory_ / name).c_str()) == 0) {
      current_ = next_;
      remove_all_but(name);
    } else {
      failure_ = errno;
    }
  }
  if (failure_ == 0)
    return {};
  close();
  remove_all_but({});
  return fail(failure_ == ENOSPC ? errc::resource_exhausted : errc::internal,
              directory_.string() + ": "
                  + std::generic_category().message(failure_));
}

void generations::close() {
  if (file_ >= 0)
    ::close(std::exchange(file_, -1));
}

void generations::remove_all_but(const std::string& kept) const {
  const descriptor_reserve at_hand; // listing opens the directory
  std::error_code ec;
  std::vector<fs::path> old;
  for (fs::directory_iterator it{directory_, ec}, end; !ec && it != end;
       it.increment(ec)) {
    const auto name = it->path().filename().string();
    if (name.starts_with(prefix) && name != kept)
      old.push_back(it->path());
  }
  for (const auto& path : old)
    fs::remove(path, ec);
}

} // namespace muster::storage
