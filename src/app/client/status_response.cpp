// The names are those that api/methods/status_methods.cpp writes.
#include "app/client/status_response.h"

#include "diagnosis/diagnosis.h"

namespace holdfast::app {

void StatusResponse::Facts::Agreement::read(Fields& json) {
    json("role", role)("view", view)("leader", leader)("final", final);
    json("last", last)("membersEpoch", members_epoch).if_present("note", note);
}

void StatusResponse::Facts::read(Fields& json) {
    json("self", self)("engine", engine)("state", state)("isMember", is_member);
    json.if_present("isObserver", is_observer)("agreement", agreement)("head", head);
    json("certified", certified)("syncTarget", sync_target);
    json("headAgeMs", head_age_ms)("clockMs", clock_ms)("quorum", has_quorum);
}

void StatusResponse::Contact::Missing::read(Fields& json) {
    json("id", id)("endpoint", endpoint)("sinceMs", since_ms)("connected", is_connected);
    json.if_present("awayUntil", away_until);
}

void StatusResponse::Contact::read(Fields& json) {
    json("clockAheadMs", clock_ahead_ms)("inTouch", in_touch)("missing", missing);
    json("notVoting", not_voting);
}

void StatusResponse::Archive::read(Fields& json) {
    json("ranges", ranges)("upto", upto)("bytes", bytes)("hereFrom", here_from)("needed", needed);
    json("pieces", pieces)("placement", placement)("lacking", lacking)("unread", unread);
    json("doubted", suspected)("files", files)("repaired", repaired)("damaged", damaged);
    json("atRisk", at_risk)("outOfReach", out_of_reach)("mayLose", may_lose);
    json("heldUpBy", held_up_by).if_present("lacksRoom", lacks_capacity);
}

void StatusResponse::Backup::read(Fields& json) {
    json("lagMs", lag_ms)("upto", upto);
    json("takesBase", is_taking_base)("beforeSigning", before_signing);
}

void StatusResponse::Mining::Reversal::read(Fields& json) {
    json("attackerPercent", attacker_percent)("probability", probability);
}

void StatusResponse::Mining::read(Fields& json) {
    json("on", is_on)("threads", threads)("hashesPerSecond", hashes_per_second);
    json("finalDepth", final_depth)("reversal", reversal);
}

void StatusResponse::Details::Pool::read(Fields& json) {
    json("transactions", transactions)("ready", ready)("bytes", bytes);
}

void StatusResponse::Details::Observer::read(Fields& json) {
    json("id", id)("endpoint", endpoint)("connected", is_connected)("head", head);
}

void StatusResponse::Details::read(Fields& json) {
    json("pool", pool)("journalBytes", journal_bytes)("members", members);
    json("membersEpoch", members_epoch).if_present("observers", observers)("follows", follows);
    json("diskFreeBytes", disk_free_bytes)("diskFullInSeconds", disk_full_in_seconds);
    json("mining", mining)("archive", archive)("backup", backup);
    json("counters", counters)("queues", queues);
}

void StatusResponse::Recovery::read(Fields& json) {
    json("name", name)("kind", kind)("lastBlockKept", last_block_kept);
}

void StatusResponse::Certificate::read(Fields& json) {
    json("secondsLeft", seconds_left)("expiresSoon", expires_soon);
    json.if_present("endsWithIssuer", ending_issuer).if_present("refusal", refusal);
    json.if_present("trouble", problem);
}

void StatusResponse::NamedProblem::read(Fields& json) {
    std::string name;
    json("name", name).if_present("details", details).if_present("member", member);
    json.if_present("sinceMs", since_ms).if_present("untilMs", until_ms).if_present("bytes", bytes);
    json.if_present("error", error).if_present("config", config).if_present("data", data);
    json.if_present("lost", lost).if_present("withoutJournal", without_journal);
    const auto rows = diagnosis::problem_rows();
    if (const auto row = std::ranges::find(rows, name, &diagnosis::ProblemRow::name);
        row != rows.end())
        kind = row->kind;
    else
        details = details.empty() ? name : name + ": " + details;
}

void StatusResponse::read(Fields& json) {
    json("trouble", problem).if_present("passNeeded", needs_pass)("ready", is_ready);
    json("phase", phase).if_present("overloaded", overloaded)("instance", instance);
    json.group_if("engine", facts).group_if("inTouch", contact).group_if("pool", details);
    json("recoveries", recoveries)("certificate", certificate)("problems", problems);
    whole = json.whole();
    // An overloaded node of an older release writes zeros and an empty engine.
    if (!facts || !facts->engine.empty()) return;
    facts.reset();
    contact.reset();
    details.reset();
}

}  // namespace holdfast::app
