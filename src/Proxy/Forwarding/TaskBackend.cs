using System.Net;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>One task of a service, from its arrival in the table until its last request has ended.</summary>
/// <param name="port">For routes that name none.</param>
internal sealed class TaskBackend(ServiceId service, IPAddress address, int? port, BackendTable table)
{
    private readonly Lock guard = new();
    private volatile BackendTarget[] targets = [];
    private int inFlight;
    private int isRemoved;
    private long requests;
    private long errors;

    internal IPAddress Address => address;

    internal int? Port => port;

    internal bool IsCanary { get; set; }

    internal int InFlight => Volatile.Read(ref inFlight);

    internal BackendTarget[] Targets => targets;

    internal CanaryTraffic Traffic => new(service, address.ToString(), Interlocked.Read(ref requests), Interlocked.Read(ref errors));

    /// <summary>The value of the sticky cookie. It is the same on every node, and does not show the address.</summary>
    internal string StickyValue =>
        field ??= Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{service.Value} {address} {port}")), 0, 8);

    /// <summary>Null: neither the route nor the task names a port.</summary>
    internal BackendTarget? FindTarget(HttpRoute route)
    {
        if ((route.Port ?? port) is not { } wanted)
            return null;
        var isTls = route.Protocol == BackendProtocol.Https;
        if (Find(wanted, isTls) is { } known)
            return known;
        lock (guard)
        {
            if (Find(wanted, isTls) is null)
                targets = [.. targets, new(this, new(address, wanted), isTls, table.Options)];
            return Find(wanted, isTls);
        }
    }

    /// <summary>
    /// Counts a request in; false if the backend was removed. The count comes before the check, and <see cref="Remove"/> does the reverse,
    /// so every request is either refused or seen by a drain.
    /// </summary>
    internal bool TryEnter()
    {
        Interlocked.Increment(ref inFlight);
        if (Volatile.Read(ref isRemoved) == 0)
            return true;
        Leave();
        return false;
    }

    internal void Leave()
    {
        if (Interlocked.Decrement(ref inFlight) == 0 && Volatile.Read(ref isRemoved) == 1)
            Close();
    }

    internal void Remove()
    {
        Interlocked.Exchange(ref isRemoved, 1);
        if (InFlight == 0)
            Close();
    }

    internal void CountAttempt(bool isError)
    {
        if (!IsCanary)
            return;
        Interlocked.Increment(ref requests);
        if (isError)
            Interlocked.Increment(ref errors);
    }

    private BackendTarget? Find(int wanted, bool isTls)
    {
        foreach (var target in targets)
        {
            if (target.EndPoint.Port == wanted && target.IsTls == isTls)
                return target;
        }

        return null;
    }

    private void Close()
    {
        foreach (var target in targets)
            target.Dispose();
        table.Forget(this);
    }
}
