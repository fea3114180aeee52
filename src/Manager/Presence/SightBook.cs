using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Orchestrator.Manager.Presence;

/// <summary>The managers that are seen. One thread writes them, and many read them.</summary>
internal sealed class SightBook(TimeProvider time)
{
    private readonly Dictionary<ManagerLife, SeenLife> lives = [];
    private volatile SeenLife[] published = [];

    /// <summary>The same array until something changes.</summary>
    internal ImmutableArray<SeenLife> Lives => ImmutableCollectionsMarshal.AsImmutableArray(published);

    /// <param name="heard">Null: unchanged.</param>
    internal void Write(ManagerLife life, bool? heard, bool leaving, string release)
    {
        var known = lives.GetValueOrDefault(life);
        var isHeard = heard ?? known?.Heard ?? true;
        if (known is not null && known.Heard == isHeard && known.Leaving == leaving)
            return;
        lives[life] = new(life, isHeard, leaving, time.GetUtcNow(), release);
        published = [.. lives.Values];
    }

    internal void Forget(ManagerLife life)
    {
        lives.Remove(life);
        published = [.. lives.Values];
    }
}
