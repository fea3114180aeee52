using System.Net;
using System.Net.Sockets;
using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Routes;
using Orchestrator.Daemon.Settings;
using Orchestrator.Linux.Netlink;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Daemon.Floating;

/// <summary>
/// Runs keepalived for the floating addresses that this node may hold, and reports whether it does. The addresses are stored with the
/// node's membership, so a node that starts without a leader takes part. Without any, the loop sleeps.
/// </summary>
internal sealed class FloatingSupervisor : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1), InspectionTimeout = TimeSpan.FromSeconds(5);

    private readonly WorkerHost worker;
    private readonly LoopServices loop;
    private readonly LoopWork work;
    private readonly FloatingFile file;
    private readonly BetterHolders betterHolders;
    private readonly FloatingElection[] elections;
    private readonly AsyncLock changeLock = new();
    private readonly Wakeup wakeup = new();
    private volatile FloatingAssignment? assigned; // null until the leader has sent it
    private volatile bool isWithdrawn, hasSession;
    private (string?, DateTime) inspected;
    private HostLinks host = new([], [], []);
    private bool isActive, hasServedInSession;

    internal FloatingSupervisor(DaemonOptions options, WorkerHost worker, ProxySupervisor proxy, LoopServices loop)
    {
        (this.worker, this.loop, work) = (worker, loop, new("floating address", loop.Time, loop.Log));
        file = new(Path.Combine(new NodeIdentityFile(options.DataRoot).Directory, "floating-addresses"));
        betterHolders = new(loop.Time);
        var drain = new AddressDrain(worker.Floating.Table, proxy, loop.Time);
        elections =
        [
            .. IpFamilies.Both.Select(
                family => new FloatingElection(new(options.ExecRoot, worker.InstanceGroup, family, loop.Time), drain, loop)),
        ];
    }

    /// <summary>See <see cref="NodeContact.Floating"/>.</summary>
    internal IReadOnlyList<string> Offered => hasSession ? [.. worker.Floating.Reported.Select(own => own.Address)] : [];

    internal void Observe(Assignments message)
    {
        if (message is { Floating: null, Complete: false })
            return;
        (assigned, hasSession) = (message.Floating ?? new(), true);
        betterHolders.Clear();
        wakeup.Set();
    }

    internal void EndSession() => hasSession = false;

    /// <summary>Takes what other nodes have <see cref="Offered"/> while this one looks for its managers.</summary>
    internal void Hear(IEnumerable<string> offered)
    {
        foreach (var address in offered)
            betterHolders.Add(address);
    }

    /// <summary>The cluster does not know this node, so its stored right has ended.</summary>
    internal void Revoke()
    {
        assigned = new();
        wakeup.Set();
    }

    /// <summary>Looks at a keepalived that is new. Call it before the node first describes itself.</summary>
    internal Task InspectAsync(CancellationToken stop) => work.TryAsync("asking keepalived for its version", async () =>
    {
        var program = KeepalivedProcess.Find();
        var seen = (program, program is null ? default : File.GetLastWriteTimeUtc(program));
        if (seen == inspected)
            return;
        var about = program is null
            ? null
            : await new ChildProcess([program, "--version"]) { KeepsOutput = true }.RunAsync(InspectionTimeout, loop.Time, stop);
        if (about is { IsTimedOut: true })
            throw new IOException($"{program} has not responded");
        inspected = seen;
        worker.Floating.NeedsVrrp2 = about is not null && VrrpPlan.NeedsVersion2(about.Errors + about.Output);
    }, stop);

    /// <summary>Runs while the node is a member. keepalived goes on afterwards.</summary>
    internal Task RunAsync(CancellationToken stop) => work.ForeverAsync("following the floating address", async () =>
    {
        await ReconcileAsync(stop);
        await wakeup.WaitAsync(isActive ? PollInterval : null, loop.Time, stop);
    }, stop);

    /// <summary>Hands the addresses over to other nodes, and stays out until <see cref="Resume"/>. A failure is only logged.</summary>
    internal async Task WithdrawAsync()
    {
        isWithdrawn = true;
        await work.TryAsync("giving the floating address up", () => ReconcileAsync(CancellationToken.None), CancellationToken.None);
    }

    internal void Resume()
    {
        isWithdrawn = false;
        wakeup.Set();
    }

    /// <summary>After the member's end.</summary>
    internal async Task RemoveAsync()
    {
        assigned = new();
        await WithdrawAsync();
        file.Forget();
        (assigned, isWithdrawn) = (null, false);
    }

    public void Dispose()
    {
        foreach (var election in elections)
            election.Process.Dispose();
    }

    private async Task ReconcileAsync(CancellationToken stop)
    {
        using var heldLock = await changeLock.AcquireAsync(stop);
        var stored = file.Read();
        var assignment = hasSession && assigned is { } live ? live : (assigned ?? stored) with { Claims = [] };
        isActive |= assignment.Addresses.Count + stored.Addresses.Count > 0
            || elections.Any(election => election.Process.Configuration is not null);
        if (!isActive)
            return;
        var addresses = assignment.Addresses.Select(text => AddressText.TryRead(text, out var one) ? one : null)
            .OfType<IPAddress>().ToList();
        ReadHost(addresses);
        var subnets = addresses.Select(address => FloatingSubnet.Find(address, host)).OfType<FloatingSubnet>().ToList();
        worker.Floating.Admit([.. subnets.Select(subnet => new VrrpGroup(subnet.Link.Name, VrrpPlan.Group(subnet.Address)))]);

        // A node that does not hear the holder would become a second one.
        var isVrrpBlocked = worker.Conditions.Current.Any(condition =>
            condition.Type == ConditionTypes.FirewallBlocks && condition.Subject.StartsWith(VrrpGroup.Protocol, StringComparison.Ordinal));
        var usable = HasStoppedServing() || isWithdrawn || isVrrpBlocked
            ? []
            : subnets.FindAll(subnet => subnet.Conflict is null && (hasSession || !betterHolders.Have(subnet.Address.ToString())));
        await Task.WhenAll(elections.Select(
            election => election.ReconcileAsync(usable.Find(subnet => IsOf(election, subnet.Address)), assignment, host, stop)));
        Report(subnets);

        // Last, because a full disk must not keep the node from following the leader.
        file.Keep(assignment);
        await InspectAsync(stop);
        isActive = assignment.Addresses.Count > 0;
    }

    /// <summary>Without a leader, nobody else notices that the proxy fails. If it failed before, the leader had no choice.</summary>
    private bool HasStoppedServing()
    {
        var serves = !worker.Conditions.Current.Any(condition => condition.StopsProxy());
        hasServedInSession = hasSession ? serves : hasServedInSession;
        return hasServedInSession && !serves;
    }

    private static bool IsOf(FloatingElection election, IPAddress address) => election.Process.Family == address.AddressFamily;

    /// <summary>The links are many, so they are read only when the addresses have changed, and the routes for a choice of links.</summary>
    private void ReadHost(List<IPAddress> floating)
    {
        using var route = NetlinkSocket.Open(NetlinkFamily.Route);
        var addresses = route.List(batch => batch.DumpAddresses(AddressFamily.Unspecified), RouteParsers.Address);
        if (!addresses.SequenceEqual(host.Addresses))
            host = new(route.List(LinkMessages.DumpLinks, RouteParsers.Link), addresses, []);
        if (floating.Exists(address => FloatingSubnet.ListAll(address, host).DistinctBy(subnet => subnet.Link.Index).Count() > 1))
            host = host with { Routes = route.List(batch => batch.DumpRoutes(AddressFamily.Unspecified), RouteParsers.Route) };
    }

    private void Report(List<FloatingSubnet> subnets)
    {
        worker.Floating.Reported = [.. elections.Where(election => election.Report is not null).Select(election => election.Report!)];
        worker.Conditions.SetAll(
            ConditionTypes.FloatingAddressFailing,
            from subnet in subnets
            let reason = subnet.Conflict ?? elections.First(election => IsOf(election, subnet.Address)).Failure
            where reason is not null
            select (subnet.Address.ToString(), $"this node cannot hold {subnet.Address}, because {reason}"));
    }
}
