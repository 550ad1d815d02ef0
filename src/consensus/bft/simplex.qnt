// Weighted Simplex: every step that an honest member may take. README.md has the rules R1 to R10.
// tests/spec checks this text on small instances, and holds runs of the engine to it.
//
// The specification is about safety. It says what a member may do, never what it must do or when.
// So it has no clocks, and a member may give up on a view at any time. It has no network either:
// a vote on its signer's disk may be known to all members, or to none.
//
// Dishonest members take no votes here. They count as having signed everything, which is the most
// that they can do.
module simplex {
  type Member = int
  /// The members of an epoch, by ascending id.
  type Committee = List[{ id: Member, weight: int }]
  /// Views are counted from 1 in each epoch.
  type Place = { epoch: int, view: int }

  /// Names a proposal. No two proposals have the same digest.
  type Digest = int
  type Proposal = { at: Place, parentView: int, parent: Digest, height: int, payload: int }
  /// The parent of an epoch's first proposals, in view 0.
  pure val ROOT = 0
  /// The digest in a skip, and the payload of a filler: a proposal that adds no block.
  pure val NOTHING = 0

  type Kind = Propose | Notarize | Skip | Finalize
  type Statement = { kind: Kind, at: Place, digest: Digest }

  const HONEST: Set[Member]
  const DISHONEST: Set[Member]
  const FOUNDERS: Committee
  const EPOCH_BLOCKS: int
  /// Bounds of an instance: epochs 0 to EPOCHS - 1, each with views 1 to VIEWS.
  const EPOCHS: int
  const VIEWS: int

  // ---------------------------------------------------------------------------------------- state

  /// One for each epoch that has begun.
  var committees: List[Committee]
  var proposals: Digest -> Proposal

  type Signature = { by: Member, journal: int, of: Statement }
  /// What the honest members have put on their disks, and what follows from that. It outlives
  /// journals: other members may have a copy of what a lost one had.
  type History = {
    signatures: Place -> Set[Signature],
    certificates: Set[Statement],
    final: Set[Digest],
  }
  var history: History

  type Node = {
    isUp: bool,
    journal: int,               // counts the journals that it has lost
    isForgetful: bool,          // it has lost one, and has not rejoined
    silentUpTo: Place,          // a lost journal may have had votes up to here
    unsynced: List[Statement],  // signed, but a crash can still erase them
    height: int,                // of its ledger
  }
  var nodes: Member -> Node

