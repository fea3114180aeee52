using System.Net;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network.Firewalls;

namespace Orchestrator.Daemon.Floating;

/// <summary>This node's part in the election for the floating address of one family. One caller at a time uses it.</summary>
internal sealed class FloatingElection(KeepalivedProcess process, AddressDrain drain, LoopServices loop)
{
    private static readonly TimeSpan RestartInterval = TimeSpan.FromSeconds(10);

    private long? startedAt, claimedAt;
    private bool isAdopted;

    internal KeepalivedProcess Process => process;

    /// <summary>Null while the node does not take part.</summary>
    internal NodeFloatingAddress? Report { get; private set; }

    /// <summary>The reason why keepalived does not run although it should.</summary>
    internal string? Failure { get; private set; }

    /// <param name="wanted">Null: the node must not take part.</param>
    internal async Task ReconcileAsync(FloatingSubnet? wanted, FloatingAssignment assignment, HostLinks host, CancellationToken stop)
    {
        var configuration = wanted is null ? null : VrrpPlan.Configure(wanted, assignment);
        if (process.Configuration is { } present)
        {
            var (address, isRunning) = (VrrpPlan.ReadAddress(present), process.IsRunning);
            var isHeld = FloatingSubnet.FindHeld(address, host.Addresses) is not null;
            if (!isAdopted)
                drain.Clear(address);
            isAdopted = true;
            var claiming = wanted is null ? null : VrrpPlan.Configure(wanted, assignment, claims: true);
            if (isRunning && (present == configuration || present == claiming))
            {
                var claim = isHeld ? null : assignment.Claims.FirstOrDefault(one => one.Address == address.ToString());
                Reload(present, IsDue(claim) ? claiming! : configuration!, claim);
                SetReport(new(address.ToString(), isHeld));
                Failure = null;
                return;
            }

            // Without an address of its own there, the node cannot keep the others from taking over.
            var drains = isRunning && isHeld && FloatingSubnet.Find(address, host) is not null;
            await (drains ? drain.RunAsync(address, process.StopAsync, stop) : process.StopAsync());
            Failure = isRunning ? null : $"keepalived has ended: see {process.LogPath}";
        }

        SetReport(null);
        if (configuration is null)
            (Failure, startedAt) = (null, null);
        else if (Failure is null || startedAt is null || loop.Time.GetElapsedTime(startedAt.Value) >= RestartInterval)
            Start(wanted!.Address, configuration);
    }

    private bool IsDue(FloatingClaim? claim)
    {
        claimedAt = claim is null ? null : claimedAt ?? loop.Time.GetTimestamp();
        return claimedAt is { } since && loop.Time.GetElapsedTime(since) >= claim!.After;
    }

    private void Reload(string present, string next, FloatingClaim? claim)
    {
        if (next == present)
            return;
        process.Reload(next);
        if (claim is not null)
            loop.Log.AddressClaimed(claim.Address);
    }

    private void Start(IPAddress address, string configuration)
    {
        try
        {
            (startedAt, claimedAt) = (loop.Time.GetTimestamp(), null);
            process.Start(configuration);
            loop.Log.ElectionJoined(address);
        }
        catch (IOException failure)
        {
            Failure = failure.Message;
        }
    }

    private void SetReport(NodeFloatingAddress? next)
    {
        if (Report is { IsHeld: true } && next is not { IsHeld: true })
            loop.Log.AddressReleased(Report.Address);
        else if (Report is not { IsHeld: true } && next is { IsHeld: true })
            loop.Log.AddressHeld(next.Address);
        Report = next;
    }
}
