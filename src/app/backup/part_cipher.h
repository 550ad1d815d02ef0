// Encrypts the parts of a vault for recipients. Each encryption is different, so it also labels
// each part, to recognise one that is already there: with a hash that depends on a secret of this
// machine. Otherwise, anyone could check a guess about the content.
#pragma once

#include <filesystem>

#include "age/keys.h"
#include "base/result.h"

namespace holdfast::app {

class PartCipher {
  public:
    /// With other recipients, all labels differ: the new ones cannot read the old parts.
    PartCipher(age::Recipients recipients, const Hash32& secret);

    [[nodiscard]] Bytes encrypt(ByteView part) const;
    /// `hash`: of the part, before it is encrypted.
    [[nodiscard]] Hash32 label(const Hash32& hash) const;
    /// Shows later that this machine wrote the text. The lists of a vault are in clear, so the
    /// bucket's owner could change them.
    [[nodiscard]] Hash32 seal(ByteView text) const;
    /// For another use.
    [[nodiscard]] Hash32 secret_for(std::string_view purpose) const;
    /// Names the key of the labels.
    [[nodiscard]] Hash32 key_name() const { return label(Hash32{}); }

  private:
    age::Recipients recipients_;
    Hash32 key_;
};

/// Creates it at the first call. It is in `~/.local/state/holdfast/backup.key`, or below
/// XDG_STATE_HOME. No backup needs it: after a loss, the next one stores all parts again. Errors:
/// those of read_node_key and write_key.
Result<Hash32> label_secret();
/// The same, in a file that the caller names.
Result<Hash32> label_secret_in(const std::filesystem::path& file);

/// "age1...", or files with such lines. Errors: age::errc::bad_recipient.
Result<age::Recipients> read_recipients(const std::vector<std::string>& given);
/// Errors: age::errc::bad_identity.
Result<age::Identities> read_identities(const std::vector<std::string>& files);

}  // namespace holdfast::app
