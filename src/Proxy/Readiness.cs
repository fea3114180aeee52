using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy;

/// <summary>The response to the checks of load balancers. One caller at a time changes it, and requests read it.</summary>
internal sealed class Readiness
{
    /// <summary>The proxy responds to it only if no route matches the request.</summary>
    internal const string Path = "/.well-known/orch/ready";

    /// <summary>In a cluster without a leader no table arrives, and the one from the disk is better than none.</summary>
    internal static readonly TimeSpan MaxTableWait = TimeSpan.FromSeconds(30);

    private const long NotWaiting = long.MinValue;

    private volatile bool isOut;
    private long waitsSince = NotWaiting;

    internal void Apply(ProxyChanges changes)
    {
        isOut = changes.IsOut ?? (isOut && !changes.Complete);
        Volatile.Write(ref waitsSince, NotWaiting);
    }

    /// <summary>The table is the one from the disk. Its backends may be gone, and so may its reason to be out.</summary>
    internal void AwaitTable(TimeProvider time)
    {
        isOut = false;
        Volatile.Write(ref waitsSince, time.GetTimestamp());
    }

    /// <summary>The reason why the node should get no traffic; null if it should.</summary>
    internal string? FindReason(TimeProvider time)
    {
        if (Volatile.Read(ref waitsSince) is not NotWaiting and var since && time.GetElapsedTime(since) < MaxTableWait)
            return "this node has just started";
        return isOut ? "this node shuts down, or is impaired" : null;
    }
}
