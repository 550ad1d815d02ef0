// Searches for a schedule without faults that ends in a new block.
#include "sim/explore/progress.h"

#include <utility>

namespace holdfast::sim::explore {
namespace {

/// A leader steps down at the first, and polls at the second.
constexpr int quiescing_time_outs = 2;
/// Limits of one search: in a row, and in all.
constexpr size_t plays_in_a_row_max = 40, plays_max = 20'000;
/// Members that still answer each other after so many have not come to rest.
constexpr size_t messages_max = 2'000;

}  // namespace

StateId Progress::after(StateId state, InputId input, std::deque<InputId>* network) {
    const StepId id = moves_.step_of(state, input);
    const Step& step = moves_.step(id);
    if (step.violation != nullptr && broken_ == nullptr) broken_ = step.violation;
    if (id == no_step || step.violation != nullptr) return state;
    if (network != nullptr)
        network->insert(network->end(), step.carried.begin(), step.carried.end());
    return step.target;
}

StateId Progress::written(StateId state, std::deque<InputId>* network) {
    for (StateId before = state;; before = state) {
        state = after(state, input_of(LocalAction::write), network);
        if (state == before) return state;
    }
}

StateId Progress::quiesce(StateId state, std::span<const InputId> inbox) {
    state = written(state, nullptr);
    const auto take = [&](InputId input) {
        state = written(after(state, input, nullptr), nullptr);
    };
    if (moves_.protocol().traits().dishonest == NodeId{}) {
        for (int i = 0; i < quiescing_time_outs; ++i) take(input_of(LocalAction::time_out));
        return state;
    }
    for (StateId before = state;; before = state) {
        std::ranges::for_each(inbox, take);
        if (state == before) return state;
    }
}

Tuple Progress::play(Tuple states, size_t seat, InputId input) {
    std::deque<InputId> network;
    const auto take = [&](size_t at, InputId next) {
        states[at] = written(after(states[at], next, &network), &network);
        if (!moves_.member(states[at])->wants_blocks()) return;
        for (size_t from = 0; from < seats_; ++from) {
            const Fact blocks = moves_.member(states[from])->blocks_for(moves_.id_of(states[at]));
            states[at] = written(after(states[at], moves_.intern(blocks), &network), &network);
        }
    };
    take(seat, input);
    for (size_t i = 0; i < messages_max && !network.empty(); ++i, network.pop_front())
        take(*moves_.seat_of(moves_.fact(network.front()).to), network.front());
    return states;
}

bool Progress::has_decided(const Tuple& states) const {
    return std::all_of(states.begin(), states.begin() + static_cast<std::ptrdiff_t>(seats_),
                       [&](StateId state) { return moves_.member(state)->has_last_payload(); });
}

std::optional<Counterexample> Progress::find_stall(const Tuple& states) {
    if (broken_ == nullptr && is_possible(states)) return std::nullopt;
    Counterexample found{.kind = Counterexample::Kind::progress,
                         .rule = "progress",
                         .what = "no new block reaches all members",
                         .schedule = {}};
    if (broken_ != nullptr) found = *std::exchange(broken_, nullptr);
    found.schedule = {"from here on, the network is sound"};
    return found;
}

// Depth first, with the plays first that help most. Members time out in turn.
bool Progress::is_possible(const Tuple& states) {
    if (possible_.contains(states)) return true;
    constexpr std::array acts{LocalAction::propose_at_end, LocalAction::heartbeat,
                              LocalAction::time_out};
    struct Frame {
        Tuple states;
        size_t first_seat = 0, tried = 0;
    };
    std::vector<Frame> path{{.states = states}};
    TupleSet seen{states};
    for (size_t plays = 0; plays < plays_max && !path.empty(); ++plays) {
        Frame& frame = path.back();
        if (frame.tried == acts.size() * seats_ || path.size() > plays_in_a_row_max) {
            path.pop_back();
            continue;
        }
        const LocalAction act = acts.at(frame.tried / seats_);
        const size_t seat = (frame.first_seat + frame.tried++) % seats_;
        const Tuple next = play(frame.states, seat, input_of(act));
        if (broken_ != nullptr) return false;
        if (!seen.insert(next).second) continue;
        if (possible_.contains(next) || has_decided(next)) {
            for (const Frame& one : path) possible_.insert(one.states);
            return true;
        }
        path.push_back({next, act == LocalAction::time_out ? seat + 1 : frame.first_seat, 0});
    }
    return false;
}

}  // namespace holdfast::sim::explore
