using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>The part of the node's description that concerns WireGuard. Any thread may use it.</summary>
internal sealed class WireGuardReport(NodeConditions conditions)
{
    private readonly Lock guard = new();
    private readonly AsyncSignal signal = new();
    private volatile Facts current = new(Status: null, CallsOut: false);

    internal NodeWireGuard? Status => current.Status;

    /// <summary>See <see cref="NodeDescription.CallsOut"/>.</summary>
    internal bool? CallsOut => current.CallsOut ? true : null;

    internal void SetStatus(NodeWireGuard? status) => Change(facts => facts with { Status = status });

    internal void SetCallsOut(bool callsOut) => Change(facts => facts with { CallsOut = callsOut });

    /// <summary>Returns the same object if it has the present values.</summary>
    internal NodeDescription AddTo(NodeDescription description) => current is var now && now != Facts.From(description)
        ? description with { WireGuard = now.Status, CallsOut = now.CallsOut ? true : null }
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
            conditions.Set(ConditionTypes.BehindNat, "", next is { CallsOut: true, Status: null }
                ? "this node is behind NAT and can only call out, so networks across hosts, exec, logs and volume moves do not work "
                    + "with it: run \"orch swarm update --encrypt\" on a manager, or forward the cluster's ports and join with "
                    + "--advertise-addr"
                : null);
        }

        signal.NotifyAll();
    }

    private sealed record Facts(NodeWireGuard? Status, bool CallsOut)
    {
        internal static Facts From(NodeDescription description) => new(description.WireGuard, description.CallsOut == true);
    }
}
