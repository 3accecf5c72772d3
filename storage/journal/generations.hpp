#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "actors/core/distro/journal.hpp"

/// The journal that preserves ephemeral service instances across a restart. Its
/// file is never synced.
namespace muster::storage {

/// Keeps one file at a time in a dedicated directory. `start_over` begins the
/// next generation, which replaces the previous one by a rename. A file is
/// named `instances-<number>-<mark>`, and each record in it is
///
///   mark(8) size(4) CRC-32C of size and bytes(4) bytes
///
/// with little-endian numbers. After corrupt data, a reader continues at the
/// next mark. Each file has a random mark, stored in its name, so that a
/// client's text cannot be mistaken for a record.
///
/// One actor owns the object and uses it on one thread at a time. Only this
/// process may use the directory, which is inside the locked data directory.
class generations final : public distro::record_file {
public:
  /// Creates the directory if needed. Fails if it cannot be used.
  static result<std::unique_ptr<generations>>
  open(const std::filesystem::path& directory);

  ~generations() override;

  void read(const std::function<void(std::string_view)>& each) override;
  void add(std::string_view record) override;
  void start_over() override;
  result<void> flush() override;

private:
  struct generation {
    std::uint64_t number = 0;
    std::string mark;
    std::string name() const;
  };

  explicit generations(std::filesystem::path directory);

  static bool parse(const std::string& name, generation& out);
  void find_newest();
  void write_out();
  void close();
  void remove_all_but(const std::string& kept) const;

  const std::filesystem::path directory_;
  /// The newest complete generation. Its number is 0 if there is none.
  generation current_;
  /// The generation being written: `current_` or its successor.
  generation next_;
  int file_ = -1;
  std::string buffer_;
  int failure_ = 0; ///< errno of the first failure since `start_over`
};

/// Extracts the complete records from `data`, which may start and end inside
/// one, and returns the bytes consumed. `last` means that no data follows.
std::size_t take_records(std::string_view data, std::string_view mark,
                         bool last,
                         const std::function<void(std::string_view)>& each);

} // namespace muster::storage
