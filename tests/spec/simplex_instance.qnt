// The choices of a small instance of simplex.qnt. instances.mjs has the values of the constants.
// Steps that change no promise are left out: sending, delivering and fetching.
module simplex_instance {
  import simplex.* from "../../src/consensus/bft/simplex"

  /// What honest leaders propose, and what dishonest ones do.
  const PAYLOADS: Set[int]
  const FORGED_PAYLOADS: Set[int]
  /// Members that can crash at any time. All others sync each statement at once.
  const CRASHING: Set[Member]
  /// Members that can lose one journal.
  const LOSING: Set[Member]
  /// The committee of all later epochs.
  const SUCCESSORS: Committee

  val places = history.signatures.keys().filter(at => at.epoch < committees.length())

  /// Different for different proposals, with fewer than ten places and payloads.
  pure def digestOf(it: Proposal): Digest =
    (it.parent * 10 + it.at.epoch * VIEWS + it.at.view) * 10 + it.payload

  /// On the root, and on every earlier proposal of the epoch, notarized or not.
  def possibleAt(at: Place, payloads: Set[int]): Set[Proposal] =
    val earlier = proposals.keys().filter(digest =>
      proposals.get(digest).at.epoch == at.epoch and proposals.get(digest).at.view < at.view)
    tuples(earlier.union(Set(ROOT)), payloads).map(((parent, payload)) => {
      at: at,
      parentView: if (parent == ROOT) 0 else proposals.get(parent).at.view,
      parent: parent,
      height: (if (parent == ROOT) at.epoch * EPOCH_BLOCKS else proposals.get(parent).height)
        + (if (payload == NOTHING) 0 else 1),
      payload: payload,
    })

  val unforged = places.filter(at => leaderOf(at).in(DISHONEST))
    .map(at => possibleAt(at, FORGED_PAYLOADS)).flatten()
    .filter(it => not(digestOf(it).in(proposals.keys())))
  val firstUnforged =
    unforged.filter(it => unforged.forall(other => digestOf(it) <= digestOf(other)))
  val syncing = HONEST.exclude(CRASHING).filter(it => nodes.get(it).unsynced != [])

  /// A member that signs a statement again adds nothing.
  def isNew(member: Member, kind: Kind, at: Place, digest: Digest): bool =
    val statement = { kind: kind, at: at, digest: digest }
    val node = nodes.get(member)
    not({ by: member, journal: node.journal, of: statement }.in(history.signatures.get(at))) and
      node.unsynced.select(it => it == statement) == []

  action vote = any {
    nondet at = places.filter(it => leaderOf(it).in(HONEST)).oneOf()
    nondet proposal =
      possibleAt(at, PAYLOADS).filter(it => isNew(leaderOf(at), Propose, at, digestOf(it))).oneOf()
    propose(leaderOf(at), digestOf(proposal), proposal),

    nondet digest = proposals.keys().oneOf()
    nondet at = Set(proposals.get(digest).at).oneOf()
    any {
      nondet member = HONEST.filter(it => isNew(it, Notarize, at, digest)).oneOf()
      notarize(member, at, digest),
      nondet member = HONEST.filter(it => isNew(it, Finalize, at, digest)).oneOf()
      finalize(member, at, digest),
    },

    nondet at = places.oneOf()
    nondet member = HONEST.filter(it => isNew(it, Skip, at, NOTHING)).oneOf()
    skip(member, at),
  }

  action fault = any {
    nondet member = CRASHING.oneOf()
    any { crash(member), restart(member, 0), sync(member, 1) },

    nondet member = LOSING.filter(it => nodes.get(it).journal == 0).oneOf()
    loseJournal(member),

    nondet member = LOSING.filter(it => nodes.get(it).isForgetful).oneOf()
    nondet silentUpTo = places.union(Set({ epoch: 0, view: 0 })).oneOf()
    nondet skipped = places.powerset().oneOf()
    rejoin(member, silentUpTo, skipped.map(at => { kind: Skip, at: at, digest: NOTHING })),
  }

  /// Syncing and forging only make more steps possible, so nothing is missed if they come first.
  action step =
    if (syncing != Set()) { nondet member = syncing.oneOf() sync(member, 1) }
    else if (unforged != Set()) { nondet it = firstUnforged.oneOf() forge(digestOf(it), it) }
    else if (committees.length() < EPOCHS) any { vote, fault, beginEpoch(SUCCESSORS) }
    else any { vote, fault }

  // States that an instance must reach, or it shows little.
  val aBlockIsFinal = isFinalHeight(1)
  val twoBlocksAreFinal = isFinalHeight(2)
  val aNotarizedViewIsSkipped = history.certificates.exists(it =>
    it.kind == Notarize and isCertified(Skip, it.at, NOTHING))
}
