using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// This host's containers on the cluster's networks that do not belong to tasks. The managers get the whole list at the start of each
/// session and after every change, so the next list corrects a lost message, or an address that was assigned to a daemon that then died.
/// </summary>
internal sealed class AttachedContainers(Func<IReadOnlyList<ContainerSnapshot>> containers, TimeProvider time, ILogger log)
    : IClusterNetworks
{
    /// <summary>A request fails when there has been no session for this long. Finding another leader takes less.</summary>
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The maximum wait between an assigned address and the message that brings its network.</summary>
    private static readonly TimeSpan NetworkTimeout = TimeSpan.FromSeconds(10);

    private const string NoSession = "this node has no session with a manager";
    private const string Ended = "this node is leaving the cluster, or its daemon is stopping";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Wakeup changes = new();
    private readonly Lock guard = new();
    private readonly List<PendingAttachment> pendingAttachments = [];
    private readonly AsyncSignal membershipChanged = new();
    private volatile Membership? member;

    /// <summary>The numbers of the last list that was begun, and of the last one that the managers have stored.</summary>
    private volatile int begun, stored;

    public async Task<HostNetwork?> FindAsync(string reference, CancellationToken stop)
    {
        if (await SessionAsync(stop) is not { } now)
            return null;
        if (now.Session is null)
            throw Unreachable(reference, NoSession);
        FindNetworkReply reply;
        try
        {
            reply = await now.Dispatcher.FindNetworkAsync(
                new() { NodeId = now.Node, SessionId = now.Session, Reference = reference }, stop);
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            throw Unreachable(reference, ErrorMessage(failure), failure);
        }

        return reply.Problem is { } problem ? throw new NetworkException(problem) { Fault = NetworkFault.Denied }
            : reply.Network is { } network ? NetworkTables.From(network)
            : null;
    }

    public async Task<AddressReservation> AttachAsync(StoredContainer container, EndpointRequest endpoint, CancellationToken stop)
    {
        if (await SessionAsync(stop) is not { Session: not null })
            throw Unreachable(endpoint.NetworkId, NoSession);
        var pending = new PendingAttachment(new()
        {
            ContainerId = container.Id,
            Name = container.Name,
            NetworkId = new(endpoint.NetworkId),
            Aliases = endpoint.Aliases,
            Address = endpoint.Address?.ToString() ?? "",
            Address6 = endpoint.Address6?.ToString(),
        });
        lock (guard)
            pendingAttachments.Add(pending);
        Changed();
        try
        {
            var (given, session, sequence) = await pending.Assigned.Task.WaitAsync(stop);
            await WaitUntilAppliedAsync(endpoint.NetworkId, session, sequence, stop);
            return new AddressReservation(given.Address, given.Address6, () => Forget(pending));
        }
        catch
        {
            Forget(pending);
            throw;
        }
    }

    /// <summary>Receives the containers whose addresses the managers refuse.</summary>
    internal NodeConditions? Conditions { get; init; }

    public void Changed() => changes.Set();

    /// <summary>Waits briefly until the managers have the present list, and so have freed the addresses of removed containers.</summary>
    internal Task FlushAsync(CancellationToken stop)
    {
        var outdated = begun;
        Changed();
        return membershipChanged.UntilAsync(() => stored > outdated, SessionTimeout, time, stop);
    }

    /// <summary>
    /// Called before the API is served. The agent starts later, and a request in between must not be answered as on a host in no cluster.
    /// </summary>
    internal void Enter(IDispatcher dispatcher, NodeId node) =>
        UpdateMembership(now => now ?? new(dispatcher, node, Session: null, Sequence: 0, time.GetTimestamp()));

    /// <summary>Called after the agent has ended for good: the node leaves the cluster, or the daemon stops.</summary>
    internal void Leave() => UpdateMembership(_ => null);

    /// <summary>Sends the list after each change until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await changes.WaitAsync(stop);
                if (!await ReportAsync(stop))
                    await Task.Delay(RetryDelay, time, stop);
            }
        }
        finally
        {
            End();
            Refuse(Ended, null);
        }
    }

    /// <summary>Called when a session begins: its manager gets the whole list.</summary>
    internal void Begin(string session)
    {
        UpdateMembership(now => now is null ? null : now with { Session = session, Sequence = 0 });
        Changed();
    }

    /// <summary>Called when this host has applied the session's messages up to this one.</summary>
    internal void OnApplied(ulong sequence) => UpdateMembership(now => now is null ? null : now with { Sequence = sequence });

    internal void End() => UpdateMembership(now => now?.Session is null ? now : now with { Session = null, Since = time.GetTimestamp() });

    /// <summary>Returns false when the list must be sent again.</summary>
    private async Task<bool> ReportAsync(CancellationToken stop)
    {
        Membership? now;
        List<PendingAttachment> pendingRequests;
        lock (guard)
            (now, pendingRequests) = (member, [.. pendingAttachments]);
        if (now?.Session is not { } session)
        {
            Refuse(NoSession, null);
            return true; // the next session begins with the whole list
        }

        IReadOnlyList<AttachedContainer> all = [];
        try
        {
            var number = ++begun;
            all = AttachedList.Build(containers(), [.. pendingRequests.Select(w => w.Container)]);
            var reply = await now.Dispatcher.AttachAsync(new() { NodeId = now.Node, SessionId = session, Containers = all }, stop);
            var conflicts = new List<(string, string)>();
            foreach (var (container, given) in all.Zip(reply.Addresses))
            {
                if (pendingRequests.Find(w => ReferenceEquals(w.Container, container)) is { } pending)
                {
                    pending.Complete(given, session, reply.Sequence);
                }
                else if (given.Problem is { } problem)
                {
                    log.AddressLost(container.Name, problem);
                    conflicts.Add((container.Name, $"container {container.Name} has lost its address and needs a restart: {problem}"));
                }
            }

            Conditions?.SetAll(ConditionTypes.AddressConflict, conflicts);
            stored = number;
            membershipChanged.NotifyAll();
            return true;
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            Refuse(ErrorMessage(failure), failure);
            if (all.Count > 0)
                log.AttachmentsNotReported(all.Count, ErrorMessage(failure));
            Changed();
            return false;
        }
    }

    /// <summary>
    /// Null: this host is in no cluster. If the session was lost, waits for a new one as long as finding another leader takes.
    /// </summary>
    private async Task<Membership?> SessionAsync(CancellationToken stop)
    {
        if (member is { Session: null } lost && SessionTimeout - time.GetElapsedTime(lost.Since) is { Ticks: > 0 } left)
            await membershipChanged.UntilAsync(() => member is { Session: not null }, left, time, stop);
        return member;
    }

    /// <summary>Completes when this host has applied that message. The first message of a newer session includes everything.</summary>
    private async Task WaitUntilAppliedAsync(string network, string session, ulong sequence, CancellationToken stop)
    {
        if (!await membershipChanged.UntilAsync(IsApplied, NetworkTimeout, time, stop))
            throw Unreachable(network, "a manager assigned an address but did not send the network's endpoints in time");

        bool IsApplied() => (member ?? throw Unreachable(network, Ended)) is { Session: { } current } now
            && now.Sequence >= (current == session ? sequence : 1);
    }

    private void UpdateMembership(Func<Membership?, Membership?> step)
    {
        lock (guard)
            member = step(member);
        membershipChanged.NotifyAll();
    }

    private void Refuse(string reason, Exception? failure)
    {
        List<PendingAttachment> all;
        lock (guard)
            all = [.. pendingAttachments];
        foreach (var pending in all)
            pending.Assigned.TrySetException(Unreachable(pending.Container.NetworkId.Value, reason, failure));
    }

    /// <summary>Ends the request: from now on the container's record claims the address, or nothing does.</summary>
    private void Forget(PendingAttachment pending)
    {
        lock (guard)
            pendingAttachments.Remove(pending);
        Changed();
    }

    private static string ErrorMessage(Exception failure) => failure is RpcException rpcError ? rpcError.Detail : failure.Message;

    private static NetworkException Unreachable(string network, string reason, Exception? inner = null) => new(
        $"Could not attach to network {network}: its addresses come from the cluster's managers, and no manager is available: {reason}", inner) { Fault = NetworkFault.Unreachable };

    /// <param name="Session">Null: there is no session at the moment.</param>
    /// <param name="Sequence">The last message of the session that this host has applied; 0: none yet.</param>
    /// <param name="Since">When the last session ended.</param>
    private sealed record Membership(IDispatcher Dispatcher, NodeId Node, string? Session, ulong Sequence, long Since);

    /// <summary>A request for an address that is not yet in the container's record.</summary>
    private sealed class PendingAttachment(AttachedContainer container)
    {
        internal AttachedContainer Container { get; private set; } = container;

        internal TaskCompletionSource<(AttachedAddress Given, string Session, ulong Sequence)> Assigned { get; } = new(
            TaskCreationOptions.RunContinuationsAsynchronously);

        internal void Complete(AttachedAddress given, string session, ulong sequence)
        {
            if (given.Problem is { } problem)
            {
                Assigned.TrySetException(new NetworkException(problem));
                return;
            }

            Container = Container with { Address = given.Address, Address6 = given.Address6 }; // later lists ask for the same
            Assigned.TrySetResult((given, session, sequence));
        }
    }
}
