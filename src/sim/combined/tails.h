// The continuous backups of one ledger: each machine runs the production writer, and uploads to a
// place of its own. Uploads fail, hang, arrive late, or succeed without a response. Rules:
//
//   tail        each stored segment can be replayed, and a restore gives every confirmed block
//   backed-up   with before_signing, each signer of a certificate has the block in its backup, and
//               a restart from the newest backup keeps every certified block
#pragma once

#include <list>

#include "node/backup/tail_replay.h"
#include "node/backup/tail_writer.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

class Tails {
  public:
    /// Before the site starts. Both must outlive it.
    Tails(LedgerSite& site, Script& script, bool before_signing);
    Tails(const Tails&) = delete;
    Tails& operator=(const Tails&) = delete;

    /// All disks are lost, and the members restart from the newest backup. False: nothing has
    /// happened, so that the caller can take an older one.
    bool restart();
    void stop_faults() { has_faults_ = false; }
    /// Each backup must catch up, and give a sound store.
    void finish();

  private:
    /// A base and its tail, as their place has them.
    struct Stored {
        NodeId node;
        std::string name;
        LedgerSite::Backup base;
        bool has_base = false;  ///< its upload has ended
        std::map<uint64_t, Bytes> segments = {};
        node::BackupReach confirmed = {};
        crypto::NodePublicKey key = {};  ///< of its last writer
        /// The base with all segments so far, so that a check need not replay them.
        LedgerSite::Backup replayed = {};
        std::unique_ptr<node::TailReplay> replay = {};
    };
    /// What runs next to one node.
    struct Uploader {
        uint64_t boot = 0;
        Stored* stored = nullptr;
        Bytes saved_cursor;
        std::optional<node::TailWriter> writer;
        uint64_t writers = 0;  ///< so far: a response is for one of them
        bool is_uploading = false;
    };

    void step(Machine& machine);
    bool begin_base(Machine& machine);
    void start_writer(Machine& machine);
    void upload(Machine& machine, const node::TailUpload& segment);
    /// False: the object exists.
    bool put(Stored& stored, uint64_t number, const Bytes& bytes);
    void report(Machine& machine);
    void give_up(Machine& machine, const Error& reason);
    /// Calls `action` later, unless the machine's writer has ended by then.
    void respond_after(Duration time, Machine& machine, std::function<void()> action);

    void check_certificates();
    [[nodiscard]] bool has_block(NodeId node, const node::BlockId& block) const;
    /// Null after a violation.
    LedgerSite::Backup restore(const Stored& stored, node::TailEnd end);
    void violate(const Stored& stored, std::string_view what);

    LedgerSite& site_;
    Script& script_;
    bool before_signing_;
    bool has_faults_ = true;
    bool is_restarting_ = false;
    std::list<Stored> stored_;
    std::map<NodeId, Uploader> uploaders_;
    Height certified_;  ///< the signers are checked up to here
};

}  // namespace holdfast::sim
