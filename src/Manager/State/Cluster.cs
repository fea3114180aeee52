using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>
/// The replicated state on this node. Log entries change it, readers take <see cref="Current"/>, and proposers wait for the outcome of
/// their entry.
/// </summary>
internal sealed class Cluster : ICluster, IStateMachine
{
    private readonly ulong process;
    private readonly ILogger? log;
    private readonly ApplyStep? step;
    private readonly TaskAdmission admission;
    private readonly RightsAdmission rights;
    private readonly ForeignDataAdmission foreignData;
    private readonly PartWriter partWriter;
    private readonly ConcurrentDictionary<ulong, Waiter> waiting = new();
    private readonly ChangeBroadcast broadcast = new();
    private volatile ClusterState current = ClusterState.Empty;
    private volatile CachedRules? cachedRules;
    private IProposer? proposer;
    private LeaderForwarder? forwarding;
    private Func<ClusterState, Command, Refusal?>? guard;
    private Func<ImmutableArray<MemberStatus>> memberStatuses = static () => MemberStatus.None;
    private ulong proposals;
    private ulong requests;
    private long faults;
    private long refusals;
    private string? snapshotRelease;

    /// <param name="process">A random number that distinguishes this process's log entries from those of others.</param>
    /// <param name="log">Reports entries that could not be applied.</param>
    /// <param name="step">Applies one command; by default <see cref="CommandApplier.Step"/>.</param>
    internal Cluster(ulong process, ILogger? log = null, ApplyStep? step = null)
    {
        (this.process, this.log, this.step) = (process, log, step);
        admission = new(() => current);
        rights = new(() => current, WriteAsync, log);
        foreignData = new(FreshAsync);
        partWriter = new(() => current, (part, stop) => WriteAsync(part, null, stop));
    }

    public ClusterState Current => current;

    /// <summary>Gets the audit records of only this process's entries, so each is logged once, and a replay logs none.</summary>
    internal ILogger? AuditLog { get; init; }

    internal LeaderClock Clock { get; } = new();

    public ulong? SnapshotInterval => current.Swarm?.Spec.Raft.SnapshotInterval;

    /// <summary>An entry of an earlier release is then replayed once, and not at every start until the log is long.</summary>
    public bool NeedsSnapshot => snapshotRelease != Release.Version;

    /// <summary>
    /// A large cluster's managers pause longer, for the garbage collector above all. And a needless election costs it more: every node
    /// connects again, which takes far longer than the added timeout.
    /// </summary>
    public int ElectionFactor => Math.Min(1 + Math.Max(current.Nodes.Count / 500, current.Tasks.Count / 100_000), 4);

    /// <summary>The entries since this process began that were refused because Apply threw.</summary>
    internal long Faults => Interlocked.Read(ref faults);

    /// <summary>The entries since this process began that were refused for any reason.</summary>
    internal long Refusals => Interlocked.Read(ref refusals);

    /// <summary>Sets the log to propose to. Cluster and log need each other, so it cannot be set in the constructor.</summary>
    internal void ProposeThrough(IProposer target) => proposer = target;

    /// <summary>Sets how commands reach the leader. Without it, commands fail while this manager does not lead.</summary>
    internal void ForwardThrough(LeaderForwarder target) => forwarding = target;

    /// <summary>Sets what the leader refuses for reasons outside of the state, such as managers that cannot be reached.</summary>
    internal void GuardBy(Func<ClusterState, Command, Refusal?> refuse) => guard = refuse;

    /// <summary>Sets where the leader learns which releases the managers run at this moment, in addition to what the state says.</summary>
    internal void SetReleaseSource(Func<ImmutableArray<MemberStatus>> seen) => memberStatuses = seen;

    public Task<Outcome> ProposeAsync(Command command, CancellationToken stop)
    {
        if (forwarding is not { } target || command is LeaderCommand)
            return ProposeAsLeaderAsync(command, stop);
        if (Preflight.Check(current, command) is { } refusal)
            return Task.FromResult(new Outcome(current.Index, refusal));
        var id = command.RequestId ?? UniqueId(Interlocked.Increment(ref requests));
        return target.ProposeAsync(command with { RequestId = id }, stop);
    }

    public async Task<ClusterState> FreshAsync(CancellationToken stop)
    {
        if (forwarding is { } target)
            await target.FreshAsync(stop);
        return current;
    }

