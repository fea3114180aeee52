using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The index of the tasks that are attached to one network.</summary>
/// <param name="Count">All of them, including those that are gone.</param>
/// <param name="Held">The addresses of those that are not gone.</param>
/// <param name="ByAge">The addresses of all of them, after the creation time of their task.</param>
internal sealed record NetworkTasks(int Count, NumberSet Held, BTreeMap<(long Ticks, uint Address), int> ByAge)
{
    internal static NetworkTasks Empty { get; } = new(0, NumberSet.Empty, BTreeMap<(long, uint), int>.Empty);

    /// <summary>The address that was given to a task last. Tasks of the same time got theirs in ascending order.</summary>
    internal uint? Latest => ByAge.TryGetLastKey(out var last) ? last.Address : null;

    /// <summary>Returns the index with one attachment added or taken out; null if none is left.</summary>
    /// <param name="sign">1 to add it, -1 to take it out.</param>
    internal NetworkTasks? With(ServiceTask task, NetworkAttachment attachment, int sign, EditBatch batch)
    {
        var (held, byAge) = (Held, ByAge);
        for (var i = 0; i < attachment.Addresses.Count; i++)
        {
            if (Ipv4Subnet.ParseHostAddress(attachment.Addresses[i]) is not { } address)
                continue;
            held = task.IsGone ? held : held.With(address, sign, batch);
            byAge = byAge.AddCount((task.CreatedAt.UtcTicks, address), sign, batch);
        }

        return Count + sign == 0 ? null : new(Count + sign, held, byAge);
    }
}
