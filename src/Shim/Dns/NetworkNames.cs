using System.Collections.Immutable;
using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Shim.Dns;

/// <summary>The names of one network or view. Immutable, and a change costs only its own names.</summary>
internal sealed class NetworkNames
{
    private readonly ImmutableDictionary<string, Entry> names;
    private readonly long nextPosition;
    private readonly bool isView;

    /// <summary>Built for the first reverse query, since these are rare. Concurrent queries may each build it.</summary>
    private volatile Dictionary<IPAddress, string>? reverse;

    private NetworkNames(string name, bool isView, ImmutableDictionary<string, Entry> names, long nextPosition) =>
        (Name, this.isView, this.names, this.nextPosition) = (name, isView, names, nextPosition);

    internal static NetworkNames Empty { get; } =
        new("", isView: false, ImmutableDictionary.Create<string, Entry>(StringComparer.OrdinalIgnoreCase), 0);

    internal string Name { get; }

    internal bool IsOrdered { get; private init; }

    internal bool IsNamed(ReadOnlySpan<char> name) => Name.Length > 0 && name.Equals(Name, StringComparison.OrdinalIgnoreCase);

    internal ImmutableArray<IPAddress>? Find(string name) => names.GetValueOrDefault(name)?.Addresses;

    internal string? FindReverse(IPAddress address) => isView ? null : (reverse ??= Reverse()).GetValueOrDefault(address);

    internal NetworkNames After(DnsNetwork changes)
    {
        if (changes.Names.IsEmpty && changes.Removed.IsEmpty && changes.Name == Name)
            return this;
        var (changed, position) = (names.ToBuilder(), nextPosition);
        changed.RemoveRange(changes.Removed);
        foreach (var same in changes.Names.GroupBy(name => name.Name, StringComparer.OrdinalIgnoreCase))
            changed[same.Key] = new(same.Key, [.. same.SelectMany(n => n.Addresses.AddRange(n.Addresses6 ?? [])).Distinct()], position++);
        return new(changes.Name, changes.IsView, changed.ToImmutable(), position) { IsOrdered = changes.IsOrdered };
    }

    /// <summary>
    /// An address has a name of its own (the task's) and shared ones (the service's). The name with the fewest addresses is the most
    /// specific. Of a container's names, its own comes first in the table.
    /// </summary>
    private Dictionary<IPAddress, string> Reverse()
    {
        var found = new Dictionary<IPAddress, string>();
        var preferred = names.Values.OrderBy(entry => entry.Addresses.Length)
            .ThenBy(entry => entry.Name.StartsWith(TaskNames.Prefix, StringComparison.OrdinalIgnoreCase))
            .ThenBy(entry => !TaskNames.IsOwn(entry.Name)).ThenBy(entry => entry.Position);
        foreach (var entry in preferred)
        {
            foreach (var address in entry.Addresses)
                found.TryAdd(address, entry.Name);
        }

        return found;
    }

    private sealed record Entry(string Name, ImmutableArray<IPAddress> Addresses, long Position);
}
