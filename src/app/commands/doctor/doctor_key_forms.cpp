// Keys in plain text next to protected ones. This check needs no passphrase.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/commands/doctor/doctor.h"
#include "app/config/node_keys.h"
#include "app/private/own_keys.h"

namespace holdfast::app {

std::optional<Diagnosis> examine_key_forms(const Config& config) {
    const auto of_private_ledgers = PrivateKeys(config).files();
    std::vector<std::filesystem::path> files = node_key_files(config);
    for (const std::string* key : {&config.report_key, &config.shared.key})
        if (!key->empty() && !is_in_device(*key)) files.push_back(config.path(*key));
    files.insert(files.end(), of_private_ledgers.begin(), of_private_ledgers.end());

    const bool has_encrypted = std::ranges::any_of(
        files, [](const auto& file) { return form_of(file) == KeyForm::encrypted; });
    if (!has_encrypted && !is_in_device(config.voting_key)) return std::nullopt;
    // A node with a device may well run without a passphrase. Its own files open no stored secrets.
    std::vector<std::string> plain;
    for (const auto& file : has_encrypted ? files : of_private_ledgers)
        if (form_of(file) == KeyForm::plain) plain.push_back(file.string());
    if (plain.empty()) return std::nullopt;
    return Diagnosis{.subject = "key protection",
                     .health = Health::warning,
                     .found = fmt::format("{}, but these are plain text: {}",
                                          has_encrypted ? "some keys are encrypted"
                                                        : "the voting key is in a device",
                                          fmt::join(plain, ", ")),
                     .repair = "encrypt them, and give the passphrase to each node that uses them",
                     .command = fmt::format("holdfast key encrypt {}", fmt::join(plain, " "))};
}

}  // namespace holdfast::app
