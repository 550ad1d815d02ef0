// holdfast_status, as every release writes it. Its groups follow what a client may be given: an
// overloaded node has no facts, and a client without a pass gets no details.
#pragma once

#include "app/client/responses.h"
#include "node/shared/problem.h"

namespace holdfast::app {

struct StatusResponse {
    /// What any client may know. See node/shared/public_status.h.
    struct Facts {
        struct Agreement {
            std::string role, note;
            uint64_t view = 0, final = 0;
            std::optional<NodeId> leader;
            std::optional<uint64_t> last, members_epoch;
            void read(Fields& json);
        };
        struct Head {
            Height number;
            Hash32 hash;
            WallMillis time_ms = 0;
            void read(Fields& json) { json("number", number)("hash", hash)("timeMs", time_ms); }
        };
        NodeId self;
        std::string engine, state;
        bool is_member = false, is_observer = false;
        Agreement agreement;
        Head head;
        Height certified, sync_target;
        std::optional<WallMillis> head_age_ms, clock_ms;
        std::optional<bool> has_quorum;
        void read(Fields& json);
    };
    /// The node's contact with the members. An observer does not watch them.
    struct Contact {
        struct Missing {
            NodeId id;
            std::string endpoint;
            WallMillis since_ms = 0;
            uint64_t away_until = 0;  ///< in seconds; 0: not announced
            bool is_connected = false;
            void read(Fields& json);
        };
        struct NonVoter {
            NodeId id;
            WallMillis since_ms = 0;
            std::string cause;
            void read(Fields& json) { json("id", id)("sinceMs", since_ms)("cause", cause); }
        };
        int64_t clock_ahead_ms = 0;
        uint64_t in_touch = 0;
        std::vector<Missing> missing;
        std::optional<std::vector<NonVoter>> not_voting;
        void read(Fields& json);
    };
    /// See node::ArchiveStatus.
    struct Archive {
        uint64_t ranges = 0, bytes = 0, needed = 0, pieces = 0, placement = 0;
        uint64_t lacking = 0, unread = 0, suspected = 0, files = 0, repaired = 0, damaged = 0;
        Height upto, here_from;
        std::optional<uint64_t> at_risk, out_of_reach, may_lose;
        std::optional<NodeId> held_up_by;
        bool lacks_capacity = false;
        void read(Fields& json);
    };
    /// See node::BackupStatus.
    struct Backup {
        std::optional<uint64_t> lag_ms;
        std::optional<Height> upto;
        bool is_taking_base = false, before_signing = false;
        void read(Fields& json);
    };
    struct Mining {
        struct Reversal {
            uint64_t attacker_percent = 0;
            double probability = 0;
            void read(Fields& json);
        };
        bool is_on = false;
        uint64_t threads = 0, hashes_per_second = 0, final_depth = 0;
        std::vector<Reversal> reversal;
        void read(Fields& json);
    };
    struct Details {
        struct Pool {
            uint64_t transactions = 0, ready = 0, bytes = 0;
            void read(Fields& json);
        };
        struct Observer {
            NodeId id;
            std::string endpoint;
            std::optional<bool> is_connected;  ///< null: it is this node
            std::optional<Height> head;
            void read(Fields& json);
        };
        Pool pool;
        uint64_t journal_bytes = 0, members = 0, members_epoch = 0;
        std::vector<Observer> observers;
        std::optional<NodeId> follows;
        std::optional<uint64_t> disk_free_bytes, disk_full_in_seconds;
        std::optional<Mining> mining;
        std::optional<Archive> archive;
        std::optional<Backup> backup;
        std::map<std::string, uint64_t> counters, queues;
        void read(Fields& json);
    };
    struct Recovery {
        Hash32 name;
        std::string kind;
        Height last_block_kept;
        void read(Fields& json);
    };
    /// That of the API's TLS.
    struct Certificate {
        uint64_t seconds_left = 0;
        bool expires_soon = false;
        std::string ending_issuer, refusal, problem;
        void read(Fields& json);
    };
    /// A name that this program does not know becomes `noted`.
    struct NamedProblem : node::Problem {
        void read(Fields& json);
    };

    std::string problem;  ///< for people; empty if there is none
    /// Null for an older node, and without a pass. See node_problems.h.
    std::optional<std::vector<NamedProblem>> problems;
    bool needs_pass = false;
    std::optional<bool> is_ready;
    std::optional<std::string> phase;
    std::vector<std::string> overloaded;
    std::optional<Hash32> instance;
    std::optional<Facts> facts;
    std::optional<Contact> contact;
    std::optional<Details> details;
    std::optional<std::vector<Recovery>> recoveries;
    std::optional<Certificate> certificate;
    boost::json::object whole;  ///< to be printed
    void read(Fields& json);
};

}  // namespace holdfast::app
