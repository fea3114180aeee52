using System.Collections.Immutable;
using System.Net;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>The ejection of a backend that did not respond.</summary>
/// <param name="Until">The time from which the next connection may try it.</param>
/// <param name="Rest">The length of the ejection.</param>
internal sealed record Silence(DateTimeOffset Until, TimeSpan Rest);

/// <summary>
/// Outlier ejection: decides which backends get no new connections, because they did not respond to the last ones. There are no probes:
/// after its ejection a backend gets connections again, and a client that meets it while it is still unresponsive is sent to another one
/// when it retries after a second.
/// </summary>
/// <param name="Known">All backends that were ejected lately.</param>
/// <param name="Out">Those that get no connections now.</param>
internal sealed record SilencePlan(ImmutableDictionary<IPAddress, Silence> Known, ImmutableHashSet<IPAddress> Out)
{
    internal static readonly TimeSpan FirstRest = TimeSpan.FromSeconds(5);
    internal static readonly TimeSpan LongestRest = TimeSpan.FromMinutes(1);

    /// <param name="unanswered">Backends that got a connection a while ago and have not responded.</param>
    internal static SilencePlan Of(ImmutableDictionary<IPAddress, Silence> known, IEnumerable<IPAddress> unanswered, DateTimeOffset now)
    {
        foreach (var address in unanswered)
        {
            var before = known.GetValueOrDefault(address);
            if (before is not null && now < before.Until)
                continue; // connections from before it was ejected
            var rest = before is null ? FirstRest : before.Rest * 2 < LongestRest ? before.Rest * 2 : LongestRest;
            known = known.SetItem(address, new(now + rest, rest));
        }

        // A backend that has been back for as long as it was ejected is like any other.
        known = known.RemoveRange(known.Where(one => now >= one.Value.Until + one.Value.Rest).Select(one => one.Key));
        return new(known, [.. known.Where(one => now < one.Value.Until).Select(one => one.Key)]);
    }

    /// <summary>The backends without the ejected ones. If none would remain, all of them stay.</summary>
    internal static ImmutableArray<IPAddress> Answering(ImmutableArray<IPAddress> backends, ImmutableHashSet<IPAddress> silent) =>
        silent.IsEmpty || !backends.Any(silent.Contains) || backends.All(silent.Contains) ? backends : backends.RemoveAll(silent.Contains);

    internal static ServiceTable Answering(ServiceTable services, ImmutableHashSet<IPAddress> silent) =>
        silent.IsEmpty ? services : services with
    {
        Ports = [.. services.Ports.Select(
            port => port with
            {
                Backends = [.. Answering([.. port.Backends.Select(backend => backend.Address)], silent)
                    .Select(address => new Backend(address))],
            })],
        Names = [.. services.Names.Select(name => name with { Addresses = Answering(name.Addresses, silent) })],
        VirtualAddresses = Answering(services.VirtualAddresses, silent),
    };

    internal static ImmutableArray<VirtualAddress> Answering(
        ImmutableArray<VirtualAddress> addresses, ImmutableHashSet<IPAddress> silent) =>
        silent.IsEmpty ? addresses : [.. addresses.Select(address => address with { Backends = Answering(address.Backends, silent) })];
}
