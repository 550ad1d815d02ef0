// The virtual disk of a machine: its journal, store and pieces of the archive. It outlives
// processes, may lose unsynced data in a power failure, and has the plan's damage.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>

#include "base/sometimes.h"
#include "consensus/engine.h"
#include "env/memory_device.h"
#include "env/memory_pieces.h"
#include "env/memory_store.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

/// The kill switch of a process: every effect on the outside world passes it, so that the process
/// can end between any two of them. After the end, nothing has an effect any more. The process is
/// destroyed when its current event is over.
class KillSwitch {
  public:
    /// Whether the next effect still happens.
    bool allow_effect() {
        if (end_) return false;
        if (left_ && (*left_)-- == 0) end(why_then_);
        return !end_;
    }
    void end(CrashCause why) {
        if (!end_) end_ = why;
    }
    /// Allows only `effects` more effects.
    void end_after(uint64_t effects, CrashCause why) {
        left_ = effects;
        why_then_ = why;
    }
    /// Cancels `end_after`.
    void cancel_end() { left_.reset(); }
    [[nodiscard]] const std::optional<CrashCause>& ended() const { return end_; }

  private:
    std::optional<CrashCause> end_;
    std::optional<uint64_t> left_;
    CrashCause why_then_ = CrashCause::killed;
};

/// The journal's folder. It recognizes durable records by their bytes, without knowing the
/// journal's format.
class JournalDisk final : public env::ByteDevice {
  public:
    /// The kill switch of the process that writes; null for the operator's commands.
    void attach(KillSwitch* kill_switch) { kill_switch_ = kill_switch; }
    void set_full(bool full) { full_ = full; }
    void fail_next_sync() { fail_next_sync_ = true; }
    void repair() { full_ = fail_next_sync_ = false; }
    /// Called with the highest token up to which all records are durable.
    void on_disk_synced(std::function<void(consensus::Token)> listener) {
        listener_ = std::move(listener);
    }
    [[nodiscard]] bool all_synced() const { return device_.all_synced(); }
    /// A record that the engine persists: it will pass through `append`.
    void expect(const consensus::Persist& record) { expected_.push_back(record); }

    [[nodiscard]] std::vector<uint64_t> list() const override { return device_.list(); }
    [[nodiscard]] Bytes read(uint64_t file) const override { return device_.read(file); }
    void append(uint64_t file, ByteView bytes) override;
    void sync(uint64_t file) override;
    void truncate(uint64_t file, uint64_t size_bytes) override;
    void remove(uint64_t file) override;
    void quarantine() override;
    [[nodiscard]] Bytes read_superblock() const override { return device_.read_superblock(); }
    void write_superblock(ByteView bytes) override;
    void sync_superblock() override;

    /// The process has ended; the machine still runs.
    void process_ended();
    void lose_power(Random& random);
    void clear();
    /// False if no durable superblock or record confirms any data yet. Damage to unconfirmed data
    /// looks like a torn write, which no journal survives.
    bool flip_a_bit(Random& random);
    bool misdirect_a_write(Random& random);

  private:
    struct WrittenRecord {
        uint64_t file = 0;
        consensus::Token token;
    };
    bool allow_effect() { return kill_switch_ == nullptr || kill_switch_->allow_effect(); }
    bool sync_fails();
    void locate(uint64_t file, ByteView bytes);
    /// A file, and how much of it the newest durable superblock or record confirms.
    [[nodiscard]] std::optional<std::pair<uint64_t, size_t>> vouched_for(Random& random) const;

    env::MemoryDevice device_;
    KillSwitch* kill_switch_ = nullptr;
    bool full_ = false, fail_next_sync_ = false;
    std::function<void(consensus::Token)> listener_;
    std::deque<consensus::Persist> expected_;
    std::deque<WrittenRecord> written_;  ///< located, not yet synced
    /// Sizes at the last sync; in the last written superblock; and confirmed by something durable:
    /// a superblock, or a later record.
    std::map<uint64_t, size_t> synced_, in_superblock_, vouched_;
};