  action init = all {
    committees' = [FOUNDERS],
    proposals' = Map(),
    history' = {
      signatures: tuples(0.to(EPOCHS - 1), 1.to(VIEWS))
        .map(((epoch, view)) => { epoch: epoch, view: view })
        .mapBy(_ => Set()),
      certificates: Set(),
      final: Set(),
    },
    nodes' = HONEST.mapBy(_ => {
      isUp: true, journal: 0, isForgetful: false, silentUpTo: { epoch: 0, view: 0 }, unsynced: [],
      height: 0,
    }),
  }

  action only(member: Member, becomes: Node): bool =
    all { nodes' = nodes.set(member, becomes), committees' = committees, history' = history }
  action nothingChanges =
    all { nodes' = nodes, committees' = committees, history' = history, proposals' = proposals }
  action change(member: Member, becomes: Node): bool =
    all { only(member, becomes), proposals' = proposals }

  // -------------------------------------------------------------------------- weights and leaders

  pure def weightOf(committee: Committee, counts: Member => bool): int =
    committee.foldl(0, (sum, seat) => if (counts(seat.id)) sum + seat.weight else sum)

  /// Any two quorums share more than a third of the weight, so they share an honest member.
  pure def isQuorum(committee: Committee, counts: Member => bool): bool =
    3 * committee.weightOf(counts) > 2 * committee.weightOf(_ => true)

  /// The seats are laid on a line, and the multiples of the golden ratio choose a point on it.
  def leaderOf(at: Place): Member =
    val committee = committees[at.epoch]
    val fraction = ((at.epoch + at.view) * 0x9e3779b97f4a7c15) % 2^64
    val point = fraction * committee.weightOf(_ => true) / 2^64
    committee.select(seat => committee.weightOf(id => id <= seat.id) > point).head().id

  def hasSeat(member: Member, epoch: int): bool =
    epoch < committees.length() and committees[epoch].weightOf(id => id == member) > 0

  // ---------------------------------------------------------------------- statements and quorums

  pure def isAfter(a: Place, b: Place): bool =
    a.epoch > b.epoch or (a.epoch == b.epoch and a.view > b.view)

  /// No honest member signs both. That a skip excludes a finalization is what makes a block final:
  /// no quorum can skip its view, so no later proposal can pass over it.
  pure def contradict(a: Statement, b: Statement): bool =
    val kinds = Set(a.kind, b.kind)
    a.at == b.at and or {
      a.kind == b.kind and a.digest != b.digest,
      kinds == Set(Notarize, Finalize) and a.digest != b.digest,
      kinds == Set(Skip, Finalize),
    }

  pure def signersIn(past: History, statement: Statement): Set[Member] =
    past.signatures.get(statement.at).filter(it => it.of == statement).map(it => it.by)

  def isCertified(kind: Kind, at: Place, digest: Digest): bool =
    history.certificates.contains({ kind: kind, at: at, digest: digest })

  /// The proposal and all before it in its epoch.
  def withAncestors(digest: Digest): Set[Digest] =
    val walk = range(0, proposals.get(digest).at.view).foldl([digest], (path, _) =>
      val oldest = path[path.length() - 1]
      if (oldest == ROOT) path else path.append(proposals.get(oldest).parent))
    walk.foldl(Set(), (found, it) => found.union(Set(it))).exclude(Set(ROOT))

  /// A statement counts once it is on disk. With a quorum it is a certificate, and a certificate of
  /// finalizations makes a proposal final, with its ancestors (R6).
  def afterSyncing(past: History, member: Member, statement: Statement): History =
    val signature = { by: member, journal: nodes.get(member).journal, of: statement }
    val signed =
      { ...past, signatures: past.signatures.setBy(statement.at, it => it.union(Set(signature))) }
    val signers = signed.signersIn(statement).union(DISHONEST)
    if (statement.kind == Propose or past.certificates.contains(statement)) signed
    else if (not(committees[statement.at.epoch].isQuorum(id => id.in(signers)))) signed
    else {
      ...signed,
      certificates: past.certificates.union(Set(statement)),
      final: if (statement.kind == Finalize) past.final.union(withAncestors(statement.digest))
             else past.final,
    }

  // --------------------------------------------------------------------------- views and proposals

  /// R1: a view ends with a certificate of its own. A final view was notarized.
  def hasEnded(epoch: int, view: int): bool =
    view < 1 or history.signatures.get({ epoch: epoch, view: view }).exists(it =>
      history.certificates.contains(it.of))

  /// A member can be in this view, or in the one before.
  def isNear(at: Place): bool = hasEnded(at.epoch, at.view - 1) or hasEnded(at.epoch, at.view - 2)

  /// R2, R3: the parent is notarized, and every view between the two is skipped.
  def hasNotarizedParent(it: Proposal): bool =
    if (it.parentView == 0) it.parent == ROOT
    else it.parentView < it.at.view and
      isCertified(Notarize, { ...it.at, view: it.parentView }, it.parent)

  def passesOnlySkippedViews(it: Proposal): bool =
    (it.parentView + 1).to(it.at.view - 1).forall(view =>
      isCertified(Skip, { ...it.at, view: view }, NOTHING))

  /// R10: only fillers follow the last block of an epoch.
  def hasNextHeight(it: Proposal): bool =
    val first = it.at.epoch * EPOCH_BLOCKS
    val below = if (it.parent == ROOT) first else proposals.get(it.parent).height
    it.height == (if (it.payload == NOTHING) below else below + 1) and
      it.height <= first + EPOCH_BLOCKS

  def isFinalHeight(height: int): bool =
    height == 0 or history.final.exists(digest => proposals.get(digest).height == height)

  // ------------------------------------------------------------------------------------- signing

  /// A member knows only its present journal.
  def journalOf(member: Member, at: Place): Set[Statement] =
    val node = nodes.get(member)
    val synced =
      history.signatures.get(at).filter(it => it.by == member and it.journal == node.journal)
    node.unsynced.select(it => it.at == at).foldl(synced.map(it => it.of), (found, it) =>
      found.union(Set(it)))

  def contradictsJournal(member: Member, statement: Statement): bool =
    journalOf(member, statement.at).exists(it => contradict(it, statement))

  /// The only way to make a statement: safety_rules.h in the engine.
  action sign(member: Member, kind: Kind, at: Place, digest: Digest): bool =
    val node = nodes.get(member)
    val statement = { kind: kind, at: at, digest: digest }
    all {
      node.isUp,
      not(node.isForgetful),
      at.isAfter(node.silentUpTo),
      not(contradictsJournal(member, statement)),
      only(member, { ...node, unsynced: node.unsynced.append(statement) }),
    }

  def hasVotedForParent(member: Member, it: Proposal): bool =
    val vote = { kind: Notarize, at: { ...it.at, view: it.parentView }, digest: it.parent }
    it.parentView > 0 and it.parentView + 1 == it.at.view and
      journalOf(member, vote.at).contains(vote)

  def hasSkipped(member: Member, at: Place): bool =
    journalOf(member, at).exists(it => it.kind == Skip)

  /// R2. An early proposal follows the leader's own vote. It gets no votes before R3 allows them.
  action propose(member: Member, digest: Digest, proposal: Proposal): bool = all {
    hasSeat(member, proposal.at.epoch),
    member == leaderOf(proposal.at),
    not(hasSkipped(member, proposal.at)),
    hasNotarizedParent(proposal) or hasVotedForParent(member, proposal),
    passesOnlySkippedViews(proposal),
    hasNextHeight(proposal),
    sign(member, Propose, proposal.at, digest),
    proposals' = proposals.put(digest, proposal),
  }

  /// A dishonest leader proposes anything, as often as it likes.
  action forge(digest: Digest, proposal: Proposal): bool = all {
    proposal.at.epoch < committees.length(),
    leaderOf(proposal.at).in(DISHONEST),
    proposals' = proposals.put(digest, proposal),
    nodes' = nodes, committees' = committees, history' = history,
  }

  /// An honest leader sends its proposal only when that is on its disk.
  def canHaveProposal(member: Member, at: Place, digest: Digest): bool =
    val leader = leaderOf(at)
    val statement = { kind: Propose, at: at, digest: digest }
    or {
      leader.in(DISHONEST),
      leader.in(history.signersIn(statement)),
      leader == member and nodes.get(member).unsynced.select(it => it == statement) != [],
    }

  /// R3. A member may notarize after it has skipped: that excludes only a finalization.
  action notarize(member: Member, at: Place, digest: Digest): bool =
    val proposal = proposals.get(digest)
    all {
      hasSeat(member, at.epoch),
      proposal.at == at,
      hasNotarizedParent(proposal),
      passesOnlySkippedViews(proposal),
      hasNextHeight(proposal),
      canHaveProposal(member, at, digest),
      sign(member, Notarize, at, digest),
      proposals' = proposals,
    }

  /// R4.
  action finalize(member: Member, at: Place, digest: Digest): bool = all {
    isCertified(Notarize, at, digest),
    hasSeat(member, at.epoch),
    sign(member, Finalize, at, digest),
    proposals' = proposals,
  }

  /// R5: the current view, or the next one if its leader is absent.
  action skip(member: Member, at: Place): bool = all {
    hasSeat(member, at.epoch),
    isNear(at),
    sign(member, Skip, at, NOTHING),
    proposals' = proposals,
  }

  // ---------------------------------------------------------------------------- disk and messages

  /// The oldest `count` statements reach the disk. That can still happen after the process died.
  action sync(member: Member, count: int): bool =
    val node = nodes.get(member)
    val waiting = node.unsynced.length()
    all {
      count <= waiting,
      history' = node.unsynced.slice(0, count).foldl(history, (past, statement) =>
        past.afterSyncing(member, statement)),
      nodes' = nodes.set(member, { ...node, unsynced: node.unsynced.slice(count, waiting) }),
      committees' = committees, proposals' = proposals,
    }

  /// The next two steps change nothing. They justify that only statements on disk count, and that
  /// a skip far ahead binds no member that has lost it.
  action send(member: Member, statement: Statement): bool = all {
    member.in(history.signersIn(statement)),
    statement.kind == Skip implies isNear(statement.at),
    nothingChanges,
  }

  /// R7.
  action sendCertificate(member: Member, statement: Statement, signers: Set[Member]): bool = all {
    committees[statement.at.epoch].isQuorum(id => id.in(signers)),
    signers.exclude(DISHONEST).subseteq(history.signersIn(statement)),
    nothingChanges,
  }

  // ----------------------------------------------------------------------------------- the ledger

  /// R6: final blocks, in order and once.
  action deliver(member: Member, height: int, digest: Digest, payload: int): bool =
    val node = nodes.get(member)
    val proposal = proposals.get(digest)
    all {
      node.isUp,
      digest.in(history.final),
      height == node.height + 1,
      height == proposal.height,
      payload == proposal.payload and payload != NOTHING,
      change(member, { ...node, height: height }),
    }

  /// A member that is behind takes blocks from a peer.
  action fetch(member: Member, height: int): bool =
    val node = nodes.get(member)
    all {
      isFinalHeight(height),
      change(member, { ...node, height: if (height > node.height) height else node.height }),
    }

  /// R10. The ledger chooses the committee, by rules that are not part of this protocol.
  action beginEpoch(committee: Committee): bool = all {
    isFinalHeight(committees.length() * EPOCH_BLOCKS),
    committees' = committees.append(committee),
    nodes' = nodes, history' = history, proposals' = proposals,
  }

  // --------------------------------------------------------------------- crashes and lost journals

  action crash(member: Member): bool = change(member, { ...nodes.get(member), isUp: false })

  /// The ledger may have lost its newest blocks: they are delivered again.
  action restart(member: Member, height: int): bool = all {
    isFinalHeight(height),
    change(member, { ...nodes.get(member), isUp: true, unsynced: [], height: height }),
  }

  /// Only `rejoin` signs skips far ahead. Until they are sent, no other member has a copy.
  action loseJournal(member: Member): bool =
    val node = nodes.get(member)
    val forgetful = { ...node, journal: node.journal + 1, isForgetful: true, unsynced: [] }
    def cannotHaveLeft(it) = it.by == member and it.of.kind == Skip and not(isNear(it.of.at))
    all {
      history' = { ...history, signatures: history.signatures.keys().mapBy(at =>
        history.signatures.get(at).filter(it => not(cannotHaveLeft(it)))) },
      nodes' = nodes.set(member, forgetful),
      committees' = committees, proposals' = proposals,
    }

  /// After a lost journal, a member signs `again` and is otherwise silent up to a place. It finds
  /// both by asking the others (inquiring.cpp, rejoining.cpp). The guards say what the result
  /// must satisfy, in terms of the signatures that the member itself no longer knows. As with
  /// `sync`, the record can reach the disk after the process died.
  action rejoin(member: Member, silentUpTo: Place, again: Set[Statement]): bool =
    val node = nodes.get(member)
    val lost = history.signatures.keys()
      .map(at => history.signatures.get(at).filter(it => it.by == member).map(it => it.of))
      .flatten()
    // A member proposes nothing where it has skipped.
    def isCovered(it) =
      again.contains(if (it.kind == Propose) { kind: Skip, at: it.at, digest: NOTHING } else it)
    all {
      lost.forall(it => it.at.isAfter(silentUpTo) implies isCovered(it)),
      again.forall(it => not(lost.exists(before => contradict(before, it)))),
      again.forall(it => it.kind == Skip or isNotarizedByAllOthers(member, it)),
      history' = again.fold(history, (past, statement) => past.afterSyncing(member, statement)),
      nodes' = nodes.set(member, { ...node, isForgetful: false, silentUpTo: silentUpTo }),
      committees' = committees, proposals' = proposals,
    }

  /// Among two or three members, no quorum can do without the forgetful member's vote.
  def isNotarizedByAllOthers(member: Member, statement: Statement): bool =
    val signers = history.signersIn(statement).union(Set(member))
    statement.kind == Notarize and
      committees[statement.at.epoch].weightOf(id => not(id.in(signers))) == 0

  // ----------------------------------------------------------------------------- what is promised
  // As long as dishonest members have less than a third of each committee's weight.

  /// At most one block is final at each height. Members deliver only final blocks.
  val agreement =
    val blocks = history.final.filter(digest => proposals.get(digest).payload != NOTHING)
    blocks.map(digest => proposals.get(digest).height).size() == blocks.size()

  /// The reason for agreement: no view has two outcomes.
  val certificatesAgree =
    history.certificates.forall(a => history.certificates.forall(b => not(contradict(a, b))))

  /// No honest member can be accused, over all its lives and journals.
  val noEvidenceAgainstHonest =
    history.signatures.keys().forall(at =>
      val here = history.signatures.get(at)
      here.forall(a => here.forall(b => a.by != b.by or not(contradict(a.of, b.of)))))
}
