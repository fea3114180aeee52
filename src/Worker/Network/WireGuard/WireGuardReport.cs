using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The part of the node's description that concerns WireGuard. Any thread may use it.</summary>
internal sealed class WireGuardReport(NodeConditions conditions)
{
    private readonly Lock guard = new();
    private readonly AsyncSignal signal = new();
    private volatile Facts current = new(Status: null, IsBehindNat: false);

    internal NodeWireGuard? Status => current.Status;

    /// <summary>See <see cref="NodeDescription.IsBehindNat"/>.</summary>
    internal bool? IsBehindNat => current.IsBehindNat ? true : null;

    internal void SetStatus(NodeWireGuard? status) => Change(facts => facts with { Status = status });

    internal void SetBehindNat(bool isBehindNat) => Change(facts => facts with { IsBehindNat = isBehindNat });

    /// <summary>Returns the same object if it has the present values.</summary>
    internal NodeDescription AddTo(NodeDescription description) => current is var now && now != Facts.From(description)
        ? description with { WireGuard = now.Status, IsBehindNat = now.IsBehindNat ? true : null }
        : description;

    /// <summary>Calls <paramref name="changed"/> whenever the values differ from the last ones, until cancelled.</summary>
    internal async Task WatchAsync(NodeDescription first, Action changed, CancellationToken stop)
    {
        var known = Facts.From(first);
        while (true)
        {
            known = await signal.UntilAsync(() => current is var now && now != known ? now : null, stop);
            changed();
        }
    }

    private void Change(Func<Facts, Facts> change)
    {
        lock (guard)
        {
            if (change(current) is var next && next == current)
                return;
            current = next;
            conditions.Set(ConditionTypes.BehindNat, "", next is { IsBehindNat: true, Status: null }
                ? "this node is behind NAT and can only call out, so networks across hosts, exec, logs and volume moves do not work "
                    + "with it: run \"orch swarm update --encrypt\" on a manager, or forward the cluster's ports and join with "
                    + "--advertise-addr"
                : null);
        }

        signal.NotifyAll();
    }

    private sealed record Facts(NodeWireGuard? Status, bool IsBehindNat)
    {
        internal static Facts From(NodeDescription description) => new(description.WireGuard, description.IsBehindNat == true);
    }
}
