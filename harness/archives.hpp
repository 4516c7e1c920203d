// Standard encodings of files and bytes: tar, zip and cpio archives, and Base64.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

// Writes tar and zip archives and unpacks cpio archives. The .cpp is the one file that includes
// libarchive. Cost: one pass; an archive that is being written is held in memory.

struct archive;

namespace faultrig {

enum class ArchiveFormat { tar, zip };

// The same files give the same bytes: entries have no times and no owners. Paths are relative, and
// `mode` holds the permission bits. All members throw EnvironmentError.
class ArchiveBuilder {
 public:
  explicit ArchiveBuilder(ArchiveFormat format);
  ArchiveBuilder(const ArchiveBuilder&) = delete;  // libarchive points to bytes_
  ArchiveBuilder& operator=(const ArchiveBuilder&) = delete;

  void add_file(const std::string& path, std::string_view content, unsigned mode = 0644);
  void add_folder(const std::string& path, unsigned mode);
  void add_link(const std::string& path, const std::string& target);
  // The whole archive. Nothing can be added afterwards.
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

// The content of a file that may be compressed with xz. Throws EnvironmentError.
std::string read_decompressed(const std::filesystem::path& file);

}  // namespace faultrig

namespace faultrig {

// Base64 (RFC 4648, section 4), computed by OpenSSL. Cost: linear.

std::string to_base64(std::string_view bytes);
// Nothing if the text is not valid base64.
std::optional<std::string> from_base64(std::string_view text);

}  // namespace faultrig
