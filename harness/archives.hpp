// Standard encodings of files and bytes: writes tar and zip archives, unpacks cpio archives, and
// converts to and from Base64.
//
// archives.cpp is the only file that includes libarchive. Cost: one pass over the data; an archive
// that is being written is held in memory.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct archive;

namespace faultrig {

enum class ArchiveFormat { tar, zip };

// Builds an archive in memory. Entries have no timestamps or owners, so the same files always give
// the same bytes. Paths are relative, and `mode` holds the permission bits. All methods throw
// EnvironmentError on failure.
class ArchiveBuilder {
 public:
  explicit ArchiveBuilder(ArchiveFormat format);
  ArchiveBuilder(const ArchiveBuilder&) = delete;  // libarchive points to bytes_
  ArchiveBuilder& operator=(const ArchiveBuilder&) = delete;

  void add_file(const std::string& path, std::string_view content, unsigned mode = 0644);
  void add_folder(const std::string& path, unsigned mode);
  void add_link(const std::string& path, const std::string& target);  // a symbolic link
  // Returns the bytes of the archive. Nothing can be added afterwards.
  std::string finish();

 private:
  void add(const std::string& path, unsigned mode, std::string_view content, const char* link);

  std::string bytes_;
  std::unique_ptr<archive, int (*)(archive*)> archive_;
};

// Unpacks a cpio archive into `folder`, which exists and holds no links. Returns false if the
// archive is damaged or ends early; what came before that point is unpacked. Throws
// EnvironmentError if a file cannot be written, or if an entry would lie outside the folder.
bool unpack_archive(const std::filesystem::path& file, const std::filesystem::path& folder);

// Returns the content of a file, decompressed if it is in xz format. Throws EnvironmentError.
std::string read_decompressed(const std::filesystem::path& file);

}  // namespace faultrig

namespace faultrig {

// Encodes bytes as Base64 (RFC 4648, section 4), using OpenSSL.
std::string to_base64(std::string_view bytes);
// Returns nullopt if the text is not valid Base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace faultrig
