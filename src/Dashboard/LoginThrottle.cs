using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Dashboard;

/// <summary>
/// Throttles attempts to guess the password. After a wrong one, its address has to wait; longer, if many wrong ones came lately, from any
/// addresses. An address without a wrong password never waits, so an attacker cannot keep the right password out.
/// </summary>
internal sealed class LoginThrottle(TimeProvider time)
{
    internal static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan AttackDelay = TimeSpan.FromMinutes(1);

    /// <summary>This many wrong passwords within <see cref="AttackDelay"/>, all addresses together, are an attack.</summary>
    internal const int AttackThreshold = 30;

    /// <summary>With more, the table is emptied. An attacker with that many addresses gains one more try from each.</summary>
    private const int MaxAddresses = 10_000;

    private readonly Dictionary<IPAddress, DateTimeOffset> blockedUntil = [];
    private readonly Queue<DateTimeOffset> failures = [];

    /// <summary>The time that the address still has to wait; zero: it may try.</summary>
    internal TimeSpan RemainingDelay(IPAddress? address)
    {
        var wait = blockedUntil.GetValueOrDefault(AddressKey(address)) - time.GetUtcNow();
        return wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
    }

    /// <summary>Records a wrong password.</summary>
    /// <returns>The time that the address has to wait now.</returns>
    internal TimeSpan RecordFailure(IPAddress? address)
    {
        var now = time.GetUtcNow();
        failures.Enqueue(now);
        while (failures.Count > AttackThreshold || failures.Peek() <= now - AttackDelay)
            failures.Dequeue();
        var pause = failures.Count < AttackThreshold ? Delay : AttackDelay;
        if (blockedUntil.Count >= MaxAddresses)
            blockedUntil.Clear();
        blockedUntil[AddressKey(address)] = now + pause;
        return pause;
    }

    /// <summary>A host has a whole /64 network of IPv6 addresses, which count as one.</summary>
    private static IPAddress AddressKey(IPAddress? address)
    {
        if (address is null or { IsIPv4MappedToIPv6: true } or { AddressFamily: not AddressFamily.InterNetworkV6 })
            return address?.MapToIPv4() ?? IPAddress.None;
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(8).Clear();
        return new(bytes);
    }
}
