// The files that an erasure deletes. Only names that this program writes are among them: settings
// can name any folder, and an operator may keep other things there. No link is followed.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "app/config/config.h"

namespace holdfast::app {

/// This file is in `folder` from the first step of an erasure to the last.
std::filesystem::path erasure_note_file(const std::filesystem::path& folder, std::string_view name);

/// The files are deleted in the order in which they were added.
class ErasedFiles {
  public:
    /// The key file, those numbered after it, and their drafts.
    void add_keys(const std::filesystem::path& first);
    /// What a crash has left of attempts to write this file.
    void add_drafts(const std::filesystem::path& file);
    /// Once its genesis is deleted, the node cannot start.
    void add_genesis(const Config& node);
    /// Data and lost transactions. Also the sealing keys, if they are in its folder.
    void add_node(const Config& node);
    /// Call it after add_node: a repeated erasure finds the rest through the settings.
    void add_settings(const Config& node);

    /// Links among these files and below them. What they lead to stays.
    [[nodiscard]] std::vector<std::filesystem::path> links() const;
    /// Returns the folders that stay, because they have other files. Errors: those of storage.
    [[nodiscard]] Result<std::vector<std::filesystem::path>> remove() const;

  private:
    struct Step {
        std::filesystem::path path;
        bool only_if_empty = false;
    };
    /// If the folder cannot be listed, the error is kept in `listed_`, and `remove` returns it.
    /// Otherwise files would stay unnoticed.
    std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder);
    void add_data(const std::filesystem::path& data);
    /// Adds the path with all that is below it, unless that is another disk.
    void add_tree(const std::filesystem::path& path);

    std::vector<Step> steps_;
    Status listed_;
};

/// Whether `file` is below `folder`, and no link on the way leads out of it.
bool is_below(const std::filesystem::path& file, const std::filesystem::path& folder);

}  // namespace holdfast::app