    /// <summary>Completes when this node's state is at the index or past it.</summary>
    internal Task WaitForIndexAsync(ulong index, CancellationToken stop) =>
        current.Index >= index ? Task.CompletedTask : broadcast.WantedAsync(() => current, state => state.Index >= index, stop);

    /// <summary>As <see cref="ProposeAsync"/>, but never forwarded to another manager.</summary>
    /// <exception cref="ClusterUnavailableException">This manager does not lead, or lost the leadership before the entry was
    /// committed.</exception>
    internal Task<Outcome> ProposeAsLeaderAsync(Command command, CancellationToken stop) => AsLeaderAsync(ProposeHereAsync(command, stop));

    /// <summary>As <see cref="ProposeAsLeaderAsync(Command, CancellationToken)"/>, for a command that another manager sent.</summary>
    /// <param name="json">The JSON that the command was read from. It is written to the log unchanged, so every manager reads the same
    /// command.</param>
    internal Task<Outcome> ProposeAsLeaderAsync(ReadOnlyMemory<byte> json, Command command, CancellationToken stop) =>
        AsLeaderAsync(ProposeHereAsync(command, json, stop));

    /// <summary>As <see cref="ProposeAsLeaderAsync(Command, CancellationToken)"/>, but throws Raft's own exceptions.</summary>
    /// <exception cref="NotLeaderException">This manager does not lead.</exception>
    /// <exception cref="ProposalDroppedException">It lost the leadership before the entry was committed.</exception>
    internal Task<Outcome> ProposeHereAsync(Command command, CancellationToken stop) => ProposeHereAsync(command, null, stop);

    private static async Task<Outcome> AsLeaderAsync(Task<Outcome> proposal)
    {
        try
        {
            return await proposal;
        }
        catch (Exception failure) when (failure is NotLeaderException or ProposalDroppedException)
        {
            throw new ClusterUnavailableException(failure.Message, failure);
        }
    }

    private Task<Outcome> ProposeHereAsync(Command command, ReadOnlyMemory<byte>? json, CancellationToken stop)
    {
        var seen = current;
        var tasks = 0L;
        if ((Preflight.Check(seen, command) ?? guard?.Invoke(seen, command) ?? admission.Reserve(command, out tasks)) is { } refusal)
            return Task.FromResult(new Outcome(seen.Index, refusal));
        return tasks == 0 ? AdmitAsync(command, json, stop) : WriteAndReleaseAsync(command, json, tasks, stop);
    }

    private Task<Outcome> AdmitAsync(Command command, ReadOnlyMemory<byte>? json, CancellationToken stop) =>
        ForeignDataPlan.Concerns(command)
            ? foreignData.WriteAsync(command, () => CheckRightsAndWriteAsync(command, json, stop), stop)
            : CheckRightsAndWriteAsync(command, json, stop);

    private Task<Outcome> CheckRightsAndWriteAsync(Command command, ReadOnlyMemory<byte>? json, CancellationToken stop) =>
        command is not LeaderCommand && current.Users.Count > 0
            ? rights.WriteAsync(command, json, stop)
            : WriteAsync(command, json, stop);

    private async Task<Outcome> WriteAndReleaseAsync(Command command, ReadOnlyMemory<byte>? json, long tasks, CancellationToken stop)
    {
        try
        {
            return await AdmitAsync(command, json, stop);
        }
        finally
        {
            admission.Release(tasks);
        }
    }

    /// <summary>Writes the command in one entry, or in parts if it is too large for one.</summary>
    private async Task<Outcome> WriteAsync(Command command, ReadOnlyMemory<byte>? json, CancellationToken stop)
    {
        var target = proposer ?? throw new ClusterUnavailableException("this node is not part of a cluster: run \"orch swarm init\" first");
        var seen = current;
        var number = Interlocked.Increment(ref proposals);
        var tag = new ProposalTag(process, number);
        command = command with { Rules = RulesInForce(seen) };
        var entry = json is { } bytes ? EntryCodec.Write(tag, bytes.Span, command.Rules) : EntryCodec.Write(tag, command);
        if (EntryLimits.Check(entry.Length) is { } refusal)
            return new(seen.Index, refusal);
        if (entry.Length > EntryLimits.MaxEntryBytes)
            return await partWriter.WriteAsync(UniqueId(number), EntryCodec.CommandText(entry), command.At, stop);

        var waiter = new Waiter(json is not null || command is Turn or ReportTasks ? command : null);
        waiting[number] = waiter;
        try
        {
            await target.ProposeAsync(entry, stop);

            // The proposal completes after Apply, which has set the outcome already.
            return await waiter.Task;
        }
        finally
        {
            waiting.TryRemove(number, out _);
        }
    }