/// The ledger's store behind the kill switch. What a process writes after its end, it can still
/// read, because the rest of its step needs that. Then these writes are undone.
class StoreDisk final : public env::StateStore {
  public:
    void attach(KillSwitch* kill_switch) { kill_switch_ = kill_switch; }
    void process_ended() {
        kill_switch_ = nullptr;
        if (written_alive_) store_->undo_to(*written_alive_);
        written_alive_.reset();
    }
    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override {
        return store_->get(column, key);
    }
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override {
        store_->scan(column, from, visit);
    }
    void write(env::Batch batch) override;
    void flush() override {
        HF_SOMETIMES("sim.store_flush");
        if (!allow_effect()) return;
        store_->flush();
        if (kill_switch_ != nullptr) flushed_();
    }
    void erase_range(env::Column column, ByteView from, ByteView to) override {
        HF_SOMETIMES("sim.store_erase");
        note_end();
        store_->erase_range(column, from, to);
        if (column == env::Column::blocks && kill_switch_ != nullptr && !written_alive_) erased_();
    }
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        return store_->snapshot();
    }
    [[nodiscard]] uint64_t fingerprint(env::Column column) const {
        return store_->fingerprint(column);
    }
    /// Called when a process deletes blocks, or has flushed the store.
    void on_change(std::function<void()> erased, std::function<void()> flushed) {
        erased_ = std::move(erased);
        flushed_ = std::move(flushed);
    }

    /// Such writes are flushed at once.
    void flush_after(bool (*needs_it)(const env::Batch&)) { needs_flush_ = needs_it; }

    void lose_power(Random& random) { store_->lose_power(random); }
    void clear() { store_ = std::make_shared<env::MemoryStore>(); }
    /// Replaces it by a backup of it.
    void restore(std::shared_ptr<env::MemoryStore> backup) { store_ = std::move(backup); }

  private:
    bool allow_effect() { return kill_switch_ == nullptr || kill_switch_->allow_effect(); }
    void note_end() {
        if (!allow_effect() && !written_alive_) written_alive_ = store_->unflushed();
    }

    std::shared_ptr<env::MemoryStore> store_ = std::make_shared<env::MemoryStore>();
    KillSwitch* kill_switch_ = nullptr;    ///< null for the operator's commands
    std::optional<size_t> written_alive_;  ///< set by the first write after the end
    std::map<uint64_t, unsigned> shapes_;  ///< how often a batch of each shape was written
    bool (*needs_flush_)(const env::Batch&) = nullptr;
    std::function<void()> erased_ = [] {}, flushed_ = [] {};
};

/// The machine's pieces of the archive. A piece is complete when its write returns, and a process
/// cannot change any after its end.
class PiecesDisk final : public env::PieceStore {
  public:
    void attach(KillSwitch* kill_switch) { kill_switch_ = kill_switch; }
    [[nodiscard]] std::vector<Hash32> list() const override { return pieces_.list(); }
    [[nodiscard]] std::optional<Bytes> read(const Hash32& name) const override {
        return pieces_.read(name);
    }
    bool write(const Hash32& name, ByteView bytes) override;
    void remove(const Hash32& name) override;
    /// Called when a process has written a piece, and with null when it is about to remove one.
    using Listener = std::function<void(const Hash32& name, const ByteView* written)>;
    void on_change(Listener listener) { listener_ = std::move(listener); }

    void clear() { pieces_.clear(); }
    /// False if there is no piece.
    bool flip_a_bit(Random& random) { return pieces_.damage_one(random); }

  private:
    bool allow_effect() { return kill_switch_ == nullptr || kill_switch_->allow_effect(); }

    env::MemoryPieces pieces_;
    KillSwitch* kill_switch_ = nullptr;
    Listener listener_ = [](const Hash32& /*name*/, const ByteView* /*written*/) {};
};

}  // namespace holdfast::sim
