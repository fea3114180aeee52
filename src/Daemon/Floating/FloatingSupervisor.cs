using System.Net;
using System.Text;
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
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly WorkerHost worker;
    private readonly LoopServices loop;
    private readonly LoopWork work;
    private readonly string path;
    private readonly FloatingElection[] elections;
    private readonly AsyncLock changeLock = new();
    private readonly Wakeup wakeup = new();
    private volatile IReadOnlyList<string>? assigned; // null until the leader has sent them
    private volatile bool isWithdrawn;
    private HostLinks host = new([], [], []);
    private bool isActive;

    internal FloatingSupervisor(DaemonOptions options, WorkerHost worker, ProxySupervisor proxy, LoopServices loop)
    {
        (this.worker, this.loop, work) = (worker, loop, new("floating address", loop.Time, loop.Log));
        path = Path.Combine(new NodeIdentityFile(options.DataRoot).Directory, "floating-addresses");
        var drain = new AddressDrain(worker.Floating.Table, proxy, loop.Time);
        elections =
        [
            .. IpFamilies.Both.Select(
                family => new FloatingElection(new(options.ExecRoot, worker.InstanceGroup, family, loop.Time), drain, loop)),
        ];
    }

    internal void Observe(Assignments message)
    {
        if (message is { Floating: null, Complete: false })
            return;
        assigned = message.Floating?.Addresses ?? [];
        wakeup.Set();
    }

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
        assigned = [];
        await WithdrawAsync();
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
        string[] stored = File.Exists(path) ? await File.ReadAllLinesAsync(path, stop) : [];
        var texts = assigned ?? stored;
        isActive |= texts.Count + stored.Length > 0 || elections.Any(election => election.Process.Configuration is not null);
        if (!isActive)
            return;
        ReadHost();
        var subnets = texts.Select(text => AddressText.TryRead(text, out var address) ? FloatingSubnet.Find(address, host) : null)
            .OfType<FloatingSubnet>().ToList();
        worker.Floating.Admit([.. subnets.Select(subnet => new VrrpGroup(subnet.Link.Name, VrrpPlan.Group(subnet.Address)))]);

        // A node that does not hear the holder would become a second one.
        var isVrrpBlocked = worker.Conditions.Current.Any(condition =>
            condition.Type == ConditionTypes.FirewallBlocks && condition.Subject.StartsWith(VrrpGroup.Protocol, StringComparison.Ordinal));
        var usable = isWithdrawn || isVrrpBlocked ? [] : subnets.FindAll(subnet => subnet.Conflict is null);
        await Task.WhenAll(elections.Select(
            election => election.ReconcileAsync(usable.Find(subnet => IsOf(election, subnet.Address)), host, stop)));
        Report(subnets);

        // Last, because a full disk must not keep the node from following the leader.
        if (!texts.SequenceEqual(stored, StringComparer.Ordinal))
            Store(texts);
        isActive = texts.Count > 0;
    }

    private static bool IsOf(FloatingElection election, IPAddress address) => election.Process.Family == address.AddressFamily;

    /// <summary>The links are many, so they are read only when the addresses have changed.</summary>
    private void ReadHost()
    {
        using var route = NetlinkSocket.Open(NetlinkFamily.Route);
        var addresses = route.List(batch => batch.DumpAddresses(System.Net.Sockets.AddressFamily.Unspecified), RouteParsers.Address);
        if (!addresses.SequenceEqual(host.Addresses))
            host = new(route.List(LinkMessages.DumpLinks, RouteParsers.Link), addresses, []);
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

    private void Store(IReadOnlyList<string> texts)
    {
        if (texts.Count == 0)
            File.Delete(path);
        else
            AtomicFile.Replace(path, Encoding.ASCII.GetBytes(string.Join('\n', texts)));
        Linux.FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
