using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// The first characters of an id as a number with the same order (an abbreviated key). A search that compares these need not follow a
/// reference to every id on its path, each of which is a cache miss in a large table.
/// </summary>
internal static class KeyPrefix
{
    /// <summary>Only the tables of tasks and nodes are large.</summary>
    internal static bool IsUsedFor<TKey>() => typeof(TKey) == typeof(TaskId) || typeof(TKey) == typeof(NodeId);

    /// <summary>A key with a smaller prefix is smaller. Keys with equal prefixes have to be compared.</summary>
    internal static uint Compute<TKey>(TKey key)
    {
        var text = (typeof(TKey) == typeof(TaskId) ? ((TaskId)(object)key!).Value : ((NodeId)(object)key!).Value).AsSpan();
        var prefix = 0u;
        for (var i = 0; i < Math.Min(text.Length, sizeof(uint)); i++)
        {
            prefix |= Math.Min(text[i], (uint)byte.MaxValue) << (24 - (8 * i));
            if (text[i] >= byte.MaxValue)
                break; // the characters after one that was cut would decide wrongly
        }

        return prefix;
    }
}
