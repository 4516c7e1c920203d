#include "live/machine/memory_changes.hpp"

#include <array>
#include <cerrno>
#include <fstream>

#include "harness/errors.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// A program mostly changes a few words of a page, so pieces are smaller than one.
constexpr std::size_t memory_page = 4096, min_piece = 128;

// What is written to it stays in this process.
class MappedMemory {
 public:
  explicit MappedMemory(const fs::path& file) : file_(::open(file.c_str(), O_RDONLY | O_CLOEXEC)) {
    if (!file_.is_open()) throw EnvironmentError("cannot open", file.string(), errno);
    const std::size_t size = fs::file_size(file);
    void* const bytes =
        ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_NORESERVE, file_.get(), 0);
    if (bytes == MAP_FAILED) throw EnvironmentError("cannot map", file.string(), errno);
    bytes_ = {static_cast<char*>(bytes), size};
  }
  ~MappedMemory() { ::munmap(bytes_.data(), bytes_.size()); }
  MappedMemory(const MappedMemory&) = delete;
  MappedMemory& operator=(const MappedMemory&) = delete;

  std::span<char> bytes() const { return bytes_; }
  // Marks the pages that are no holes of the file.
  void mark_used(std::vector<bool>& pages) const {
    for (off_t at = 0; (at = ::lseek(file_.get(), at, SEEK_DATA)) >= 0;) {
      const off_t end = ::lseek(file_.get(), at, SEEK_HOLE);
      for (auto page = static_cast<std::size_t>(at) / memory_page;
           page * memory_page < static_cast<std::size_t>(end); ++page) {
        pages[page] = true;
      }
      at = end;
    }
  }

 private:
  Descriptor file_;
  std::span<char> bytes_;
};

// Joins pieces of one sort that follow each other.
class PieceWriter {
 public:
  PieceWriter(const fs::path& file, const char* memory)
      : file_(file), output_(file, std::ios::binary), memory_(memory) {}

  void add(std::size_t at) {
    static constexpr std::array<char, min_piece> zeros{};
    constexpr std::uint32_t longest = 1 << 30;
    const std::uint32_t is_zero = std::memcmp(memory_ + at, zeros.data(), min_piece) == 0 ? 1 : 0;
    if (piece_.at + piece_.size != at || piece_.is_zero != is_zero || piece_.size == longest) {
      write();
      piece_ = {at, 0, is_zero};
    }
    piece_.size += min_piece;
  }
  void finish() {
    write();
    output_.close();
    if (!output_)
      throw EnvironmentError("cannot write", file_.string(), errno, "free some disk space there");
  }

 private:
  void write() {
    if (piece_.size == 0) return;
    output_.write(reinterpret_cast<const char*>(&piece_), sizeof piece_);
    if (piece_.is_zero == 0) output_.write(memory_ + piece_.at, piece_.size);
  }

  fs::path file_;
  std::ofstream output_;
  const char* memory_;
  MemoryDeltaHeader piece_;
};

}  // namespace

void write_changes(const fs::path& first, const std::vector<fs::path>& earlier, const fs::path& now,
                   const fs::path& changes) {
  const MappedMemory before(first), after(now);
  const std::span<char> was = before.bytes(), is = after.bytes();
  bool fits = was.size() == is.size() && is.size() % memory_page == 0;
  for (const fs::path& file : earlier) fits = fits && apply_changes_in(file.c_str(), was);
  if (!fits) {
    throw EnvironmentError("a VM snapshot is damaged:", first.parent_path().string(), 0,
                           "remove that folder, which is recreated when needed");
  }
  // Most of a memory is never used, and to read a hole would give it room. `now` began as a copy.
  std::vector<bool> used(is.size() / memory_page);
  before.mark_used(used);
  after.mark_used(used);
  PieceWriter pieces(changes, is.data());
  for (std::size_t page = 0; page < used.size(); ++page) {
    const std::size_t begin = page * memory_page;
    if (!used[page] || std::memcmp(&was[begin], &is[begin], memory_page) == 0) continue;
    for (std::size_t at = begin; at < begin + memory_page; at += min_piece) {
      if (std::memcmp(&was[at], &is[at], min_piece) != 0) pieces.add(at);
    }
  }
  pieces.finish();
}

}  // namespace faultrig::live
