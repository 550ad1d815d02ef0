// A disk in memory, for tests and the simulator. It keeps the promises of a file system, and no
// more. A power failure keeps, loses or tears what was not synced, for each file and name
// separately, as on file systems that write in place or copy on write.
#pragma once

#include <map>
#include <optional>

#include "base/random.h"
#include "env/byte_device.h"

namespace holdfast::env {

class MemoryDevice final : public ByteDevice {
  public:
    [[nodiscard]] std::vector<uint64_t> list() const override;
    [[nodiscard]] Bytes read(uint64_t file) const override;
    void append(uint64_t file, ByteView bytes) override;
    void sync(uint64_t file) override;
    void truncate(uint64_t file, uint64_t size_bytes) override;
    void remove(uint64_t file) override;
    void quarantine() override;
    [[nodiscard]] Bytes read_superblock() const override;
    void write_superblock(ByteView bytes) override;
    void sync_superblock() override;

    /// After `operations` more operations, nothing has an effect: the process died. The test checks
    /// dead() after each call, and then revives the device.
    void die_after(uint64_t operations) { left_ = operations; }
    [[nodiscard]] bool dead() const { return left_ && *left_ == 0; }
    /// The number of operations so far that changed something.
    [[nodiscard]] uint64_t operations() const { return operations_; }

    /// kill -9: all written data is still there, synced or not.
    void revive() { left_.reset(); }
    /// The power fails. Of each file, one version since its last sync is left, or a mixture of
    /// sectors. Unless the folder was synced, a new name may be gone, and a removed file back.
    void lose_power(Random& random);

    /// Bit rot and mistakes of operators: durable at once.
    void flip_bit(uint64_t file, uint64_t bit);
    void flip_superblock_bit(uint64_t bit);
    /// A misdirected write. `bytes` must fit into the file.
    void overwrite(uint64_t file, uint64_t offset, ByteView bytes);
    void cut(uint64_t file, uint64_t size_bytes);
    void lose_file(uint64_t file);
    void lose_superblock();
    /// Adds zeros at the end, as preallocation does.
    void pad(uint64_t file, uint64_t zeros);

    /// A power failure now would lose no content of the files.
    [[nodiscard]] bool all_synced() const;
    /// Bytes written to the file so far; 0 if it does not exist.
    [[nodiscard]] size_t size_bytes(uint64_t file) const;
    [[nodiscard]] size_t quarantined_files() const { return quarantined_; }

  private:
    /// What is on the disk is stored as a difference, since it is mostly equal to what was
    /// written: the first `common` bytes of `written`, then `tail`.
    struct File {
        Bytes written;
        size_t common = 0;
        Bytes tail;
        bool is_named = false;  ///< its name is on the disk

        void sync();
        [[nodiscard]] Bytes synced() const;
        /// Call it before bytes from `at` on change.
        void diverge(size_t at);
        void tear(Random& random);
    };
    struct Superblock {
        Bytes written;
        std::vector<Bytes> older;  ///< versions since the last sync, the synced one first
        bool is_there = false, is_named = false;

        void write(ByteView bytes);
        void tear(Random& random);
    };
    /// Whether the operation that starts now still has an effect.
    bool alive();
    /// Syncs the folder itself.
    void sync_names();
    void restore_names(Random& random);

    std::map<uint64_t, File> files_;
    Superblock superblock_;
    /// Removed, but still named on the disk.
    std::map<uint64_t, File> removed_;
    std::optional<Superblock> removed_superblock_;
    size_t quarantined_ = 0;
    uint64_t operations_ = 0;
    std::optional<uint64_t> left_;
};

}  // namespace holdfast::env
