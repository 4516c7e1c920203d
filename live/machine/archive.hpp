// Writes the archives that carry files into and out of a VM, in cpio's "newc" format, which Linux
// unpacks as its initial file system. Writing one needs no privileges, whoever owns the files. The
// static guest program writes such archives, and the digests of stored images depend on the exact
// bytes, so this writer does not use libarchive. harness/archives.hpp reads them.
//
// Source: cpio(5); Documentation/driver-api/early-userspace/buffer-format.rst of the kernel.
// Cost: one pass; files on disk are streamed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace faultrig::live {

struct ArchiveEntry {
  std::string path;        // relative: "usr/bin/sh"
  std::uint32_t mode = 0;  // includes the file type: S_IFREG | 0644
  std::uint32_t time = 0;  // last change, seconds since 1970
};

class ArchiveWriter {
 public:
  using Sink = std::function<void(std::string_view)>;
  explicit ArchiveWriter(Sink sink) : sink_(std::move(sink)) {}

  // Adds an entry. `content` is a file's content or a link's target.
  void add(const ArchiveEntry& entry, std::string_view content = {});
  // Adds an entry with the content of `source`. The archive stays well-formed even if that file
  // grows or shrinks meanwhile. Throws EnvironmentError if it cannot be read.
  void add_file(const ArchiveEntry& entry, const std::filesystem::path& source);
  // Adds the file, folder or link `source` under `name`. Other file types are skipped.
  void add_as(const std::string& name, const std::filesystem::path& source);
  // Adds the folders, files and links below `folder`, sorted by name. Other types, such as sockets
  // and pipes, are skipped.
  void add_tree(const std::filesystem::path& folder);
  void finish();  // writes the trailer that ends the archive

 private:
  void begin(const ArchiveEntry& entry, std::uint64_t size);  // writes an entry's header
  void write(std::string_view bytes);
  // Writes zeros up to the next multiple of four bytes.
  void pad();

  Sink sink_;
  std::uint64_t written_ = 0;
  std::uint32_t number_ = 1;
};

// Returns a sink that writes to a new file. Both this function and the sink throw EnvironmentError.
ArchiveWriter::Sink file_sink(const std::filesystem::path& file);

}  // namespace faultrig::live
