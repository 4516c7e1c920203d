#include "harness/archives.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <utility>

#include "harness/descriptor.hpp"
#include "harness/errors.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

void expect_packed(bool has_worked, archive* writer, const std::string& what) {
  if (has_worked) return;
  const char* const why = archive_error_string(writer);
  throw EnvironmentError("cannot pack", what, 0, why == nullptr ? "" : why);
}

la_ssize_t append_to_string(archive* /*writer*/, void* text, const void* bytes, std::size_t size) {
  static_cast<std::string*>(text)->append(static_cast<const char*>(bytes), size);
  return static_cast<la_ssize_t>(size);
}

[[noreturn]] void refuse_entry(const fs::path& name) {
  throw EnvironmentError("cannot unpack", "a file named " + name.string(), 0,
                         "it would be extracted outside the folder");
}

void make_unpacked_folder(const fs::path& path) {
  std::error_code error;
  fs::create_directories(path, error);
  if (error) throw EnvironmentError("could not create", path.string(), error.value());
}

// False if the archive ends within the file. Its owner may always read and remove it.
bool unpack_file(archive* reader, const fs::path& path, mode_t mode) {
  const Descriptor output(::open(
      path.c_str(), O_CREAT | O_WRONLY | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, (mode & 0777) | 0600));
  if (!output.is_open()) throw EnvironmentError("could not create", path.string(), errno);
  if (archive_read_data_into_fd(reader, output.get()) == ARCHIVE_OK) return true;
  const int error = archive_errno(reader);
  const bool is_disk = error == ENOSPC || error == EDQUOT || error == EFBIG || error == EIO;
  if (is_disk) throw EnvironmentError("cannot write", path.string(), error);
  return false;
}

}  // namespace

ArchiveBuilder::ArchiveBuilder(ArchiveFormat format)
    : archive_(archive_write_new(), archive_write_free) {
  archive* const writer = archive_.get();
  // GNU's tar format takes names of any length as bytes, whatever the locale.
  const int chosen = format == ArchiveFormat::zip ? archive_write_set_format_zip(writer)
                                                  : archive_write_set_format_gnutar(writer);
  archive_write_set_bytes_per_block(writer, 0);
  expect_packed(chosen == ARCHIVE_OK && archive_write_open(writer, &bytes_, nullptr,
                                                           append_to_string, nullptr) == ARCHIVE_OK,
                writer, "an archive");
}

void ArchiveBuilder::add(const std::string& path, unsigned mode, std::string_view content,
                         const char* link) {
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(),
                                                                       archive_entry_free);
  archive_entry_copy_pathname(entry.get(), path.c_str());
  archive_entry_set_mode(entry.get(), mode);
  archive_entry_set_size(entry.get(), std::ssize(content));
  archive_entry_copy_symlink(entry.get(), link);
  archive* const writer = archive_.get();
  expect_packed(archive_write_header(writer, entry.get()) >= ARCHIVE_WARN, writer, path);
  if (content.empty()) return;
  expect_packed(archive_write_data(writer, content.data(), content.size()) == std::ssize(content),
                writer, path);
}

void ArchiveBuilder::add_file(const std::string& path, std::string_view content, unsigned mode) {
  add(path, S_IFREG | (mode & 07777), content, nullptr);
}

void ArchiveBuilder::add_folder(const std::string& path, unsigned mode) {
  add(path, S_IFDIR | (mode & 07777), "", nullptr);
}

void ArchiveBuilder::add_link(const std::string& path, const std::string& target) {
  add(path, S_IFLNK | 0777, "", target.c_str());
}

std::string ArchiveBuilder::finish() {
  expect_packed(archive_write_close(archive_.get()) == ARCHIVE_OK, archive_.get(), "an archive");
  return std::move(bytes_);
}

std::string read_decompressed(const fs::path& file) {
  const std::unique_ptr<archive, int (*)(archive*)> reader(archive_read_new(), archive_read_free);
  archive_read_support_filter_xz(reader.get());
  archive_read_support_format_raw(reader.get());
  std::string content, chunk(std::size_t{1} << 16, '\0');
  archive_entry* entry = nullptr;
  if (archive_read_open_filename(reader.get(), file.c_str(), chunk.size()) == ARCHIVE_OK &&
      archive_read_next_header(reader.get(), &entry) == ARCHIVE_OK) {
    la_ssize_t size = 0;
    while ((size = archive_read_data(reader.get(), chunk.data(), chunk.size())) > 0) {
      content.append(chunk, 0, static_cast<std::size_t>(size));
    }
    if (size == 0) return content;
  }
  throw EnvironmentError("cannot decompress", file.string(), 0);
}

// libarchive's own extraction changes the umask of the process, which other threads would see.
bool unpack_archive(const fs::path& file, const fs::path& folder) {
  const Descriptor input(::open(file.c_str(), O_RDONLY | O_CLOEXEC));
  if (!input.is_open()) throw EnvironmentError("cannot open", file.string(), errno);
  const std::unique_ptr<archive, int (*)(archive*)> reader(archive_read_new(), archive_read_free);
  archive_read_support_format_cpio(reader.get());
  if (archive_read_open_fd(reader.get(), input.get(), std::size_t{1} << 20) != ARCHIVE_OK) {
    return false;
  }
  std::map<fs::path, std::string> links;
  archive_entry* entry = nullptr;
  int status = ARCHIVE_OK;
  while ((status = archive_read_next_header(reader.get(), &entry)) == ARCHIVE_OK) {
    const char* const text = archive_entry_pathname(entry);
    const fs::path name = text == nullptr ? "" : text;
    if (!name.is_relative() || std::ranges::find(name, "..") != name.end()) refuse_entry(name);
    const mode_t mode = archive_entry_mode(entry);
    // No link exists yet, so these are real folders, and a link of the same name cannot be made.
    make_unpacked_folder(folder / (S_ISDIR(mode) ? name : name.parent_path()));
    if (const char* const target = archive_entry_symlink(entry)) {
      links[name] = target;
    } else if (S_ISREG(mode) && !unpack_file(reader.get(), folder / name, mode)) {
      break;
    }
  }
  for (const auto& [name, target] : links) {
    std::error_code ignored;  // a file system without links loses these alone
    fs::create_symlink(target, folder / name, ignored);
  }
  return status == ARCHIVE_EOF;
}

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');  // OpenSSL also writes the final NUL
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  std::string bytes(text.size(), '\0');
  const int size = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                                   reinterpret_cast<const unsigned char*>(text.data()),
                                   static_cast<int>(text.size()));
  // OpenSSL decodes the padding as zeros.
  const int padding = (text.ends_with('=') ? 1 : 0) + (text.ends_with("==") ? 1 : 0);
  if (size < padding) return std::nullopt;
  bytes.resize(static_cast<std::size_t>(size - padding));
  return bytes;
}

}  // namespace faultrig
