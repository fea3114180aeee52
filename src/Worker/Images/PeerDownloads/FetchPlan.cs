using System.Collections.Immutable;

namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>A node from which a layer can come.</summary>
/// <param name="IsManager">Its chunks are taken as they are. Those of other nodes are compared with the managers' checksums.</param>
/// <param name="Busy">The number of calls to it in flight.</param>
/// <param name="RetryAt">It has failed or had nothing, and is asked again then.</param>
internal readonly record struct FetchSource(string Id, bool IsManager, int Busy = 0, TimeSpan RetryAt = default);

/// <summary>A chunk that a node is sending.</summary>
internal readonly record struct InFlightChunk(int Chunk, string From, TimeSpan Since);

/// <summary>The timing of a layer's chunk transfers.</summary>
/// <param name="AskedAt">The time at which the last node was asked, if it has not responded yet.</param>
/// <param name="Average">The average duration of a chunk's transfer.</param>
internal readonly record struct FetchTiming(TimeSpan? AskedAt, TimeSpan Average);

/// <summary>Decides which node is asked for which chunks of a layer.</summary>
/// <param name="Ask">The node to ask now; null: none.</param>
/// <param name="Wanted">It may send any of these chunks.</param>
/// <param name="WakeAt">When to decide again if nothing happens until then.</param>
internal sealed record FetchPlan(string? Ask, ImmutableArray<int> Wanted, TimeSpan WakeAt)
{
    /// <summary>
    /// The time that the others wait for a node that was asked and has not yet named the chunk that it sends. Without that, two would send
    /// the same.
    /// </summary>
    internal static readonly TimeSpan ClaimTimeout = TimeSpan.FromMilliseconds(50);

    /// <summary>A chunk is late after this time, or after <see cref="LateFactor"/> times the average time if that is longer.</summary>
    private static readonly TimeSpan LateThreshold = TimeSpan.FromSeconds(1);

    private const int LateFactor = 3;

    /// <summary>Managers get the next call while they still send, so that their connection is never idle.</summary>
    private const int CallsToManager = 2;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <param name="missing">The chunks that this node does not have, in ascending order.</param>
    /// <param name="coming">Those of them that nodes are sending.</param>
    internal static FetchPlan Next(
        IReadOnlyList<int> missing, IReadOnlyList<InFlightChunk> coming, IReadOnlyList<FetchSource> sources, FetchTiming timing,
        TimeSpan now)
    {
        var (asked, usual) = timing;
        if (asked is { } since && since + ClaimTimeout > now)
            return new(null, [], since + ClaimTimeout);
        var timeout = usual * LateFactor > LateThreshold ? usual * LateFactor : LateThreshold;
        // Other nodes come first, because all of them need the managers.
        foreach (var source in sources.Where(s => s.RetryAt <= now && s.Busy < (s.IsManager ? CallsToManager : 1))
            .OrderBy(s => s.IsManager).ThenBy(s => s.Busy))
        {
            if (Choose(missing, coming, source.Id, now - timeout) is { IsEmpty: false } wanted)
                return new(source.Id, wanted, now);
        }

        return new(null, [], sources.Where(s => s.RetryAt > now).Select(s => s.RetryAt).Append(now + Pause).Min());
    }

    /// <summary>The chunks that nobody sends; without any, those that another node began to send before the given time.</summary>
    private static ImmutableArray<int> Choose(
        IReadOnlyList<int> missing, IReadOnlyList<InFlightChunk> coming, string source, TimeSpan before)
    {
        ImmutableArray<int> free = [.. missing.Except(coming.Select(c => c.Chunk))];
        return free.IsEmpty
            ? [.. coming.GroupBy(c => c.Chunk).Where(g => g.All(c => c.Since < before && c.From != source)).Select(g => g.Key).Order()]
            : free;
    }
}