    /// <summary>Runs while this manager leads: removes the parts that a former leader or a cancelled request has left.</summary>
    internal async Task DiscardAbandonedPartsAsync(TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            await broadcast.WantedAsync(() => current, static state => state.CommandParts.Count > 0, stop);
            if (await AsLeaderAsync(partWriter.DiscardAbandonedAsync(time.GetUtcNow(), stop)) is { Refusal: { } refusal })
                throw new InvalidOperationException($"the parts of an abandoned command were not removed: {refusal.Message}");
        }
    }

    private string UniqueId(ulong number) => string.Create(CultureInfo.InvariantCulture, $"{process:x}-{number:x}");

    /// <summary>Every write calls this. Computing the result parses the release of every manager, and managers seldom change.</summary>
    private int RulesInForce(ClusterState state)
    {
        var now = memberStatuses();
        if (cachedRules is not { } known || !ReferenceEquals(known.Managers, state.NodeIndex.Managers) || known.Statuses != now)
            cachedRules = known = new(state.NodeIndex.Managers, now, ApplyRules.InForce(state, now));
        return known.Rules;
    }

    public IAsyncEnumerable<StateChange> WatchAsync(CancellationToken stop) => broadcast.Subscribe(() => current, stop);

    /// <summary>Completes with a state newer than <paramref name="seen"/>: at once if there is one.</summary>
    internal Task<ClusterState> NewerThanAsync(ulong seen, CancellationToken stop) =>
        broadcast.WantedAsync(() => current, state => state.Index > seen, stop);

    /// <summary>
    /// Completes with a state in which one of the parts has changed since <paramref name="seen"/>: at once if there is one.
    /// </summary>
    internal Task<ClusterState> NewerThanAsync(ClusterState seen, StateParts parts, CancellationToken stop) =>
        broadcast.WantedAsync(() => current, state => state.Differs(seen, parts), stop);

    /// <summary>Signals if one of the parts differs from <paramref name="seen"/>, now or before the result is disposed.</summary>
    internal IDisposable WakeOnChange(ClusterState seen, StateParts parts, Wakeup wakeup) =>
        broadcast.WakeOn(() => current, state => state.Differs(seen, parts), wakeup);

    public void Apply(ulong index, ReadOnlyMemory<byte> entry)
    {
        var tag = EntryCodec.ReadTag(entry.Span);
        var waiter = tag.Process == process ? waiting.GetValueOrDefault(tag.Number) : null;
        var (command, unreadable) = waiter?.AsRead is { } known ? (known, null) : EntryParser.Read(index, entry);
        var applied = command is null
            ? CommandApplier.Refuse(current, index, "an entry that cannot be read", unreadable!)
            : CommandApplier.Run(current, index, command, step);
        if (applied.Fault is { } fault)
        {
            Interlocked.Increment(ref faults);
            log?.EntryFaulted(fault, index, command?.GetType().Name ?? "unreadable");
        }

        if (applied.Outcome.Refusal is not null)
            Interlocked.Increment(ref refusals);
        if (tag.Process == process && AuditLog is { } audit)
        {
            foreach (var record in applied.Audited)
                AuditEvents.Write(audit, record);
        }

        current = applied.State;
        broadcast.Publish(applied);
        waiter?.TrySetResult(applied.Outcome);
    }

    public ISnapshot Capture() => new Snapshot(current);

    public async Task RestoreAsync(Stream snapshot, CancellationToken stop)
    {
        (var restored, snapshotRelease) = await StateSnapshot.ReadWithReleaseAsync(snapshot, stop);
        current = restored;
        broadcast.Restored(restored);
    }

    private sealed record CachedRules(BTreeMap<NodeId, Node> Managers, ImmutableArray<MemberStatus> Statuses, int Rules);

    /// <param name="asRead">
    /// The command, if the entry need not be parsed for it. A client's command object may hold more than its JSON, so it is parsed. Turns
    /// and reports, which are most of the log, hold nothing else.
    /// </param>
    private sealed class Waiter(Command? asRead) : TaskCompletionSource<Outcome>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        internal Command? AsRead { get; } = asRead;
    }

    private sealed class Snapshot(ClusterState state) : ISnapshot
    {
        public async Task WriteAsync(Stream target, CancellationToken stop)
        {
            foreach (var line in StateSnapshot.Lines(state))
                await target.WriteAsync(line, stop);
        }
    }
}
