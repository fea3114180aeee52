using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The index of the tasks that are attached to one network.</summary>
/// <param name="Count">All of them, including those that are gone.</param>
/// <param name="Held">The addresses of those that are not gone.</param>
/// <param name="ByAge">The IPv4 addresses of all of them, after the creation time of their task.</param>
/// <param name="ByAge6">The same for IPv6.</param>
internal sealed record NetworkTasks(
    int Count, NumberSet Held, BTreeMap<(long Ticks, InetAddress Address), int> ByAge,
    BTreeMap<(long Ticks, InetAddress Address), int> ByAge6)
{
    internal static NetworkTasks Empty { get; } =
        new(0, NumberSet.Empty, BTreeMap<(long, InetAddress), int>.Empty, BTreeMap<(long, InetAddress), int>.Empty);

    /// <summary>The address of each family that was given last. Tasks of the same time got theirs in ascending order.</summary>
    internal IEnumerable<InetAddress> Latest
    {
        get
        {
            if (ByAge.TryGetLastKey(out var last))
                yield return last.Address;
            if (ByAge6.TryGetLastKey(out last))
                yield return last.Address;
        }
    }

    /// <summary>Returns the index with one attachment added or taken out; null if none is left.</summary>
    /// <param name="sign">1 to add it, -1 to take it out.</param>
    internal NetworkTasks? With(ServiceTask task, NetworkAttachment attachment, int sign, EditBatch batch)
    {
        var (held, byAge, byAge6) = (Held, ByAge, ByAge6);
        for (var i = 0; i < attachment.Addresses.Count; i++)
        {
            if (InetAddress.ParseHost(attachment.Addresses[i]) is not { } address)
                continue;
            held = task.IsGone ? held : held.With(address.Number, sign, batch);
            if (address.IsV6)
                byAge6 = byAge6.AddCount((task.CreatedAt.UtcTicks, address), sign, batch);
            else
                byAge = byAge.AddCount((task.CreatedAt.UtcTicks, address), sign, batch);
        }

        return Count + sign == 0 ? null : new(Count + sign, held, byAge, byAge6);
    }
}
