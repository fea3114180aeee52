using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Dashboard;

/// <summary>
/// Throttles attempts to guess the password. After a wrong one, its address has to wait; longer, if many wrong ones came lately, from any
/// addresses. An address without a wrong password never waits, so an attacker cannot keep the right password out.
/// </summary>
internal sealed class Guesses(TimeProvider time)
{
    internal static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan LongPause = TimeSpan.FromMinutes(1);

    /// <summary>This many wrong passwords within <see cref="LongPause"/>, all addresses together, are an attack.</summary>
    internal const int Many = 30;

    /// <summary>With more, the table is emptied. An attacker with that many addresses gains one more try from each.</summary>
    private const int MostAddresses = 10_000;

    private readonly Dictionary<IPAddress, DateTimeOffset> closed = [];
    private readonly Queue<DateTimeOffset> wrong = [];

    /// <summary>The time that the address still has to wait; zero: it may try.</summary>
    internal TimeSpan WaitOf(IPAddress? address)
    {
        var wait = closed.GetValueOrDefault(Sender(address)) - time.GetUtcNow();
        return wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
    }

    /// <summary>Records a wrong password.</summary>
    /// <returns>The time that the address has to wait now.</returns>
    internal TimeSpan Add(IPAddress? address)
    {
        var now = time.GetUtcNow();
        wrong.Enqueue(now);
        while (wrong.Count > Many || wrong.Peek() <= now - LongPause)
            wrong.Dequeue();
        var pause = wrong.Count < Many ? Pause : LongPause;
        if (closed.Count >= MostAddresses)
            closed.Clear();
        closed[Sender(address)] = now + pause;
        return pause;
    }

    /// <summary>A host has a whole /64 network of IPv6 addresses, which count as one.</summary>
    private static IPAddress Sender(IPAddress? address)
    {
        if (address is null or { IsIPv4MappedToIPv6: true } or { AddressFamily: not AddressFamily.InterNetworkV6 })
            return address?.MapToIPv4() ?? IPAddress.None;
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new(bytes);
    }
}
