using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The ejection of a backend that did not respond.</summary>
/// <param name="Until">The time from which the next connection may try it.</param>
/// <param name="Duration">The length of the ejection.</param>
internal sealed record Ejection(DateTimeOffset Until, TimeSpan Duration);

/// <summary>
/// Outlier ejection: decides which backends get no new connections, because they did not respond to the last ones. There are no probes:
/// after its ejection a backend gets connections again, and a client that meets it while it is still unresponsive is sent to another one
/// when it retries after a second.
/// </summary>
/// <param name="Known">All backends that were ejected lately.</param>
/// <param name="Ejected">Those that get no connections now.</param>
internal sealed record EjectionPlan(ImmutableDictionary<IPAddress, Ejection> Known, ImmutableHashSet<IPAddress> Ejected)
{
    internal static readonly TimeSpan FirstDuration = TimeSpan.FromSeconds(5);
    internal static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(1);

    /// <param name="unresponsive">Backends that got a connection a while ago and have not responded.</param>
    internal static EjectionPlan Build(
        ImmutableDictionary<IPAddress, Ejection> known, IEnumerable<IPAddress> unresponsive, DateTimeOffset now)
    {
        foreach (var address in unresponsive)
        {
            var before = known.GetValueOrDefault(address);
            if (before is not null && now < before.Until)
                continue; // connections from before it was ejected
            var rest = before is null ? FirstDuration : before.Duration * 2 < MaxDuration ? before.Duration * 2 : MaxDuration;
            known = known.SetItem(address, new(now + rest, rest));
        }

        // A backend that has been back for as long as it was ejected is like any other.
        known = known.RemoveRange(known.Where(one => now >= one.Value.Until + one.Value.Duration).Select(one => one.Key));
        return new(known, [.. known.Where(one => now < one.Value.Until).Select(one => one.Key)]);
    }

    /// <summary>The backends without the ejected ones. If none of a family would remain, all of that family stay.</summary>
    internal static ImmutableArray<IPAddress> WithoutEjected(ImmutableArray<IPAddress> backends, ImmutableHashSet<IPAddress> silent) =>
        silent.IsEmpty ? backends : Without(backends, address => address, silent);

    internal static ServiceTable WithoutEjected(ServiceTable services, ImmutableHashSet<IPAddress> silent) =>
        silent.IsEmpty ? services : services with
    {
        Ports = Map(services.Ports, port => port.Backends.Any(backend => silent.Contains(backend.Address))
            ? port with { Backends = Without(port.Backends, backend => backend.Address, silent) }
            : port),
        Names = Map(services.Names,
            name => name.Addresses.Any(silent.Contains) ? name with { Addresses = WithoutEjected(name.Addresses, silent) } : name),
        VirtualAddresses = WithoutEjected(services.VirtualAddresses, silent),
    };

    /// <summary>Entries without an ejected backend stay the same instances; see <see cref="ListDiff{T}"/>.</summary>
    internal static ImmutableArray<VirtualAddress> WithoutEjected(
        ImmutableArray<VirtualAddress> addresses, ImmutableHashSet<IPAddress> silent) => silent.IsEmpty
        ? addresses
        : Map(addresses, one => one.Backends.Any(silent.Contains) ? one with { Backends = WithoutEjected(one.Backends, silent) } : one);

    private static ImmutableArray<T> Map<T>(ImmutableArray<T> entries, Func<T, T> change) => ImmutableArray.CreateRange(entries, change);

    private static ImmutableArray<T> Without<T>(ImmutableArray<T> backends, Func<T, IPAddress> address, ImmutableHashSet<IPAddress> silent)
    {
        var served = backends.Select(address).Where(one => !silent.Contains(one)).Select(one => one.AddressFamily).ToHashSet();
        return backends.RemoveAll(backend => silent.Contains(address(backend)) && served.Contains(address(backend).AddressFamily));
    }
}
